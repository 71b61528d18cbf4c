package policy

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// `deliberd approve --yes` and `deliberd reject` do what the protocols' own commands do, and a policy may be older
// than they are. So a policy that keeps an agent from those commands keeps it from these two, unless it names them.

// protocolAnswers has the subcommands for which each of the two can stand, with the words that follow their arguments.
var protocolAnswers = map[string][]struct{ subcommand, ending string }{
	"approve": {
		{"agora vote", "yes"}, {"acp respond", "endorse"}, {"acp resolve", "approve"}, {"domain set", ""},
		{"round position", ""}, {"round support", ""}, {"round confirm", ""}, {"round review", ""},
	},
	"reject": {
		{"agora vote", "no"}, {"agora veto", ""}, {"acp respond", "challenge"}, {"acp resolve", "reject"}, {"domain withdraw", ""},
		{"round position", ""}, {"round support", ""}, {"round confirm", ""}, {"round review", ""},
	},
}

// answer is a command line that answers a request of any protocol.
type answer struct {
	program, verb string
	arguments     []string // without --yes
}

// reading finds the rules for each part of a judge's call.
type reading func(*judge) ([][]*Rule, error)

// readWithAnswers applies a reading. An answer also gets the rules that stop the protocols' commands.
func (j *judge) readWithAnswers(read reading) ([][]*Rule, error) {
	applying, err := read(j)
	if err != nil || j.call.Tool != agentcall.Shell {
		return applying, err
	}
	for i, rules := range applying {
		part := j.piece(i)
		a, found := part.answer()
		if !found || slices.ContainsFunc(rules, func(r *Rule) bool { return r.names(a, part.Words) }) {
			continue
		}
		stopping, err := j.stoppingAnswer(read, part, a)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(rules, (*Rule).stops) { // the rule for all other calls is not meant
			stopping = slices.DeleteFunc(stopping, func(r *Rule) bool { return r.Commands == nil && r.condition == nil })
		}
		applying[i] = append(applying[i], stopping...)
	}
	return applying, nil
}

// stoppingAnswer lists the rules that hold or deny the protocols' commands for an answer.
func (j *judge) stoppingAnswer(read reading, part piece, a answer) (stopping []*Rule, _ error) {
	for _, words := range a.protocolCommands() {
		applying, err := read(j.withCommand(part, words))
		if err != nil {
			return nil, err
		}
		for _, r := range applying[0] {
			if r.stops() {
				stopping = append(stopping, r)
			}
		}
	}
	return stopping, nil
}

// answer reads a part's own command. Text that only mentions an answer is not searched, because that
// would stop commands that the policy has always allowed.
func (p piece) answer() (_ answer, found bool) {
	words := p.Words
	if len(words) == 0 || !agentcall.IsDeliberd(words[0]) {
		return answer{}, false
	}
	at := agentcall.OwnSubcommand(words)
	if at == 0 {
		return answer{}, false
	}
	isYes := func(word string) bool { return word == "--yes" || strings.HasPrefix(word, "--yes=") }
	a := answer{words[0], words[at], slices.DeleteFunc(slices.Concat(words[at+1:], words[1:at]), isYes)}
	return a, a.verb == "reject" || a.verb == "approve" && slices.ContainsFunc(words, isYes)
}

// protocolCommands lists the commands of the protocols that would give the same answer.
func (a answer) protocolCommands() (commands [][]string) {
	for _, c := range protocolAnswers[a.verb] {
		words := slices.Concat([]string{a.program}, strings.Fields(c.subcommand), a.arguments, strings.Fields(c.ending))
		commands = append(commands, words)
	}
	return commands
}

// names reports whether one of the rule's commands fits an answer's words, and spells out what makes them an answer.
func (r *Rule) names(a answer, words []string) bool {
	telling := a.verb
	if a.verb == "approve" {
		telling = "--yes"
	}
	return slices.ContainsFunc(r.usages, func(u usage) bool {
		inWords := slices.ContainsFunc(u.words, func(t term) bool { return t.text == telling })
		return u.fits(words) && (inWords || slices.Contains(u.options, telling))
	})
}

// withCommand returns the judge of a call that runs another command where a part runs.
func (j *judge) withCommand(part piece, words []string) *judge {
	dir := j.call.Project
	if len(part.about.Dirs) > 0 {
		dir = part.about.Dirs[0]
	}
	call := agentcall.OfCommand(part.about.Program, words, dir)
	call.Project = j.call.Project
	arguments := map[string]any{}
	maps.Copy(arguments, j.call.Arguments)
	arguments["command"] = call.Arguments["command"]
	text, _ := json.Marshal(arguments) // they were read as JSON
	return j.judgeOf(call, text)
}
