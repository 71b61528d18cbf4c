package workload

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/jepsen/history"
)

// Collect ends a run: it makes one more write and records each node's log up
// to that. It errs for the nodes that have not served it when ctx ends.
func (cs *Clients) Collect(ctx context.Context) error {
	nodes := cs.cfg.Nodes()
	author, err := cs.patient(cs.author, nodes...)
	if err != nil {
		return err
	}
	_, last, err := client.Do(ctx, author, acp.KindSubmit, acp.SubmitBody{Type: acp.Observation, Domain: domain, Payload: payload})
	if err != nil {
		return fmt.Errorf("the last write: %w", err)
	}
	errs := make([]error, len(nodes))
	var reading sync.WaitGroup
	for i, node := range nodes {
		reading.Go(func() {
			if err := cs.readLog(ctx, node, last.ActionID); err != nil {
				errs[i] = fmt.Errorf("the log of %s: %w", node.Name, err)
			}
		})
	}
	reading.Wait()
	return errors.Join(errs...)
}

func (cs *Clients) readLog(ctx context.Context, node Node, lastAction string) error {
	c, err := cs.patient(cs.cfg.Operator, node)
	if err != nil {
		return err
	}
	var log []history.Event
	for record, err := range c.Events(ctx, 0, false) {
		if err != nil {
			return err
		}
		if log = append(log, eventOf(record)); record.Subject == lastAction {
			cs.cfg.Recorder.With(func(h *history.History) { h.Logs[node.Name] = log })
			return nil
		}
	}
	return ctx.Err()
}

func eventOf(r client.Record) history.Event {
	var data struct {
		ActionID      string `json:"action_id"`
		AgoraActionID string `json:"actionId"`
		Outcome       string
		Resolution    struct{ Outcome string }
	}
	_ = json.Unmarshal(r.Data, &data) // events of other shapes have none of these members
	digest := sha256.Sum256(fmt.Appendf(nil, "%d %s %s", r.StampMS, r.Leaf, r.Data))
	e := history.Event{Index: r.Index, Seq: r.Seq, Type: r.Type, Subject: r.Subject, ActionID: cmp.Or(data.ActionID, data.AgoraActionID), Digest: fmt.Sprintf("%x", digest[:8])}
	switch r.Type {
	case "acp.decided":
		e.Outcome = data.Outcome
	case "agora.resolved":
		e.Outcome = data.Resolution.Outcome
	}
	return e
}
