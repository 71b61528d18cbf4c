package effects

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

var gitPrograms = []program{
	{names: "git", depth: 1, refine: describeGit, options: `+ -P -C< -c= --no-pager --no-optional-locks --literal-pathspecs
		--no-replace-objects --git-dir< --work-tree< --namespace= --config-env=`},
	{names: "hg sl", depth: 1, options: "-R< -m= --message=", code: "--config", forms: []form{
		{"push", Publish | Shared},
		{"merge", Merge},
		{"purge|strip|revert", Destroy},
		{"update|up|goto -C|--clean", Destroy},
	}},
	{names: "jj", depth: 1, groups: "git bookmark op", options: "-R< -mr= --message=", code: "--config", forms: []form{
		{"git push", Publish | Shared},
		{"git push --deleted", Destroy},
	}},
	{names: "svn", depth: 1, options: "-m= --message=", forms: []form{
		{"commit|ci|import", Publish | Shared},
		{"merge", Merge},
		{"revert|delete|rm", Destroy},
	}},
	{names: "gt", depth: 1, options: "-m=", forms: []form{
		{"submit|ss|s", Publish | Shared},
		{"merge", Merge | Shared},
		{"delete", Destroy},
	}},
}

// The options of the commands that show commits and differences. Git has too many harmless ones to list.
const gitShowing = `* -nSGIL= -UMBCl? -O< --grep= --author= --committer= --since= --until= --after= --before= --format?
	--pretty? --date= --max-count= --skip= --diff-filter= --word-diff-regex= --stat? --color? --decorate? --text --exclude=
	--output! --ext-diff! --textconv! --show-signature! --filters! --help! --stdin! --alternate-refs!`

const gitListing = `--contains --no-contains --merged --no-merged --points-at= --sort= --format= --color? --no-color
	--column?`

