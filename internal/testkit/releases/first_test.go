package releases_test

// The first release had other names for some queries, and other fields in Agora's. Releases 0.3.0 to 0.6.0 repeated
// those fields beside the current ones. This file translates what they have recorded.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/releases"
)

// current is a recorded query in the form that today's build takes, with the result that it owes.
func (f *fixture) current(q releases.Query) releases.Query {
	if f.first {
		q.Method = strings.Replace(q.Method, "cluster.", "membership.", 1)
		if strings.HasPrefix(q.Method, "agora.") {
			q.Params = f.edited(q.Params, translateParams)
		}
	}
	switch {
	case q.Refusal != "":
	case f.first:
		q.Result = f.edited(q.Result, func(result object) { f.translateResult(q.Method, result) })
	default:
		if q.Method == "agent.inbox" && (f.Calls != nil || f.Requests != nil) {
			q.Result = f.withoutExpiredCalls(q.Result)
		}
		q.Result = f.edited(q.Result, func(result object) { dropRepeatedFields(q.Method, result) })
	}
	return q
}

// edited applies edit to a JSON object, and leaves any other value as it is.
func (f *fixture) edited(text json.RawMessage, edit func(object)) json.RawMessage {
	value, ok := decode(f.t, text).(object)
	if !ok {
		return text
	}
	edit(value)
	text, err := json.Marshal(value)
	f.must(err)
	return text
}

// objectsIn returns the objects of a list, which may be absent.
func objectsIn(list any) (all []object) {
	items, _ := list.([]any)
	for _, item := range items {
		all = append(all, item.(object))
	}
	return all
}

func agoraAsks(inbox object) []object {
	return slices.DeleteFunc(objectsIn(inbox["asks"]), func(ask object) bool {
		return !strings.HasPrefix(ask["kind"].(string), "agora.")
	})
}

// dropRepeatedFields removes the first release's fields from a result that also has the current ones.
func dropRepeatedFields(method string, result object) {
	var rows []object
	switch method {
	case "agora.list":
		rows = objectsIn(result["rounds"])
	case "agora.dissents":
		rows = objectsIn(result["dissents"])
	case "agent.inbox":
		for _, ask := range agoraAsks(result) {
			context, _ := ask["context"].(object)
			rows = append(rows, context)
		}
	}
	for _, row := range rows {
		drop(row, "round_id", "proposer_id", "agent_id", "action_hash", "vetoed")
		drop(row, "created_at_ms", "deadline_ms", "resolved_at_ms")
		tally, _ := row["tally"].(object)
		drop(tally, "yes", "no", "abstain", "cast", "registered", "weighted")
	}
}

func drop(o object, names ...string) {
	for _, name := range names {
		delete(o, name)
	}
}

// rename moves the fields that o has to their new names, which pairs has after the old ones.
func rename(o object, pairs ...string) {
	for pair := range slices.Chunk(pairs, 2) {
		if value, ok := o[pair[0]]; ok {
			o[pair[1]] = value
			delete(o, pair[0])
		}
	}
}

func translateParams(params object) {
	rename(params, "round_id", "roundId", "agent_id", "agentId") // a migrated round keeps its id as a second name
	if params["status"] == "open" {
		params["status"] = "pending"
	} else {
		rename(params, "status", "outcome")
	}
}

func (f *fixture) translateResult(method string, result object) {
	switch method {
	case "agent.inbox":
		for _, ask := range agoraAsks(result) {
			translateAsk(ask)
		}
	case "agora.get":
		f.translateRound(result)
	case "agora.list":
		for _, row := range objectsIn(result["rounds"]) {
			f.translateRow(row)
		}
		slices.SortFunc(result["rounds"].([]any), func(a, b any) int {
			return cmp.Compare(a.(object)["roundId"].(string), b.(object)["roundId"].(string))
		})
	case "agora.dissents":
		for _, d := range objectsIn(result["dissents"]) {
			rename(d, "round_id", "roundId", "agent_id", "agentId", "resolved_at_ms", "resolvedAt")
			d["roundId"], d["outcome"] = f.roundName(d["roundId"]), translateOutcome(d["outcome"])
		}
	case "membership.members":
		for _, member := range objectsIn(result["members"]) {
			delete(member, "attest_key") // the next one is announced at the first start
		}
	}
}

