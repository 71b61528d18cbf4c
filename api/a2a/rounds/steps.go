package rounds

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// isMessage says for each action of Deliberatic and Agora whether an A2A message can carry it. A message type is
// part of the API, so it is declared here, and does not follow from the names of a body's fields.
var isMessage = map[string]bool{
	string(agora.KindPropose):  true,
	string(agora.KindVote):     true,
	string(agora.KindDelegate): true,
	string(agora.KindRevoke):   true,
	string(agora.KindVeto):     true,
	string(agora.KindEvaluate): true,

	string(deliberatic.KindOpen):      true,
	string(deliberatic.KindPosition):  true,
	string(deliberatic.KindChallenge): true,
	string(deliberatic.KindSupport):   true,
	string(deliberatic.KindRelate):    true,
	string(deliberatic.KindWithdraw):  true,
	string(deliberatic.KindEvidence):  true,
	string(deliberatic.KindCheck):     true,
	string(deliberatic.KindMeasure):   true,
	string(deliberatic.KindDone):      true,
	string(deliberatic.KindDecline):   true,
	string(deliberatic.KindResolve):   true,
	string(deliberatic.KindConfirm):   true,
	string(deliberatic.KindReview):    true,
	string(deliberatic.KindOutcome):   true,

	string(agora.KindAcknowledge): false, // the round's task has ended, and takes no more messages

	string(deliberatic.KindCertify): false, // only nodes send it
	string(deliberatic.KindRatify):  false, // the constitution belongs to no round, and so to no task
	string(deliberatic.KindAmend):   false,
	string(deliberatic.KindVote):    false,
}

// step is a kind of action that a message can carry.
type step struct {
	machine.Kind
	round string // the body's field that names the round; "" if the action opens one
	text  string // the field that text parts fill; "" if there is none
}

// stepsOf picks the actions that messages can carry.
func stepsOf(kinds []machine.Kind) map[string]step {
	steps := map[string]step{}
	for _, k := range kinds {
		if !isMessage[k.Name] {
			continue
		}
		properties := membersOf(membersOf(k.Schema)["properties"])
		first := func(names ...string) string {
			return cmp.Or(slices.DeleteFunc(names, func(name string) bool { return properties[name] == nil })...)
		}
		steps[k.Name] = step{k, first("round", "roundId"), first("text", "question", "reason")}
	}
	return steps
}