// gitCommands is the list of git's subcommands, which are parsed as programs are. Options without * are all
// that a reading form may have.
var gitCommands = []program{
	{names: "diff log show whatchanged shortlog rev-list diff-tree diff-index diff-files range-diff cherry",
		options: gitShowing, forms: reads},
	{names: `status rev-parse merge-base describe name-rev show-ref show-branch ls-tree for-each-ref count-objects
		check-ignore check-attr check-ref-format version`, options: "* --format? --help! --stdin!", forms: reads},
	{names: "ls-files", options: "* -x= -X< --exclude= --help!", forms: reads},
	{names: "cat-file", options: "-ptse", forms: reads},
	{names: "blame annotate", options: "* -L= -S< -MC? --date= --help! --output! --textconv! --ext-diff!", forms: reads},
	{names: "grep", forms: reads, options: `-acEFGhHiIlLnopPqrvwWz -ABCem= -f< -O! --cached --untracked --no-index
		--line-number --ignore-case --invert-match --word-regexp --count --name-only --files-with-matches
		--extended-regexp --fixed-strings --perl-regexp --only-matching --full-name --heading --break --color?
		--no-color --max-depth= --and --or --all-match --no-exclude-standard --recurse-submodules --function-context
		--context=`},
	{names: "branch", options: "* -u= --list --show-current --all --remotes --verbose " + gitListing, forms: []form{
		{"-D|-M|-C|-f|--force", Destroy},
	}},
	{names: "tag", options: "* -mu= -n? -F< --list --message= " + gitListing,
		forms: []form{{"-d|--delete|-f|--force", Destroy}}},
	{names: "stash", depth: 1, options: gitShowing + " -m= --message=", forms: []form{
		{"list|show", Read},
		{"drop|clear", Destroy},
	}},
	{names: "reflog", options: gitShowing, forms: []form{
		{"!expire|delete|drop|write", Read},
		{"expire|delete|drop", Destroy},
	}},
	{names: "remote", depth: 1, options: "-v --verbose --push --all", forms: []form{
		{"!*", Read},
		{"get-url", Read},
	}},
	{names: "worktree", depth: 1, options: "-vz -bB= --porcelain --verbose", forms: []form{
		{"list", Read},
		{"remove -f|--force", Destroy},
		{"add -B", Destroy},
	}},
	{names: "submodule", depth: 1, options: "--recursive --cached", forms: []form{
		{"status", Read},
		{"deinit|update -f|--force", Destroy},
	}},
	{names: "symbolic-ref", options: "-q --quiet --short", forms: []form{{"* !*", Read}}},
	{names: "config", depth: noAction, options: `+ -lz -f< --file< --get --get-all --get-regexp --list --local
		--worktree --show-origin --show-scope --name-only --bool --int --type= --default=`, forms: []form{
		{"--get|--get-all|--get-regexp|--list|-l", Read},
		{"get|list", Read},
		{"*.* !*", Read},
	}},
	{names: "push send-pack", options: "* -o= --push-option= --repo= --force --dry-run", trial: "-n",
		code: "--receive-pack --exec", refine: describeRemote,
		forms: []form{
			{"", Publish | Shared},
			{"-f|-d|--force|--force-with-lease|--delete|--mirror|--prune", Destroy},
			{"... +*|:?*", Destroy},
		}},
	{names: "send-email", forms: []form{{"", Publish}}},
	{names: "http-push", forms: []form{{"", Shared}}},
	{names: "lfs", depth: 1, options: "* -P< -m=", forms: []form{{"push", Publish}}},
	{names: "subtree svn p4", depth: 1, options: "* -P< -m=", forms: []form{
		{"push|dcommit|submit", Publish | Shared},
		{"merge", Merge},
	}},
	{names: "merge", options: "* -msX= -F< --message=", forms: []form{{"!--abort|--quit", Merge}}},
	{names: "reset", forms: []form{{"--hard|--merge", Destroy}}},
	{names: "clean", options: "* -e= --exclude=", trial: "-n", refine: func(c *call) {
		if len(c.args) > 0 && (len(c.operands) == 0 || !c.disposable(c.operands...)) {
			c.Does = Destroy
		}
	}},
	{names: "checkout", options: "* -bB= -qtm --orphan= --track --detach", refine: describeCheckout, forms: []form{
		{"-f|-B|--force|--ours|--theirs|-p|--patch|--pathspec-from-file", Destroy},
	}},
	{names: "switch", options: "* -cC= --force-create=",
		forms: []form{{"-f|-C|--force|--force-create|--discard-changes", Destroy}}},
	{names: "restore", options: "* -s= --source=", forms: []form{
		{"* !-S|--staged", Destroy},
		{"-W|--worktree", Destroy},
	}},
	{names: "rm", trial: "-n", forms: []form{{"-f|--force !--cached", Destroy}}},
	{names: "checkout-index mv", forms: []form{{"-f|--force", Destroy}}},
	{names: "read-tree", forms: []form{{"--reset -u", Destroy}}},
	{names: "update-ref", options: "* -m=", forms: []form{{"-d", Destroy}}},
	{names: "gc", forms: []form{{"--prune", Destroy}}},
	{names: "prune", trial: "-n", forms: []form{{"", Destroy}}},
	{names: "filter-branch filter-repo", depth: noAction, forms: []form{{"!--analyze", Destroy}}},
	{names: "credential credential-*", depth: 1, forms: []form{{"", Secrets}}},
	{names: "commit notes revert cherry-pick am", options: "* -m= -F< --message= --author= --date= --trailer= --fixup=",
		forms: []form{{"--skip", Destroy}}},
	{names: "rebase", options: "* -xsX= --exec= --onto=", code: "-x --exec", forms: []form{{"--skip", Destroy}}},
	{names: "fetch pull ls-remote", options: "* -josX= --depth= --deepen= --jobs= --filter= --shallow-since= --strategy=",
		code: "--upload-pack --exec", refine: describeFetch},
	{names: "archive", code: "--upload-pack --exec", unusual: "--remote"},
	{names: "clone", code: "-u -c --upload-pack --config --template"},
	{names: "bisect sparse-checkout bundle maintenance", depth: 1},
	{names: "difftool mergetool hook for-each-repo", depth: noAction},
	{names: "*"},
}

