package rounds

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

type object = map[string]any

// jsonOf writes a value of the program's own.
func jsonOf(v any) json.RawMessage { return tasks.Data(v).Data }

// round is a task that lacks its artifacts and, as a rule, its status message.
type round struct {
	tasks.Task
	about     any    // what it decides, for a person
	summary   string // the status in a sentence
	facts     object // and as data
	asks      []machine.Ask
	artifacts func(context.Context) ([]tasks.Artifact, error) // once it has ended
}

func (a *Agent) round(tx machine.Tx, at machine.Ctx, reader, id string, wanted func(string) bool) (r round, err error) {
	if machineOf(id) == agoraName {
		r, err = agoraRound(tx, reader, id, wanted)
	} else {
		r, err = a.deliberaticRound(tx, at, reader, id, wanted)
	}
	switch {
	case r.Status.State.Terminal():
	case len(r.asks) > 0:
		r.Status.State = tasks.InputRequired
	default:
		r.Status.State = tasks.Working
	}
	return r, err
}

// statusMessage says where a round stands and what its reader is asked. Its id is a
// hash of that: the same at every node, and new with each change.
func (a *Agent) statusMessage(r round) *tasks.Message {
	text, asks := r.summary, []machine.Ask{}
	for _, ask := range r.asks {
		ask.Schema = a.steps[ask.Kind].Schema
		asks = append(asks, ask)
		_, verb, _ := strings.Cut(ask.Kind, ".")
		text += fmt.Sprintf(" You are asked: %s (a data part of type %q).", ask.Ask, verb)
	}
	r.facts["asks"] = asks
	data := tasks.Data(r.facts)
	return &tasks.Message{ID: contentID(r.ID, data.Data), TaskID: r.ID, ContextID: r.ContextID, Role: tasks.RoleAgent, Parts: []tasks.Part{tasks.Text(text), data}}
}

func contentID(round string, content []byte) string {
	return fmt.Sprintf("%.16x", sha256.Sum256(append([]byte(round), content...)))
}

const (
	roundType = "deliberation_round"
	// contextMember of a round's task metadata keeps the contextId that its opener chose.
	contextMember = "a2a_context_id"
)

// chosenContext is the contextId in a round's task metadata, or "".
func chosenContext(metadata json.RawMessage) string {
	return membersOf(metadata).text(contextMember)
}

func (a *Agent) deliberaticRound(tx machine.Tx, at machine.Ctx, reader, id string, wanted func(string) bool) (round, error) {
	v, asks, err := a.deliberatic.Progress(tx, at, reader, id, wanted)
	if err != nil {
		return round{}, err
	}
	r := round{
		Task:    tasks.Task{ID: id, ContextID: cmp.Or(chosenContext(v.Round.Task), id), Metadata: object{"type": roundType, "round": v.Round}},
		about:   v.Round.Title,
		summary: fmt.Sprintf("Round %q is in phase %s.", v.Round.Title, v.State.Phase),
		facts: object{"phase": v.State.Phase, "deadline_ms": v.State.Deadline, "waiting": v.Waiting,
			"positions": v.State.Positions, "arguments": v.State.Arguments, "evidence": v.State.Evidence, "cross_references": v.State.CrossRefs},
		asks: asks,
	}
	r.Status.Timestamp = tasks.Time(v.State.Phases[len(v.State.Phases)-1].At)
	slices.SortStableFunc(v.Arguments, func(x, y deliberatic.ArgumentRecord) int { return cmp.Compare(x.At, y.At) })
	for _, arg := range v.Arguments {
		data := struct {
			Type deliberatic.ArgumentKind `json:"type"`
			deliberatic.ArgumentRecord
		}{arg.Kind, arg}
		r.History = append(r.History, tasks.Message{ID: arg.ID, TaskID: id, ContextID: r.ContextID, Role: tasks.RoleUser, Parts: []tasks.Part{tasks.Data(data)}})
	}
	if end := v.Verdict; end != nil {
		r.Status.State, r.summary = tasks.Completed, fmt.Sprintf("The verdict of round %q is %s, the position of %s.", v.Round.Title, end.Answer, end.Author)
		if end.Status != deliberatic.PhaseVerdict {
			r.Status.State, r.summary = tasks.Failed, fmt.Sprintf("Round %q has ended without a verdict: %s.", v.Round.Title, end.Reason)
		}
		r.facts["verdict"] = end
		r.artifacts = func(ctx context.Context) ([]tasks.Artifact, error) { return a.verdictArtifacts(ctx, reader, end) }
	}
	return r, nil
}

// verdictArtifacts are the verdict and the exported evidence chain. The chain is a
// file, since clients re-encode data parts and it verifies byte for byte only.
func (a *Agent) verdictArtifacts(ctx context.Context, reader string, v *deliberatic.Verdict) ([]tasks.Artifact, error) {
	chain, err := a.cfg.Backend.Query(ctx, string(deliberatic.QueryExport), reader, jsonOf(deliberatic.RoundParams{Round: v.Round}), true)
	return []tasks.Artifact{
		{ID: "verdict", Name: "verdict", Parts: []tasks.Part{tasks.Data(v)}},
		{ID: "evidence", Name: "evidence", Parts: []tasks.Part{
			tasks.Data(object{"root": v.EvidenceRoot}),
			{Raw: chain, Filename: v.Round + ".json", MediaType: "application/json"},
		}},
	}, err
}
