package agentcall

import (
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// In these lists of variables, a final * stands for any text.
const (
	// harmlessNames change how a command prints or how fast it is, and not what it runs or opens.
	harmlessNames = `CI NO_COLOR FORCE_COLOR CLICOLOR CLICOLOR_FORCE TERM COLORTERM LANG LANGUAGE LC_* TZ
		RUST_BACKTRACE RUST_LOG CARGO_TERM_COLOR PYTHONUNBUFFERED PYTHONDONTWRITEBYTECODE PYTHONUTF8 PYTHONHASHSEED
		NODE_NO_WARNINGS GOMAXPROCS GOTRACEBACK GIT_TERMINAL_PROMPT GIT_OPTIONAL_LOCKS GH_PROMPT_DISABLED DO_NOT_TRACK`
	// pagerNames are harmless with a value that switches the pager or the editor off.
	pagerNames = `PAGER GIT_PAGER GH_PAGER AWS_PAGER MANPAGER GIT_EDITOR`
	// cacheNames hold a directory to which commands write.
	cacheNames = `TMPDIR XDG_CACHE_HOME GOCACHE GOTMPDIR GOLANGCI_LINT_CACHE CARGO_TARGET_DIR UV_CACHE_DIR PIP_CACHE_DIR
		RUFF_CACHE_DIR MYPY_CACHE_DIR PYTHONPYCACHEPREFIX npm_config_cache NPM_CONFIG_CACHE YARN_CACHE_FOLDER`
	// exportedNames may be in the agent's environment, even if they are not in the hook's.
	exportedNames = `PATH path HOME SHELL EDITOR VISUAL PAGER GIT_* GH_* GITHUB_* AWS_* KUBECONFIG DOCKER_* SSH_* LD_* DYLD_*
		NODE_* PYTHON* GOFLAGS GOPATH GOROOT XDG_*`
	// specialNames mean something to bash or zsh: they steer it, are computed, or evaluate what is assigned.
	specialNames = `_ IFS CDPATH cdpath PWD OLDPWD DIRSTACK dirstack GLOBIGNORE GLOBSORT EXECIGNORE POSIXLY_CORRECT ENV BASH*
		SHELLOPTS ZSH_* ZLE_RPROMPT_INDENT ZDOTDIR zsh_* PS1 PS2 PS3 PS4 PROMPT* prompt NULLCMD READNULLCMD ARGV0 ARGC argv STTY TMPPREFIX
		FPATH fpath MODULE_PATH module_path manpath mailpath fignore psvar watch signals HIST* histchars SAVEHIST
		RANDOM SRANDOM SECONDS EPOCH* LINENO OPTIND OPTARG PPID UID EUID GID EGID USERNAME GROUPS FUNCNAME FUNCNEST SHLVL
		COLUMNS LINES MAILCHECK KEYTIMEOUT LISTMAX TMOUT ERRNO TTYIDLE TRY_BLOCK_* KEYBOARD_HACK PIPESTATUS pipestatus
		options commands functions functions_source aliases galiases saliases builtins reswords parameters modules dis_*
		nameddirs userdirs usergroups history historywords jobdirs jobstates jobtexts funcstack functrace widgets keymaps
		chpwd_functions precmd_functions preexec_functions zshexit_functions
		funcfiletrace funcsourcetrace patchars termcap terminfo`
	// numberNames always have a number that is not negative.
	numberNames = `? $ RANDOM SECONDS`
	// resultNames are set by the shell as a side effect, so an assignment to them does not last.
	resultNames = `status REPLY reply MATCH match MBEGIN MEND mbegin mend`
)

// namesFile matches a value with which TZ, TERM or LANG would open any file.
var namesFile = lazyregexp.New(`^:?/|\.\./`)

func listed(list, name string) bool {
	for entry := range strings.FieldsSeq(list) {
		if prefix, open := strings.CutSuffix(entry, "*"); entry == name || open && strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return false
}

func isSpecial(name string) bool { return listed(specialNames, name) }

func isPositional(name string) bool { return name == "#" || isDigits(name) }

// inherited reports whether an assignment reaches commands even without export.
func inherited(name string) bool {
	_, set := os.LookupEnv(name)
	return set || listed(exportedNames, name)
}

// assign sets a variable of the shell.
func (l *line) assign(name string, v value, export bool, at frame, s state) state {
	if !l.spend(stepWork + s.size()) {
		return s
	} else if isSpecial(name) {
		l.doubt(name+"="+v.text, at)
		if name == "SECONDS" && v.numeric() { // it only restarts the clock
			s.vague = true
			return s
		}
		return s.confused()
	}
	known := func(set setting) bool { return set.name == name }
	export = export || slices.ContainsFunc(s.environment, func(set setting) bool { return known(set) && set.sure })
	if export || inherited(name) || slices.ContainsFunc(s.environment, known) {
		s = l.export(setting{name, v, export}, at, s)
	}
	if listed(resultNames, name) {
		v.is = max(v.is, produced)
	}
	return s.with(name, v)
}

// export puts an assignment into the environment, unless it is harmless.
func (l *line) export(set setting, at frame, s state) state {
	s.environment = slices.DeleteFunc(slices.Clone(s.environment), func(old setting) bool { return old.name == set.name })
	switch plain := set.is == exact; {
	case listed(harmlessNames, set.name) && plain && !namesFile.MatchString(set.text):
	case listed(pagerNames, set.name) && plain && slices.Contains([]string{"", "cat", "true", ":"}, set.text):
	case listed(cacheNames, set.name) && plain && strings.HasPrefix(set.text, "/"):
		l.addFile(Edit, set.value, at, s)
	default:
		s.environment = append(s.environment, set)
	}
	if set.name == "HOME" {
		s = s.with("HOME", value{is: produced})
	}
	return s
}

// assigned evaluates NAME=VALUE or NAME+=VALUE, after [line.prepare].
func (l *line) assigned(a *syntax.Assign, at frame, s state) (v value) {
	if a.Array != nil {
		l.rememberArray(a, at, s)
	}
	if a.Array != nil || a.Index != nil {
		return value{text: at.source(a), is: foreign}
	}
	if a.Value != nil {
		v = l.single(a.Value, at, s)
		v.scratch = s.fromMktemp(at.source(a.Value))
	}
	if a.Append {
		before := s.lookup(a.Name.Value)
		numeric := before.numeric() && v.numeric()
		v = value{text: before.text + v.text, is: max(before.is, v.is)}
		if v.someNumber() && numeric {
			v.is = digits
		} else if v.someNumber() { // only one of its pieces is
			v.is = produced
		}
	}
	if len(v.text) > maxLine {
		return value{is: foreign}
	}
	return v
}

// assignments follows a statement that has no command.
func (l *line) assignments(all []*syntax.Assign, at frame, s state) state {
	for i, a := range all {
		if at.inEval && i > 0 {
			l.mayFailEval(s)
		}
		s = l.prepare(a, at, s)
		s = l.hintElements(a, l.assign(a.Name.Value, l.assigned(a, at, s), false, at, s))
	}
	return s
}

// prefixed is the state of a command that has assignments before it.
func (l *line) prefixed(all []*syntax.Assign, command string, at frame, s state) state {
	names := namesOf(all)
	for i, a := range all {
		before, abandoned := s.variables, len(l.abandoned)
		s = l.prepare(a, at, s)
		if i > 0 {
			l.halfAssigned(abandoned, names[:i])
		}
		s.unsure = s.unsure || !maps.Equal(before, s.variables) // bash keeps what the expansion assigns, and zsh may not
		if a.Name.Value == "IFS" && command == "read" {
			continue
		}
		s = l.exportFor(a.Name.Value, l.assigned(a, at, s), at, s)
	}
	return s
}

func namesOf(all []*syntax.Assign) (names []string) {
	for _, a := range all {
		names = append(names, a.Name.Value)
	}
	return names
}

// exportFor sets a variable for one command.
func (l *line) exportFor(name string, v value, at frame, s state) state {
	if (name == "COLUMNS" || name == "LINES") && v.numeric() {
		return s
	}
	return l.assign(name, v, true, at, s)
}

// declaration follows export and local. Options, and the other declarations, can change what an assignment does.
func (l *line) declaration(n *syntax.DeclClause, at frame, s state) state {
	export, local := n.Variant.Value == "export", n.Variant.Value == "local" && at.inFunction
	s = l.prepare(n, at, s)
	before, followed := s, len(n.Args) > 0 && len(n.Assigns) == 0 && (export || local)
	for _, a := range n.Args {
		if a.Name == nil {
			followed = false
			continue
		}
		v := l.assigned(a, at, before) // all are expanded before the first is assigned
		if a.Naked && export {
			v = s.lookup(a.Name.Value)
		} else if a.Naked {
			v = value{is: foreign}
		} else if a.Value != nil && slices.ContainsFunc(a.Value.Parts, hasBrace) { // bash expands it here, and zsh does not
			v.is = max(v.is, produced)
		}
		if local {
			l.locals = append(l.locals, a.Name.Value)
		}
		s = l.hintElements(a, l.assign(a.Name.Value, v, export, at, s))
	}
	if !followed {
		l.doubt(at.source(n), at)
		return s.confused()
	}
	return s
}

func hasBrace(part syntax.WordPart) bool {
	literal, unquoted := part.(*syntax.Lit)
	return unquoted && strings.Contains(literal.Value, "{")
}

func hasWildcard(word *syntax.Word) bool {
	return slices.ContainsFunc(word.Parts, func(part syntax.WordPart) bool {
		literal, unquoted := part.(*syntax.Lit)
		return unquoted && strings.ContainsAny(literal.Value, "*?[")
	})
}

func (s state) lookup(name string) value {
	v, set := s.variables[name]
	switch {
	case name == "PWD":
		return s.workingDirectory()
	case name == "#" && !set, listed(numberNames, name):
		v.is = number
	case listed("! PIPESTATUS pipestatus", name):
		v.is = numberOrEmpty
	case !set:
		v.is = foreign
	}
	if v.is != exact {
		v.text = "$" + name
	}
	return v
}

// workingDirectory is exact only without links, which a shell may or may not have resolved.
func (s state) workingDirectory() value {
	if len(s.dirs) != 1 || s.lost || realDir(s.dirs[0]) != s.dirs[0] {
		return value{text: "$PWD", is: produced}
	}
	return value{text: s.dirs[0]}
}

// withArguments sets $1 and the following.
func (s state) withArguments(words []value) state {
	s = s.withoutArguments()
	if slices.ContainsFunc(words, func(v value) bool { return v.splits }) || len(words) > maxRounds {
		return s
	}
	for i, word := range words {
		s = s.with(strconv.Itoa(i+1), word)
	}
	return s.with("#", value{text: strconv.Itoa(len(words))})
}

// shifted is the state after shift. The shells differ if it has too few arguments to drop.
func (s state) shifted(args []value) state {
	count := value{text: "1"}
	if len(args) > 0 {
		count = joined(args)
	}
	words, known := s.arguments()
	if n, err := strconv.Atoi(count.text); err == nil && known && smallNumber.MatchString(count.text) && count.is == exact && n <= len(words) {
		after := s.withArguments(words[n:])
		after.hints = after.hints.withArgumentsOf(s.hints, n)
		return after
	}
	return s.withoutArguments()
}

// arguments is "$@".
func (s state) arguments() (words []value, known bool) {
	count, err := strconv.Atoi(s.lookup("#").text)
	for i := range count {
		words = append(words, s.lookup(strconv.Itoa(i+1)))
	}
	return words, err == nil
}
