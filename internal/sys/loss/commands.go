package loss

// The list of effects says which files a command writes. This file says whether it removes, replaces or edits them.

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

func (e examiner) ofRedirection(p agentcall.Part) survey {
	about := agentcall.About(p)
	switch operator := strings.TrimLeft(about.Redirect, "0123456789&"); {
	case among(operator, "> >| >&"):
		found := e.replace(about.Content, p.Paths...)
		for _, dir := range about.Dirs {
			found.add(e.ofUnknown(p, dir, about.Target))
		}
		return found
	case operator != "":
		e.edit("", p.Paths...)
	}
	return survey{}
}

func (e examiner) ofCommand(parts []agentcall.Part) survey {
	p := parts[len(parts)-1]
	about := agentcall.About(p)
	if find, ok := deletingFind(parts); ok {
		return e.ofFind(find, p)
	}
	installed := !strings.Contains(p.Words[0], "/") || among(filepath.Dir(p.Words[0]), "/bin /usr/bin")
	redirects := func(set string) bool { return strings.HasPrefix(set, "GIT_") || replacesPath(set) }
	usual := installed && !slices.ContainsFunc(about.Environment, redirects)
	found := survey{complete: usual && (!p.Opaque || about.Literal) && len(about.Dirs) > 0}
	for _, dir := range about.Dirs {
		found.add(e.ofCommandIn(dir, parts))
		found.add(e.ofUnknown(p, dir, slices.Concat(replaced(p), unknownLandings(p))...))
	}
	return found
}

// replacesPath reports whether an assignment sets PATH without keeping the installed programs in it.
func replacesPath(set string) bool {
	list, isPath := strings.CutPrefix(set, "PATH=")
	return isPath && !slices.ContainsFunc(strings.Split(list, ":"), func(dir string) bool { return among(dir, "$PATH ${PATH}") })
}

// replaced lists the files to which a command gives other content, as it spells them.
func replaced(p agentcall.Part) []string {
	switch command := agentcall.About(p).Command; {
	case len(command.Written) == 0, command.Copy.Spares:
		return nil
	case overwrites(p):
		return command.Written
	default:
		return command.Copy.Targets()
	}
}

// overwrites reports whether a command that writes files keeps nothing of what they had.
func overwrites(p agentcall.Part) bool {
	switch filepath.Base(p.Words[0]) {
	case "shred", "truncate", "dd", "curl":
		return true
	case "wget":
		return hasOption(p, 'O', "--output-document")
	case "tee", "sponge":
		return !hasOption(p, 'a', "--append")
	case "sort":
		return strings.Count(strings.Join(p.Words, " "), agentcall.About(p).Command.Written[0]) == 1
	}
	return false
}

func (e examiner) ofCommandIn(dir string, parts []agentcall.Part) survey {
	p := parts[len(parts)-1]
	about, name := agentcall.About(p), filepath.Base(p.Words[0])
	var files, entries []string
	for _, word := range about.Command.Written {
		files, entries = append(files, protect.Resolve(dir, word)[0]), append(entries, entryAt(dir, word))
	}
	switch {
	case name == "mv", name == "git" && slices.Equal(about.Command.Action, []string{"git", "mv"}):
		return e.ofMove(parts, entries)
	case about.Piped && hasOption(p, 'R', "--reverse") && (name == "patch" || name == "git" && slices.Contains(p.Words, "apply")):
		return e.ofReversal(dir, parts)
	case name == "git":
		return e.ofGit(dir, parts)
	case name == "apply_patch":
		return e.ofPatch(about.Input+strings.Join(p.Words[1:], "\n"), dir)
	case among(name, "tar unzip"):
		return e.ofArchive(dir, name, p.Words[1:])
	case name == "mkdir":
		for _, word := range operands(p.Words[1:]) {
			e.newDirs = append(e.newDirs, entryAt(dir, word))
		}
		return survey{}
	case len(files) == 0:
		e.programs = e.programs || !among(name, "chmod export")
		return e.ofCode(dir, p)
	case among(name, "rm unlink rimraf"):
		found := e.stock.survey(e.ctx, target{paths: entries})
		expands := name == "rimraf" && strings.ContainsAny(strings.Join(p.Words, ""), "*?[{")
		found.complete = found.complete && !expands
		return found
	case among(name, "cp install rsync"):
		return e.ofCopy(dir, p)
	case name == "ln":
		if e.unsettled = true; !about.Command.Copy.Spares {
			return e.replace("", entries...)
		}
		return survey{}
	case overwrites(p):
		return e.replace("", files...)
	}
	return e.edit("", files...)
}

// entryAt is the file that a word names, where a final link is the file itself.
func entryAt(dir, word string) string {
	parent, last := filepath.Split(word)
	return filepath.Join(protect.Resolve(dir, parent+".")[0], last)
}

func hasOption(p agentcall.Part, letter rune, long string) bool {
	return slices.ContainsFunc(p.Words[1:], func(word string) bool {
		short := len(word) > 1 && word[0] == '-' && word[1] != '-'
		return strings.HasPrefix(word, long) || short && strings.ContainsRune(word, letter)
	})
}
