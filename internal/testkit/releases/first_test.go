package releases_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// expected is the result that today's build owes for a recorded query: the recorded
// one, but for expired calls and the first release's differences, all of which are listed here.
func (f *fixture) expected(q releases.Query) json.RawMessage {
	if q.Method == "agent.inbox" && (f.Calls != nil || f.Requests != nil) {
		return f.withoutExpiredCalls(q.Result)
	}
	if !f.first {
		return q.Result
	}
	result, _ := decode(f.t, q.Result).(object)
	switch q.Method {
	case "agent.inbox":
		for _, ask := range result["asks"].([]any) {
			if ask := ask.(object); strings.HasPrefix(ask["kind"].(string), "agora.") {
				translateAsk(ask)
			}
		}
	case "agora.list":
		translateList(result["rounds"].([]any), session.Field(q.Params, "status") != "")
	case "cluster.members":
		delete(result, "fsm_version") // raised by the migration
		for _, member := range result["members"].([]any) {
			delete(member.(object), "attest_key") // the next one is announced at the first start
		}
	default:
		return q.Result
	}
	text, err := json.Marshal(result)
	f.must(err)
	return text
}

// translateAsk follows e12b547, where both releases use a field of the inbox: a round is
// named PROPOSER/ID, and veto is a veto that waits. The ask's kind tells a vote from a veto.
func translateAsk(ask object) {
	context := ask["context"].(object)
	id, proposer := ask["subject"].(string), context["proposer_id"].(string)
	ask["subject"] = proposer + "/" + id
	ask["title"] = strings.Replace(ask["title"].(string), id+" of "+proposer, proposer+"/"+id, 1)
	delete(context, "veto")
	dropEqualWeights(context["tally"].(object))
}

// translateList orders rounds by PROPOSER/ID. A request that does not show the first
// release's form by its status gets e12b547's statuses.
func translateList(rounds []any, firstForm bool) {
	name := func(round any) string {
		return fmt.Sprint(round.(object)["proposer_id"], "/", round.(object)["round_id"])
	}
	slices.SortFunc(rounds, func(a, b any) int { return cmp.Compare(name(a), name(b)) })
	for _, round := range rounds {
		round := round.(object)
		dropEqualWeights(round["tally"].(object))
		switch status := round["status"].(string); {
		case firstForm:
		case status == "open":
			round["status"] = "pending"
		default:
			round["status"] = "resolved"
			round["resolution"] = object{"outcome": strings.ReplaceAll(status, "_", "-")}
		}
	}
}

// dropEqualWeights removes weighted sums that equal the counts, which lists and the
// inbox leave out; agora.get has them.
func dropEqualWeights(tally object) {
	weighted, _ := tally["weighted"].(object)
	if weighted["yes"] == tally["yes"] && weighted["no"] == tally["no"] && weighted["abstain"] == tally["abstain"] {
		delete(tally, "weighted")
	}
}
