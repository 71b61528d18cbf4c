package agentcall

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

// certainty says how much is known of a value. A later constant says less.
type certainty uint8

const (
	exact         certainty = iota
	number                  // an integer, such as $?
	numberOrEmpty           // such as $!
	digits                  // also one that bash refuses in arithmetic, such as 08
	produced                // made by the line itself, as the output of one of its commands is
	foreign                 // may come from the shell's environment, and so be a secret
)

// value is a word or the content of a variable. Where it is not exact, its text is spelled as in the line.
type value struct {
	text   string
	is     certainty
	splits bool // it is not exact, and may become several words or none
	// scratch says that it is not exact, and is the name of a new file from mktemp, or empty if that has failed.
	scratch bool
}

func exactly(words ...string) []value {
	values := make([]value, len(words))
	for i, word := range words {
		values[i].text = word
	}
	return values
}

func texts(values []value) []string {
	words := make([]string, len(values))
	for i, v := range values {
		words[i] = v.text
	}
	return words
}

func allExact(values []value) bool {
	return !slices.ContainsFunc(values, func(v value) bool { return v.is != exact })
}

// joined is the words with spaces between them, as eval and ssh read them.
func joined(words []value) value {
	all := value{text: strings.Join(texts(words), " ")}
	for _, word := range words {
		all.is = max(all.is, word.is)
	}
	return all
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// someNumber reports whether a value is not exact, and yet has no text that a shell could run or split.
func (v value) someNumber() bool { return number <= v.is && v.is <= digits }

func (v value) numeric() bool { return v.someNumber() || v.is == exact && isDigits(v.text) }

// asNumber is the certainty that remains of a numeric value without its text.
func (v value) asNumber() certainty {
	if v.is == exact && badOctal.MatchString(v.text) {
		return digits
	}
	return max(v.is, number)
}

// setting is an assignment that may be in the environment of commands.
type setting struct {
	name string
	value
	sure bool // it is there on every way through the line
}

// state is what is known of the shell at one place in a line. Its maps and slices are never changed.
type state struct {
	dirs        []string // where it may be, as cd spells them; none on another machine or in a container
	lost        bool     // it may also be in another directory
	unsure      bool     // something has happened that may change how later commands are read
	vague       bool     // it is [state.doubtful], but its directories still hold
	ended       bool     // it has exited
	variables   map[string]value
	environment []setting
	functions   map[string]*function
	hints       hints // states that differ only in these are equal
}

// doubtful reports whether later commands are opaque.
func (s state) doubtful() bool { return s.unsure || s.vague }

func startIn(dir string) state {
	return state{dirs: []string{filepath.Clean(dir)}, variables: map[string]value{"HOME": {text: protect.Home("~")}}}
}

// outcome has the states after a statement has succeeded and after it has failed.
type outcome struct{ ok, failed state }

func either(s state) outcome { return outcome{s, s} }

func (o outcome) any() state { return o.ok.or(o.failed) }

func (o outcome) or(other outcome) outcome {
	return outcome{o.ok.or(other.ok), o.failed.or(other.failed)}
}

// or is what is known if the shell is in one of two states.
func (s state) or(other state) state {
	if other.ended {
		return s
	} else if s.ended {
		return other
	}
	s.lost, s.unsure, s.vague = s.lost || other.lost, s.unsure || other.unsure, s.vague || other.vague
	s.hints = s.hints.or(other.hints)
	s = s.in(slices.Concat(s.dirs, other.dirs))
	if !maps.Equal(s.variables, other.variables) {
		s.variables = commonVariables(s.variables, other.variables)
	}
	if !slices.Equal(s.environment, other.environment) {
		s.environment = possibleSettings(s.environment, other.environment)
	}
	if !maps.Equal(s.functions, other.functions) {
		all := map[string]*function{}
		maps.Copy(all, s.functions)
		maps.Copy(all, other.functions)
		s.functions, s.unsure = all, true
	}
	return s
}

func commonVariables(a, b map[string]value) map[string]value {
	common := map[string]value{}
	for _, name := range slices.Concat(slices.Collect(maps.Keys(a)), slices.Collect(maps.Keys(b))) {
		x, inA := a[name]
		y, inB := b[name]
		switch {
		case inA != inB && (inherited(name) || isPositional(name)):
			common[name] = value{is: foreign}
		case inA && inB && x == y:
			common[name] = x
		case x.numeric() && y.numeric():
			common[name] = value{is: max(x.asNumber(), y.asNumber())}
		default:
			common[name] = value{is: max(x.is, y.is, produced)}
		}
	}
	return common
}

func possibleSettings(a, b []setting) (all []setting) {
	for _, set := range slices.Concat(a, b) {
		set.sure = set.sure && slices.Contains(a, set) && slices.Contains(b, set)
		if !slices.Contains(all, set) {
			all = append(all, set)
		}
	}
	return all
}

func (s state) equal(other state) bool {
	return s.lost == other.lost && s.unsure == other.unsure && s.vague == other.vague && s.ended == other.ended &&
		slices.Equal(s.dirs, other.dirs) && slices.Equal(s.environment, other.environment) &&
		maps.Equal(s.variables, other.variables) && maps.Equal(s.functions, other.functions)
}

// size is the work of copying or joining a state.
func (s state) size() int {
	return len(s.variables) + len(s.functions) + len(s.environment)*len(s.environment)
}

// in replaces the directories. Of too many it keeps the first.
func (s state) in(dirs []string) state {
	s.dirs = nil
	for _, dir := range dirs {
		if !slices.Contains(s.dirs, dir) {
			s.dirs = append(s.dirs, dir)
		}
	}
	if len(s.dirs) > maxDirectories {
		s.dirs, s.lost = s.dirs[:maxDirectories], true
	}
	return s
}

// each has one state for each directory.
func (s state) each() (all []state) {
	if len(s.dirs) < 2 {
		return []state{s}
	}
	for _, dir := range s.dirs {
		all = append(all, s.in([]string{dir}))
	}
	return all
}

func realDir(dir string) string { return protect.Resolve("", dir)[0] }

func (s state) realDirs() (dirs []string) {
	for _, dir := range s.dirs {
		dirs = append(dirs, realDir(dir))
	}
	return slices.Compact(slices.Sorted(slices.Values(dirs)))
}

// moved is the state in another directory. A shell's cd, unlike a program, first tries ".." before links.
func (s state) moved(to value, byShell bool) state {
	if to.is != exact {
		s.lost = s.dirs != nil
		return s
	}
	var dirs []string
	for _, from := range s.dirs {
		spelled := filepath.Join(from, to.text)
		if filepath.IsAbs(to.text) {
			spelled, s.lost = filepath.Clean(to.text), false
		}
		physical := protect.Resolve(realDir(from), to.text)[0]
		if byShell {
			dirs = append(dirs, spelled)
		}
		if !byShell || realDir(spelled) != physical {
			dirs = append(dirs, physical)
		}
	}
	return s.in(dirs)
}

func (s state) with(name string, v value) state {
	variables := map[string]value{}
	maps.Copy(variables, s.variables)
	s.hints = s.hints.with(name, s.hints.patterns(v)...)
	if v.is != exact {
		v = value{is: v.is, scratch: v.scratch}
	}
	variables[name] = v
	s.variables = variables
	return s
}

// without forgets the values of the variables that match.
func (s state) without(match func(name string) bool) state {
	s.variables = maps.Clone(s.variables)
	for name := range s.variables {
		if match(name) {
			s.variables[name] = value{is: foreign}
		}
	}
	return s
}

// withoutArguments forgets $1 and the following.
func (s state) withoutArguments() state {
	s.hints = s.hints.withoutArguments()
	return s.without(isPositional)
}

// forgetful is the state after code that may have assigned any variable.
func (s state) forgetful() state { return s.without(func(name string) bool { return name != "HOME" }) }

// confused is the state after code that may have changed anything.
func (s state) confused() state {
	s.unsure = true
	return s
}

// afterEvaluation is the state after a text has been evaluated as arithmetic. That can assign any variable, skip
// later assignments with an error, and run commands, but only in subshells.
func (s state) afterEvaluation() state {
	s.vague = true
	return s.forgetful()
}

// child is the state in which a new shell starts.
func (s state) child() state {
	variables := map[string]value{}
	if v, ok := s.variables["HOME"]; ok {
		variables["HOME"] = v
	}
	for _, set := range s.environment {
		if set.sure && set.is == exact && !isSpecial(set.name) {
			variables[set.name] = set.value
		}
		s.unsure = s.unsure || isSpecial(set.name)
	}
	s.variables, s.functions = variables, nil
	return s
}
