package pushes

// A command's words come from a model, and the question runs outside its sandbox. Only the options and settings that
// choose refs are passed on to git. One that is not known makes the target unknown.

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const maxAliases = 8 // that stand for each other

const unknownOption unknown = "the command has an option or a setting that git cannot safely be asked about"

var (
	choosingOption = lazyregexp.New(`^(-[fd46]|--(no-)?(all|branches|mirror|delete|tags|follow-tags|prune|atomic|` +
		`ipv[46]|force|force-if-includes|force-with-lease(=.*)?))$`)
	idleOption = lazyregexp.New(`^(-[qv]|--(no-)?(quiet|verbose|progress|porcelain|thin|signed(=.*)?)|--verify|` +
		`--no-recurse-submodules|--recurse-submodules=(no|check))$`)
	joinedOptions = lazyregexp.New(`^-[fd46qvun][^-]`)

	choosingSetting = lazyregexp.New(`(?i)^(alias|push|branch|remote|url)\.`)
	// addressSetting matches the settings that can lead a push to another address.
	addressSetting = lazyregexp.New(`(?i)^(url|remote)\.|remote$`)
	// steeringVariable matches the assignments that can give git another repository, configuration or program.
	steeringVariable = lazyregexp.New(`^(GIT_|LD_|DYLD_|XDG_CONFIG_HOME=|HOME=|PATH=|path=)`)
	idleVariable     = lazyregexp.New(`^GIT_(TRACE|CURL_VERBOSE|AUTHOR_|COMMITTER_|LFS_)`)
)

// command is one `git push`.
type command struct {
	dirs     []string // in which it may run
	settings []git.Setting
	options  []string
	operands []string // the remote and the refspecs

	anchored     bool // -C names an absolute directory
	dryRun       bool
	setsUpstream bool
	skipsHooks   bool
	instructs    bool    // it has push options, on which a forge may merge
	unknown      unknown // set if git cannot be asked
}

func isGit(part agentcall.Part) bool {
	return len(part.Words) > 0 && protect.Fold(filepath.Base(part.Words[0])) == "git"
}

// commandOf returns nil unless a part is `git push`, or an alias for it.
func commandOf(ctx context.Context, part agentcall.Part) *command {
	about := agentcall.About(part)
	if !isGit(part) || about.Command.Does == effects.Read {
		return nil
	}
	c := &command{dirs: slices.Clone(about.Dirs)}
	words := c.readGitOptions(part.Words[1:])
	for n := 0; len(words) > 0 && words[0] != "push" && n < maxAliases; n++ {
		words = c.readGitOptions(c.expandAlias(ctx, words))
	}
	if len(words) == 0 || words[0] != "push" {
		return nil
	}
	c.readPushOptions(words[1:])
	switch {
	case part.Opaque:
		c.unknown = "the command's words or its directory are only known when it runs"
	case slices.ContainsFunc(about.Environment, steers), part.Words[0] != "git" && !isOurGit(about.Program):
		c.unknown = "the command runs another git, or changes its environment"
	case os.Getenv("GIT_DIR") != "": // the command inherits it, and our questions do not
		c.unknown = "GIT_DIR names the repository"
	}
	return c
}

func steers(set string) bool {
	return steeringVariable.MatchString(set) && !idleVariable.MatchString(set)
}

func isOurGit(program string) bool {
	ours, err := exec.LookPath("git")
	return err == nil && protect.Resolve("", ours)[0] == protect.Resolve("", program)[0]
}