// maxDirectory bounds the directory that several -C options name.
const maxDirectory = 4096

var reads = []form{{"", Read}}

// harmlessSettings may follow git -c.
const harmlessSettings = `color.* advice.* core.quote[pP]ath=* core.pager=cat core.pager= user.name=* user.email=*
	commit.gpgsign=false`

// describeGit describes the subcommand, and adds what the options before it change.
func describeGit(c *call) {
	if len(c.operands) == 0 {
		return
	}
	sub := call{Command: c.Command, name: c.operands[0], args: c.operands[1:], level: c.level, plain: c.plain}
	sub.Words = c.operands
	dir := ""
	for _, next := range c.values("-C") {
		if dir = below(dir, next); len(dir) > maxDirectory {
			dir, c.refused = "/", true
		}
	}
	if c.Disposable != nil {
		sub.Disposable = func(word string) bool { return c.Disposable(below(dir, word)) }
	}
	if c.Exists != nil {
		sub.Exists = func(word string) bool { return c.Exists(below(dir, word)) }
	}
	sub.describeSubcommand()
	c.Unusual = sub.Unusual
	c.Does, c.Search, c.Known, c.Files = sub.Does, sub.Search, sub.Known, []string{dir}
	for _, word := range slices.Concat(c.values("--git-dir --work-tree"), sub.Files) {
		c.addGitPath(dir, word)
	}
	c.Action = nil
	trusted := len(without(c.values("-c"), harmlessSettings)) == 0
	if len(c.sure) < len(c.operands) { // the first operand may be the value of an unlisted option
		c.Does |= c.inner(slices.Concat(c.Words[:1], c.sure)).Does & Risky
	}
	if !trusted || c.refused || c.unlisted < c.at[0] || c.has("--config-env --git-dir --work-tree") {
		c.Does &^= Read
	} else if sub.Action != nil {
		c.Action = append([]string{c.spelling(), sub.name}, sub.Action[1:]...)
		c.Rest = slices.Concat(c.args[:c.at[0]], sub.Rest)
	}
}

func (c *call) describeSubcommand() {
	p := gitCommands[slices.IndexFunc(gitCommands, func(p program) bool { return among(c.name, p.names) })]
	p.trial += " --dry-run --help"
	c.apply(&p, cmp.Or(p.options, "*"))
	reading := c.Does == Read || among(c.name, "diff log show grep")
	switch c.name {
	case "branch", "tag":
		listed := c.has("-l --list --contains --no-contains --merged --no-merged --points-at") || len(c.operands) == 0
		if listed && !parse("-alrvi -n? --list --show-current --all --remotes --verbose "+gitListing, c.args).refused {
			c.Does, c.Files = Read, nil
		}
	case "stash":
		if len(c.args) == 0 || strings.HasPrefix(c.args[0], "-") { // short for stash push
			c.Does, c.Action, c.Rest = 0, []string{c.name, "push"}, c.args
		}
	case "submodule", "bisect":
		if c.fits("foreach|run") {
			c.Action = nil
		}
	case "reflog":
		c.writesIf(anyAmong(c.args, "expire delete drop write"))
	case "config":
		c.writesIf(anyAmong(c.operands, "set unset edit rename-section remove-section -*"))
	case "grep":
		readGitGrep(c)
	case "diff":
		if c.has("--no-index") {
			c.Search = &Search{Hidden: true, Ignored: true}
		}
	case "log", "show":
		for _, lines := range c.values("-L") {
			c.Files = append(c.Files, lines[strings.LastIndexByte(lines, ':')+1:])
		}
	}
	if reading && c.refused {
		c.Action = nil
	}
}

