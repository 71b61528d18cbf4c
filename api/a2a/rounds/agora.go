package rounds

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/machine"
)

// outcomes: only an approval completes the task.
var outcomes = map[agora.Outcome]tasks.State{
	agora.Approved: tasks.Completed, agora.Rejected: tasks.Rejected, agora.Vetoed: tasks.Canceled, agora.TimedOut: tasks.Failed,
	agora.Emergency: tasks.Failed, agora.Withdrawn: tasks.Canceled,
}

func agoraRound(tx machine.Tx, reader, id string, wanted func(string) bool) (round, error) {
	v, asks, err := agora.Progress(tx, reader, id)
	if err != nil {
		return round{}, err
	}
	r := round{
		Task:    tasks.Task{ID: id, ContextID: id, Metadata: object{"type": "agora_round", "round": v.Origin, "actionHash": v.ActionHash}},
		summary: fmt.Sprintf("Round %s has %d of the %d votes that it needs.", id, v.Tally.VotesCast, v.VotesNeeded),
		about:   v.Proposal.Action,
		facts:   object{"tally": v.Tally, "votesNeeded": v.VotesNeeded, "decidable": v.Decidable, "veto": v.Veto},
		asks:    asks,
	}
	r.Status.Timestamp = tasks.Time(v.Proposal.CreatedAt)
	if wanted != nil {
		if r.History, err = agoraHistory(v, wanted); err != nil {
			return round{}, err
		}
	}
	end := v.Resolution
	if end == nil {
		return r, nil
	}
	m, err := agoraMessage(id, *end)
	r.Status = tasks.Status{State: outcomes[end.Outcome], Message: &m, Timestamp: tasks.Time(end.ResolvedAt)}
	r.artifacts = func(context.Context) ([]tasks.Artifact, error) {
		return []tasks.Artifact{{ID: "resolution", Name: "resolution", Parts: m.Parts}}, nil
	}
	return r, err
}

// agoraHistory is the proposal, then the votes and vetoes that count, by time.
func agoraHistory(v agora.View, wanted func(string) bool) (history []tasks.Message, _ error) {
	type timed struct {
		at      int64
		content agora.Content
	}
	all := []timed{{0, v.Proposal}}
	for _, voter := range slices.Sorted(maps.Keys(v.Votes)) {
		all = append(all, timed{v.Votes[voter].CastAt, v.Votes[voter]})
	}
	for _, veto := range v.Vetoes {
		all = append(all, timed{veto.CastAt, veto})
	}
	slices.SortStableFunc(all, func(a, b timed) int { return cmp.Compare(a.at, b.at) })
	for _, item := range all {
		m, err := agoraMessage(v.RoundID, item.content)
		if err != nil {
			return nil, err
		}
		if wanted(m.ID) {
			history = append(history, m)
		}
	}
	return history, nil
}

func agoraMessage(round string, c agora.Content) (m tasks.Message, _ error) {
	text, err := agora.EncodeA2A(agora.A2A10, "agora-msg-"+contentID(round, jsonOf(c)), round, c)
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	return m, err
}

// fullName is a round's full name. A name without a proposer is one of the
// sender's own rounds: anybody could open another of that name to catch votes.
func fullName(sender, round string) string {
	if strings.Contains(round, "/") {
		return round
	}
	return sender + "/" + round
}

// agoraOrder reads a message in the shape of Agora's reference. Its times are
// ignored: the cluster has its own.
func agoraOrder(sender string, m *tasks.Message) (o order, err error) {
	named := *m
	named.ContextID = cmp.Or(m.ContextID, m.TaskID)
	id, content, err := agora.DecodeA2A(agora.A2A10, jsonOf(named))
	if err != nil {
		return o, err
	}
	id = fullName(sender, id)
	var author string
	switch c := content.(type) {
	case agora.Proposal:
		author, o = c.ProposerID, proposalOrder(c, m.Metadata["autoEvaluate"])
	case agora.Vote:
		author, o = c.AgentID, orderOf(agora.KindVote, id, agora.VoteBody{RoundID: id, Choice: c.Choice, Reason: c.Reason})
	case agora.Veto:
		author, o = c.AgentID, orderOf(agora.KindVeto, id, agora.VetoBody{RoundID: id, Reason: c.Reason})
	default:
		return o, machine.Refuse(machine.CodeNotAuthorized, `send a data part {"type": "evaluate"}`, "only the cluster resolves a round")
	}
	return o, checkAuthor(sender, author)
}

// proposalOrder leaves it to the machine to refuse what the reference allows and
// a cluster does not, such as a weight of 0.5.
func proposalOrder(p agora.Proposal, autoEvaluate any) order {
	body := membersOf(jsonOf(p))
	delete(body, "proposerId")
	delete(body, "createdAt")
	body["id"] = jsonOf(strings.TrimPrefix(p.ID, p.ProposerID+"/"))
	if autoEvaluate != nil {
		body["autoEvaluate"] = jsonOf(autoEvaluate)
	}
	return order{kind: string(agora.KindPropose), body: body}
}