// readGitOptions returns the subcommand with its arguments.
func (c *command) readGitOptions(words []string) []string {
	for ; len(words) > 1 && strings.HasPrefix(words[0], "-"); words = words[1:] {
		switch words[0] {
		case "-C":
			words = words[1:]
			c.anchored = c.anchored || filepath.IsAbs(words[0])
			for i, dir := range c.dirs {
				if c.dirs[i] = words[0]; !filepath.IsAbs(words[0]) {
					c.dirs[i] = dir + "/" + words[0] // not cleaned, because .. after a link leads elsewhere
				}
			}
		case "-c":
			words = words[1:]
			c.readSetting(words[0])
		case "-P", "--no-pager", "--no-optional-locks", "--no-advice":
		case "--git-dir", "--work-tree", "--namespace", "--config-env":
			words, c.unknown = words[1:], unknownOption
		default:
			c.unknown = unknownOption
		}
	}
	return words
}

func (c *command) readSetting(text string) {
	key, value, hasValue := strings.Cut(text, "=")
	if !hasValue {
		value = "true"
	}
	switch lower := strings.ToLower(key); {
	case choosingSetting.MatchString(key):
		c.settings = append(c.settings, git.Setting{Key: key, Value: value})
	case lower == "core.hookspath":
		c.skipsHooks = true
	case lower == "core.sshcommand", strings.HasPrefix(lower, "include"):
		c.unknown = unknownOption
	}
}

// open also gives git the settings that the command inherits through GIT_CONFIG_COUNT, with which a CI job often
// rewrites its remote's address.
func (c *command) open(ctx context.Context, dir string) (*git.Repository, error) {
	var inherited []git.Setting
	count, _ := strconv.Atoi(os.Getenv("GIT_CONFIG_COUNT")) // mostly it is not set
	for i := range min(count, len(os.Environ())) {
		n := strconv.Itoa(i)
		if key := os.Getenv("GIT_CONFIG_KEY_" + n); choosingSetting.MatchString(key) {
			inherited = append(inherited, git.Setting{Key: key, Value: os.Getenv("GIT_CONFIG_VALUE_" + n)})
		}
	}
	return git.Open(ctx, dir, append(inherited, c.settings...)...)
}

// expandAlias returns nil unless the first word is an alias.
func (c *command) expandAlias(ctx context.Context, words []string) []string {
	for _, dir := range c.dirs {
		r, err := c.open(ctx, dir)
		if err != nil {
			continue
		}
		values := r.Config("alias." + strings.ToLower(words[0]))
		if len(values) == 0 {
			continue
		}
		programs, err := r.Run(ctx, "--list-cmds=builtins,main,others") // they go before an alias of their name
		if err != nil || slices.Contains(strings.Fields(programs), words[0]) {
			return nil
		}
		text := values[len(values)-1]
		if strings.ContainsAny(text, `!"'\`) && pushWord.MatchString(strings.ReplaceAll(text, "stash push", "")) {
			c.unknown = "the command is an alias for a script that pushes"
			return []string{"push"}
		}
		return append(strings.Fields(text), words[1:]...)
	}
	return nil
}

var pushWord = lazyregexp.New(`(^|[\s"'])push\b`)

func (c *command) readPushOptions(words []string) {
	for words = slices.Clone(words); len(words) > 0; {
		word := words[0]
		if joinedOptions.MatchString(word) {
			word, words[0] = word[:2], "-"+word[2:]
		} else {
			words = words[1:]
		}
		switch {
		case word == "--":
			c.operands, words = append(c.operands, words...), nil
		case !strings.HasPrefix(word, "-"):
			c.operands = append(c.operands, word)
		case choosingOption.MatchString(word):
			c.options = append(c.options, word)
		case idleOption.MatchString(word):
		case word == "-n", word == "--dry-run", word == "-h", word == "--help":
			c.dryRun = true
		case word == "-u", word == "--set-upstream":
			c.setsUpstream = true
		case word == "--no-verify":
			c.skipsHooks = true
		case word == "-o", word == "--push-option":
			c.instructs, words = true, words[min(1, len(words)):]
		case strings.HasPrefix(word, "-o"), strings.HasPrefix(word, "--push-option="):
			c.instructs = true
		default: // it may undo a dry run, or take the next word as its value
			c.unknown, c.dryRun = unknownOption, false
			return
		}
	}
}
