package policy

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// `deliberd approve --yes` and `deliberd reject` do what the protocols' own commands do, and a policy may be older
// than they are. So a policy that keeps an agent from those commands keeps it from these two, unless it names them.

// protocolAnswers are the subcommands for which these two can stand.
var protocolAnswers = [][]string{
	{"agora", "vote"}, {"agora", "veto"}, {"acp", "respond"}, {"acp", "resolve"},
	{"round", "position"}, {"round", "support"}, {"round", "confirm"}, {"round", "review"}, {"domain", "set"},
}

// reading finds the rules for each part of a judge's call.
type reading func(*judge) ([][]*Rule, error)

// readWithAnswers applies a reading. An answer that would pass gets the rules that stop the protocols' commands.
func (j *judge) readWithAnswers(read reading) ([][]*Rule, error) {
	applying, err := read(j)
	if err != nil || j.call.Tool != agentcall.Shell {
		return applying, err
	}
	for i, rules := range applying {
		part := j.piece(i)
		word := answeringWord(part.Words)
		settles := func(r *Rule) bool { return r.stops() || r.listsWord(word, part.Words) }
		if word == "" || slices.ContainsFunc(rules, settles) {
			continue
		}
		for _, subcommand := range protocolAnswers {
			found, err := read(j.withSubcommand(part, subcommand))
			if err != nil {
				return nil, err
			}
			applying[i] = append(applying[i], slices.DeleteFunc(found[0], func(r *Rule) bool { return !r.stops() })...)
		}
	}
	return applying, nil
}

// answeringWord returns "--yes" or "reject" if that word makes a command answer a request, and otherwise "".
func answeringWord(words []string) string {
	if len(words) == 0 || strings.TrimSuffix(protect.Fold(filepath.Base(words[0])), ".exe") != "deliberd" {
		return ""
	}
	for i, word := range words[1:] {
		optionOrValue := strings.HasPrefix(word, "-") || strings.HasPrefix(words[i], "-")
		switch {
		case word == "reject":
			return word
		case word == "approve" && newTerm("--yes").among(words):
			return "--yes"
		case !optionOrValue:
			return ""
		}
	}
	return ""
}

// listsWord reports whether one of the rule's commands fits a command, and spells out the given word of it.
func (r *Rule) listsWord(word string, command []string) bool {
	return slices.ContainsFunc(r.usages, func(u usage) bool {
		inWords := slices.ContainsFunc(u.words, func(t term) bool { return t.text == word })
		return u.fits(command) && (inWords || slices.Contains(u.options, word))
	})
}

// withSubcommand returns the judge of a call in which the program of a part runs another subcommand.
func (j *judge) withSubcommand(part piece, subcommand []string) *judge {
	dir := j.call.Project
	if len(part.about.Dirs) > 0 {
		dir = part.about.Dirs[0]
	}
	call := agentcall.OfCommand(part.about.Program, slices.Concat(part.Words[:1], subcommand), dir)
	call.Project = j.call.Project
	arguments := map[string]any{}
	maps.Copy(arguments, j.call.Arguments)
	arguments["command"] = call.Arguments["command"]
	text, _ := json.Marshal(arguments) // they were read as JSON
	return j.judgeOf(call, text)
}
