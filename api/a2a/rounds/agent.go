// Package rounds is the A2A skill deliberation/v1 (Deliberatic §7.1): the rounds of
// Deliberatic and Agora as tasks, and their actions as messages.
//
// No task is stored. Each is computed from the replicated state for the caller who
// asks, so every node gives the same answer, also for rounds opened through another
// door. A task is INPUT_REQUIRED while the round asks that caller something, and
// WORKING while it waits for others. docs/reference/a2a.md has the whole mapping.
package rounds

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/machine"
)

// Config is what a node offers this package.
type Config struct {
	Cluster string // genesis hash
	Backend api.Backend
	Tokens  *hosted.Store
	Changes *Changes
	// Read runs f on one machine's committed state, as a read of this principal.
	// It is linearizable unless stale.
	Read func(ctx context.Context, principal, name string, stale bool, f func(machine.Tx, machine.Ctx) error) error
	// Attested waits until all that the node has applied is attested.
	Attested func(context.Context) error
}

// Agent implements [tasks.Agent].
type Agent struct {
	cfg         Config
	deliberatic *deliberatic.Machine // only reads
	steps       map[string]step      // by kind
	actionIDs   *keyed.LRU[[32]byte, string]
	questions   questions
}

// New makes the agent.
func New(cfg Config) *Agent {
	ids := keyed.NewLRU[[32]byte, string](1 << 16)
	m := deliberatic.New()
	return &Agent{cfg: cfg, deliberatic: m, steps: stepsOf(slices.Concat(m.Kinds(), agora.New().Kinds())), actionIDs: ids,
		questions: questions{byToken: map[string][]question{}}}
}

// Authenticate implements [tasks.Agent] by [hosted.Store.Identify].
func (a *Agent) Authenticate(ctx context.Context, header string) (tasks.Caller, error) {
	who, err := a.cfg.Tokens.Identify(ctx, header)
	return tasks.Caller{ID: who.ID, Operator: who.Operator, KID: who.KID, TokenID: who.TokenID, Key: who.Key, Asks: who.Asks}, err
}

// checkStanding refuses with revoked a caller whose key or hosted token has ended.
// Push notifications read for a caller long after it has authenticated.
func (a *Agent) checkStanding(ctx context.Context, who tasks.Caller) error {
	live := func(t hosted.Info) bool {
		return t.ID == who.TokenID && (t.ExpiresAt.IsZero() || time.Now().Before(t.ExpiresAt))
	}
	if who.TokenID != "" && who.Key == nil && !slices.ContainsFunc(a.cfg.Tokens.List(), live) {
		return machine.Refuse(machine.CodeRevoked, "ask for a new token", "token %s has ended", who.TokenID)
	}
	return a.cfg.Backend.Authenticate(ctx, who.ID, who.KID, func(sign.PublicKey) error { return nil })
}

const agoraName = "agora"

// machineOf names the machine that has a round: Agora's are called PROPOSER/ID.
func machineOf(round string) string {
	if strings.Contains(round, "/") {
		return agoraName
	}
	return deliberatic.Name
}

// maxListed is how many of a caller's latest rounds of each protocol are listed.
const maxListed = 2000

// List implements [tasks.Agent].
func (a *Agent) List(ctx context.Context, who tasks.Caller) (out []*tasks.Task, _ error) {
	for name, roundsOf := range map[string]func(machine.Tx, string, int) ([]string, error){agoraName: agora.LatestRoundsOf, deliberatic.Name: deliberatic.RoundsOf} {
		err := a.cfg.Read(ctx, who.ID, name, false, func(tx machine.Tx, at machine.Ctx) error {
			ids, err := roundsOf(tx, who.ID, maxListed)
			for i := 0; i < len(ids) && err == nil; i++ {
				var r round
				r, err = a.round(tx, at, who.ID, ids[i], nil)
				a.showQuestion(who, &r)
				out = append(out, &tasks.Task{ID: r.ID, ContextID: r.ContextID, Status: tasks.Status{State: r.Status.State, Timestamp: r.Status.Timestamp}})
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	for _, q := range a.questions.of(who.TokenID) {
		if q.task == q.id {
			out = append(out, new(q.asTask().Task))
		}
	}
	return out, nil
}

// Cancel implements [tasks.Agent]. Only an Agora round can be stopped by one
// principal: by a vetoer, whose veto is evaluated at once.
func (a *Agent) Cancel(ctx context.Context, who tasks.Caller, id, reason string) error {
	r, err := a.read(ctx, who, id, false, nil)
	switch {
	case err != nil:
		return err
	case r.Status.State.Terminal():
		return tasks.NotCancelable.Ended(id)
	case ownTask(id):
		return a.cancelQuestion(ctx, who, id)
	case machineOf(id) != agoraName:
		return tasks.NotCancelable.Refuse("not_cancelable", "withdraw your position, reject the winner, or let the windows run out", "nobody can end a Deliberatic round alone")
	case who.Asks:
		return tasks.NotCancelable.Refuse(machine.CodeNotAuthorized, "send a message of type veto, and answer its question", "canceling an Agora round is a veto, and this token asks before it signs")
	case reason == "":
		return tasks.NotCancelable.Refuse("veto_reason_required", "say why in metadata.reason", "canceling an Agora round is a veto, which needs a reason")
	}
	if _, err = a.submit(ctx, who, "", orderOf(agora.KindVeto, id, agora.VetoBody{RoundID: id, Reason: reason})); err == nil {
		_, err = a.submit(ctx, who, "", orderOf(agora.KindEvaluate, id, agora.EvaluateBody{RoundID: id}))
	}
	return classed(tasks.NotCancelable, err)
}

// classed gives a machine's refusal a class. What may pass by itself keeps its own.
func classed(class tasks.Class, err error) error {
	if r, _ := machine.IsRefusal(err); final(err) {
		return &tasks.Error{Class: class, Refusal: r}
	}
	return err
}

// final reports whether an error is a refusal that will not pass by itself.
func final(err error) bool {
	r, ok := machine.IsRefusal(err)
	return ok && !httpapi.Transient(httpapi.A2A.Status(r.Code))
}
