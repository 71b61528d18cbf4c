package loss

// An agent's tool replaces a file if it is given the whole content, and edits it if it is given the text to replace.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/gittool"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// fileTool matches the name of an MCP server's or an editor's tool for files, and has its verb.
var fileTool = lazyregexp.New(`:(write|create|edit|move|delete|remove)_?(?:text_)?(?:file|directory|$)`)

func (e examiner) ofTool(p agentcall.Part, dir string) survey {
	text := func(name string) string {
		text, _ := e.call.Arguments[name].(string)
		return text
	}
	var verb string
	if found := fileTool.FindStringSubmatch(strings.ToLower(e.call.Tool + agentcall.Alias(e.call))); found != nil {
		verb = found[1]
	}
	// A server starts in the project. A forge's tools have the same names, but mean no file on this machine.
	if verb != "" && agentcall.About(p).Named && len(p.Paths) == 0 && agentcall.Does(p)&effects.Shared == 0 {
		if name := cmp.Or(text("path"), text("file_path"), text("relative_path"), text("destination")); name != "" {
			dir = e.call.Project
			p.Paths = protect.Resolve(dir, protect.Home(name))
		}
	}
	content := slices.IndexFunc(contentArguments, func(name string) bool { return e.call.Arguments[name] != nil })
	var found survey
	switch old := text("old_string"); {
	case len(p.Paths) == 0, verb == "" && e.call.Tool != agentcall.Edit:
	case text("patch") != "":
		if e.patched == nil { // each of its files is a part
			e.patched = new(e.ofPatch(text("patch"), dir))
		}
		if _, loses := e.patched.lost[p.Paths[0]]; loses {
			found = *e.patched
		}
	case verb == "delete", verb == "remove":
		found = e.stock.survey(e.ctx, target{paths: p.Paths})
	case verb == "move" && text("source") != "" && text("destination") != "":
		found = e.move(entryAt(dir, text("source")), entryAt(dir, text("destination")))
	case content >= 0 && text("mode") != "append":
		found = e.replace(text(contentArguments[content]), p.Paths...)
	case old != "":
		before := e.stock.content(p.Paths[0])
		if strings.Count(before, old) != 1 { // the tools differ in what they do then
			before = ""
		}
		e.edit(strings.Replace(before, old, text("new_string"), 1), p.Paths...)
	default:
		e.edit("", p.Paths...)
	}
	return survey{lost: found.lost} // an MCP server may mean the files of another machine
}

// discardsAsGit examines a tool such as git_reset as the command that it stands for.
func (e examiner) discardsAsGit() bool {
	dir, words := gittool.Command(e.call)
	if len(words) == 0 || words[0] == "push" {
		return false
	}
	call := agentcall.Examined(agentcall.OfCommand("git", append([]string{"git"}, words...), dir), e)
	return slices.ContainsFunc(call.Parts, func(p agentcall.Part) bool { return agentcall.Does(p)&effects.Destroy != 0 })
}

var contentArguments = []string{"content", "contents", "file_text"}

// section is what a patch in Codex's format does to one file.
type section struct{ verb, name, added string }

func sectionsOf(patch string) (sections []section) {
	var added strings.Builder
	for line := range strings.Lines(patch) {
		if header, ok := strings.CutPrefix(strings.TrimSpace(line), "*** "); ok {
			verb, name, _ := strings.Cut(header, ":")
			sections = append(sections, section{verb: verb, name: strings.TrimSpace(name)})
			added.Reset()
		} else if line[0] == '+' && len(sections) > 0 {
			added.WriteString(line[1:])
			sections[len(sections)-1].added = added.String()
		}
	}
	return sections
}

// ofPatch is what a patch loses. To add a file that exists replaces it.
func (e examiner) ofPatch(patch, dir string) (found survey) {
	var previous string
	for _, s := range sectionsOf(patch) {
		file := protect.Resolve(dir, s.name)[0]
		switch {
		case s.name == "":
		case s.verb == "Add File":
			found.add(e.replace(s.added, file))
		case s.verb == "Delete File":
			found.add(e.stock.survey(e.ctx, target{paths: []string{entryAt(dir, s.name)}}))
		case s.verb == "Move to":
			found.add(e.move(previous, file))
			fallthrough
		default:
			e.edit("", file)
		}
		previous = file
	}
	return found
}