// roundName is PROPOSER/ID for the id of a round in the recorded lists.
func (f *fixture) roundName(id any) string {
	for _, q := range f.Queries {
		if q.Method != "agora.list" {
			continue
		}
		for _, row := range objectsIn(decode(f.t, q.Result).(object)["rounds"]) {
			if row["round_id"] == id {
				return fmt.Sprint(row["proposer_id"], "/", id)
			}
		}
	}
	f.t.Fatalf("no recorded list has the round %s", id)
	return ""
}

func translateOutcome(outcome any) string { return strings.ReplaceAll(outcome.(string), "_", "-") }

// translateTally turns counts of voters into sums of weights, which the first release added only if they could differ.
func translateTally(recorded any) object {
	tally := recorded.(object)
	sums, weighted := tally["weighted"].(object)
	if !weighted {
		sums = tally
	}
	return object{
		"yesWeight": sums["yes"], "noWeight": sums["no"], "abstainWeight": sums["abstain"],
		"votesCast": tally["cast"], "votersRegistered": tally["registered"],
	}
}

// translateAsk names the round PROPOSER/ID. The ask's kind tells a vote from a veto, which the field veto did.
func translateAsk(ask object) {
	context := ask["context"].(object)
	id, proposer := ask["subject"].(string), context["proposer_id"].(string)
	ask["subject"] = proposer + "/" + id
	ask["title"] = strings.Replace(ask["title"].(string), id+" of "+proposer, proposer+"/"+id, 1)
	delete(context, "veto")
	rename(context, "proposer_id", "proposerId", "action_hash", "actionHash", "vetoed", "veto")
	if veto, ok := context["veto"].(object); ok {
		rename(veto, "agent_id", "agentId")
	}
	context["tally"] = translateTally(context["tally"])
}

// translateRow translates a row of agora.list, and the fields that agora.get shares with it.
func (f *fixture) translateRow(row object) {
	rename(row, "round_id", "roundId", "proposer_id", "proposerId", "created_at_ms", "createdAt")
	row["roundId"], row["tally"] = fmt.Sprint(row["proposerId"], "/", row["roundId"]), translateTally(row["tally"])
	if deadline, ok := row["deadline_ms"].(json.Number); ok {
		end, err1 := deadline.Int64()
		start, err2 := row["createdAt"].(json.Number).Int64()
		f.must(cmp.Or(err1, err2))
		row["timeoutMs"] = end - start
	}
	if row["status"] == "open" {
		row["status"] = "pending"
	} else {
		row["resolution"] = object{"outcome": translateOutcome(row["status"]), "resolvedAt": row["resolved_at_ms"]}
		row["status"] = "resolved"
	}
	drop(row, "deadline_ms", "resolved_at_ms")
}

// translateRound translates the result of agora.get. The record also has each round's dissents, from agora.dissents.
func (f *fixture) translateRound(round object) {
	end, resolved := round["resolution"].(object)
	round["resolved_at_ms"] = end["resolved_at_ms"]
	rename(round, "id", "round_id", "action_hash", "actionHash", "auto_evaluate", "autoEvaluate", "needed", "votesNeeded")
	f.translateRow(round)
	if veto, vetoed := end["veto"].(object); vetoed {
		rename(veto, "agent_id", "agentId")
		round["resolution"].(object)["veto"] = veto
	} else if resolved {
		round["resolution"].(object)["tally"] = translateTally(end["tally"])
	}

	voters, weights := round["voters"].([]any), object{}
	for i, voter := range voters {
		if weighted, ok := voter.(object); ok {
			voters[i], weights[weighted["id"].(string)] = weighted["id"], weighted["weight"]
		}
	}
	proposal := object{"id": round["roundId"], "proposerId": round["proposerId"]}
	if len(weights) > 0 {
		proposal["weights"] = weights
	}
	for _, name := range []string{"action", "voters", "vetoers", "quorum", "createdAt", "timeoutMs"} {
		if value, ok := round[name]; ok {
			proposal[name] = value
			delete(round, name)
		}
	}

	votes := object{}
	for _, vote := range objectsIn(round["votes"]) {
		rename(vote, "agent_id", "agentId")
		votes[vote["agentId"].(string)] = vote
	}
	for _, veto := range objectsIn(round["vetoes"]) {
		rename(veto, "agent_id", "agentId")
	}
	round["proposal"], round["votes"] = proposal, votes
}
