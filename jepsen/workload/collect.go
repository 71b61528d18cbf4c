package workload

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/jepsen/history"
)

// Collect ends a run: it makes one more write and records each node's log up
// to that. Then it waits for the verdicts of the rounds that are frozen there.
// It errs for the logs and verdicts that have not come when ctx ends.
func (cs *Clients) Collect(ctx context.Context) error { return cs.collect(ctx, cs.cfg.Nodes()) }

// CollectCorrect is [Clients.Collect] without the faulty nodes.
func (cs *Clients) CollectCorrect(ctx context.Context) error {
	return cs.collect(ctx, cs.correctNodes())
}

func (cs *Clients) correctNodes() []Node {
	return slices.DeleteFunc(slices.Clone(cs.cfg.Nodes()), func(n Node) bool { return cs.cfg.Faulty != nil && cs.cfg.Faulty(n.Name) })
}

func (cs *Clients) collect(ctx context.Context, nodes []Node) error {
	author, err := cs.patient(cs.author, nodes...)
	if err != nil {
		return err
	}
	_, last, err := client.Do(ctx, author, acp.KindSubmit, observation)
	if err != nil {
		return fmt.Errorf("the last write: %w", err)
	}
	errs := make([]error, len(nodes))
	var reading sync.WaitGroup
	for i, node := range nodes {
		reading.Go(func() {
			if err := cs.readLog(ctx, node, last.ActionID); err != nil {
				errs[i] = fmt.Errorf("the log of %s: %w", node.Name, err)
			} else if err := cs.writeAt(ctx, node); err != nil {
				errs[i] = fmt.Errorf("%s takes no write: %w", node.Name, err)
			}
		})
	}
	reading.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	var undecided []string
	cs.cfg.Recorder.With(func(h *history.History) { _, undecided = history.Frozen(h.Logs[nodes[0].Name]) })
	reader := cs.workers[0].fork(nodes[0])
	reader.workload = "deliberatic"
	return reader.awaitVerdicts(ctx, undecided)
}

// writeAt shows that a node which says it is ready does serve.
func (cs *Clients) writeAt(ctx context.Context, node Node) error {
	author, err := cs.patient(cs.author, node)
	if err == nil {
		_, _, err = client.Do(ctx, author, acp.KindSubmit, observation)
	}
	return err
}

// readLog records each event as an operator sees it who may read it.
func (cs *Clients) readLog(ctx context.Context, node Node, lastAction string) error {
	log, err := cs.readAs(ctx, cs.cfg.Operator, node, lastAction)
	if err != nil {
		return err
	}
	for _, other := range cs.cfg.Others {
		if !slices.ContainsFunc(log, func(e history.Event) bool { return e.Type == api.Withheld }) {
			break
		}
		theirs, err := cs.readAs(ctx, other, node, lastAction)
		if err != nil {
			return err
		}
		for i := range min(len(log), len(theirs)) {
			if log[i].Type == api.Withheld && theirs[i].Index == log[i].Index {
				log[i] = theirs[i]
			}
		}
	}
	cs.cfg.Recorder.With(func(h *history.History) { h.Logs[node.Name] = log })
	return nil
}

func (cs *Clients) readAs(ctx context.Context, who *client.Identity, node Node, lastAction string) (log []history.Event, err error) {
	c, err := cs.patient(who, node)
	if err != nil {
		return nil, err
	}
	for record, err := range c.Events(ctx, 0, false) {
		if err != nil {
			return nil, err
		}
		if log = append(log, eventOf(record)); record.Subject == lastAction {
			return log, nil
		}
	}
	return nil, ctx.Err()
}

func eventOf(r client.Record) history.Event {
	var data struct {
		ActionID                 string `json:"action_id"`
		AgoraActionID            string `json:"actionId"`
		Outcome, Argument, Agent string
		Resolution               struct{ Outcome string }
	}
	_ = json.Unmarshal(r.Data, &data) // events of other shapes have none of these members
	digest := sha256.Sum256(fmt.Appendf(nil, "%d %s %s", r.StampMS, r.Leaf, r.Data))
	e := history.Event{Index: r.Index, Seq: r.Seq, StampMS: int64(r.StampMS), Type: r.Type, Subject: r.Subject, ActionID: cmp.Or(data.ActionID, data.AgoraActionID), Digest: fmt.Sprintf("%x", digest[:8])}
	switch r.Type {
	case "acp.decided":
		e.Outcome = data.Outcome
	case "agora.resolved":
		e.Outcome = data.Resolution.Outcome
	case "deliberatic.opened":
		e.ActionID = r.Subject
	case "deliberatic.positioned":
		e.ActionID = data.Argument
	case "deliberatic.confirmed":
		e.ActionID = confirmationID(r.Subject, data.Agent)
	case deliberatic.DecidedEvent:
		var v deliberatic.Verdict
		_ = json.Unmarshal(r.Data, &v) // what is unreadable equals no verdict that a client was told

		v.Asked = nil // only the event has it
		e.Outcome = verdictStanding(&v).Outcome
	case "coalition.accepted":
		_ = json.Unmarshal(r.Data, &e.Link) // what is unreadable leaves a gap in the chain
	}
	return e
}

// digestOf tells apart values that were decoded from JSON.
func digestOf(v any) string {
	sum := sha256.Sum256(must(json.Marshal(v)))
	return fmt.Sprintf("%x", sum[:8])
}