func readGitGrep(c *call) {
	patterns, paths := c.takePattern()
	if c.has(onlyNames + " -L --name-only") {
		return
	}
	// The operands may be revisions, or globs that git matches in all directories.
	if len(paths) == 0 || c.dashes < 0 || c.dashes == len(c.operands) || anyAmong(paths, `*\** :*`) {
		c.Files = append(c.Files, ".")
	}
	c.Search = &Search{
		Pattern: goPattern(patterns, c.grepDialect(), c.has("-i --ignore-case")),
		Hidden:  true,
		Ignored: c.has("--no-index --no-exclude-standard"),
	}
}

// describeRemote finds an address in the place of a remote's name.
func describeRemote(c *call) {
	c.Unusual = isRemote(wordAt(c.operands, 0)) || isRemote(c.last("--repo")) ||
		slices.ContainsFunc(c.operands, repositoryAddress.MatchString)
}

// describeFetch finds a forced update of a local branch.
func describeFetch(c *call) {
	describeRemote(c)
	forced := c.has("-f --force")
	for _, refspec := range from(c.operands, 1) {
		_, local, _ := strings.Cut(refspec, ":")
		if local != "" && !strings.HasPrefix(local, "refs/remotes/") && (forced || refspec[0] == '+') {
			c.Does = Destroy
		}
	}
}

var repositoryAddress = lazyregexp.New(`://|^[^/: ]+@[^/: {]+:`)

// branchGroups begin the names of branches, which may end like a file's, as dependabot/npm/chart.js does.
const branchGroups = "feature feat fix bugfix hotfix chore refactor release dependabot renovate origin upstream"

var fileName = lazyregexp.New(`^\.|/$|\*|\.[A-Za-z][A-Za-z0-9]+$|\.[chmrs]$|(^|/)[A-Z][a-z]+file$|^:`)

// describeCheckout tells files from a branch. A single word is a file if there is one, or if it looks like one.
func describeCheckout(c *call) {
	word := wordAt(c.operands, 0)
	group, _, _ := strings.Cut(word, "/")
	likeFile := fileName.MatchString(word) && (!among(group, branchGroups) || c.exists(group))
	isFile := word != "" && !c.has("-b -t --track --detach") && (likeFile || c.exists(word))
	if isFile || len(c.operands) > 1 || 0 <= c.dashes && c.dashes < len(c.operands) {
		c.Does = Destroy
	}
}

// addGitPath adds a word that may be a path, a pathspec or REV:PATH.
func (c *call) addGitPath(dir, word string) {
	revision, name, stored := strings.Cut(word, ":")
	switch {
	case !stored:
		c.Files = append(c.Files, below(dir, word))
	case revision == "" && among(name, "!* ^* (exclude*"):
	case revision == "" && strings.HasPrefix(name, "("):
		magic, name, _ := strings.Cut(name, ")")
		if strings.Contains(magic, "top") {
			c.Stored = append(c.Stored, path.Clean(name))
		} else {
			c.Files = append(c.Files, below(dir, name))
		}
	default:
		if _, after, dated := strings.Cut(word, "}:"); dated {
			name = after
		} else if revision == "" && among(name, "0:* 1:* 2:* 3:*") { // a stage of the index
			name = name[2:]
		}
		if revision != "" { // a file may also have a colon in its name
			c.Files = append(c.Files, below(dir, word))
		}
		if strings.HasPrefix(name, "./") || strings.HasPrefix(name, "../") {
			c.Files = append(c.Files, below(dir, name))
		} else {
			c.Stored = append(c.Stored, path.Clean(strings.TrimLeft(name, "/")))
		}
	}
}

// below is a name as seen from a directory. It is not cleaned, because .. after a link leads elsewhere.
func below(dir, name string) string {
	if dir == "" || path.IsAbs(name) {
		return name
	}
	return dir + "/" + name
}
