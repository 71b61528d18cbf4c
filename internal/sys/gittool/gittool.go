// Package gittool reads an MCP tool that is named after a command of git as that command. Only its server knows what
// it really runs, so the answer may hold or refuse a call, but must never let one pass.
package gittool

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

var toolName = lazyregexp.New(`^mcp.*[:_-]git[:_-]?(cherry.?pick|[a-z]+)[_-]?(\w*)$`)

// Command returns a directory and git's words from the subcommand on, or none if the call neither discards nor pushes.
// Where the arguments leave a choice, it takes the one that loses more.
func Command(call agentcall.Call) (dir string, words []string) {
	name := toolName.FindStringSubmatch(strings.ToLower(call.Tool))
	if name == nil {
		return "", nil
	}
	a := read(call.Arguments)
	for _, word := range append(a.all("mode action operation type"), strings.Split(name[2], "_")...) {
		a.switches = append(a.switches, plain(word))
	}
	dir = cmp.Or(a.first("repopath repositorypath directory cwd"), a.first("path"), ".")
	paths := a.all("paths files file filepath filepaths pathspec")
	if path := a.first("path"); path != "" && path != dir {
		paths = append(paths, path)
	} else if path != "" && !places.IsDir(protect.Resolve(call.Project, protect.Home(path))[0]) {
		dir, paths = ".", append(paths, path)
	}
	return protect.Resolve(call.Project, protect.Home(dir))[0],
		slices.DeleteFunc(a.words(name[1], paths), func(word string) bool { return word == "" })
}

// words may have empty ones.
func (a arguments) words(command string, paths []string) []string {
	target := a.first("target ref commit revision source branch branchname name")
	force := a.option("force", "-f")
	if strings.HasPrefix(command, "cherry") {
		command = "cherry-pick"
	}
	switch {
	case a.has("dryrun") && (command == "clean" || command == "push"):
	case a.has("abort"), a.has("skip"):
		return []string{command, "--abort"}
	case command == "reset" && a.has("hard"):
		return []string{command, "--hard", target}
	case command == "clean":
		return append([]string{command, "-fd", a.option("ignored", "-x"), "--"}, paths...)
	case command == "checkout" && paths != nil, command == "rm":
		return append([]string{command, force, target, "--"}, paths...)
	case command == "checkout", command == "switch":
		return []string{command, force, target}
	case command == "merge", command == "rebase", command == "cherry-pick":
		return []string{command, target}
	case command == "restore":
		if paths == nil {
			paths = []string{"."}
		}
		return append([]string{command, a.option("staged", "--staged"), "--worktree", "--"}, paths...)
	case command == "stash" && (a.has("drop") || a.has("clear")):
		return []string{command, "drop"}
	case command == "branch" && a.has("delete") && a.has("force"):
		return []string{command, "-D", target}
	case command == "worktree" && a.has("remove"):
		return []string{command, "remove", force, a.first("worktreepath path")}
	case command == "push":
		return []string{command, a.option("tags", "--tags"), cmp.Or(a.first("remote"), "origin"),
			cmp.Or(a.first("remotebranch refspec"), target, "HEAD")}
	}
	return nil
}

// arguments have [plain] names, since servers spell them differently.
type arguments struct {
	texts    map[string][]string
	switches []string // those that are on, and the tool's mode
}

func plain(name string) string {
	return strings.NewReplacer("_", "", "-", "").Replace(strings.ToLower(name))
}

func read(given map[string]any) arguments {
	a := arguments{texts: map[string][]string{}}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		values, isList := given[name].([]any)
		if !isList {
			values = []any{given[name]}
		}
		name = plain(name)
		for _, value := range values {
			if value == true {
				a.switches = append(a.switches, name)
			} else if text, _ := value.(string); text != "" {
				a.texts[name] = append(a.texts[name], text)
			}
		}
	}
	return a
}

func (a arguments) all(names string) (texts []string) {
	for name := range strings.FieldsSeq(names) {
		texts = append(texts, a.texts[name]...)
	}
	return texts
}

func (a arguments) first(names string) string { return cmp.Or(a.all(names)...) }

// has goes by a name's end, as in includeIgnored.
func (a arguments) has(word string) bool {
	return slices.ContainsFunc(a.switches, func(name string) bool { return strings.HasSuffix(name, word) })
}

func (a arguments) option(word, option string) string {
	if a.has(word) {
		return option
	}
	return ""
}
