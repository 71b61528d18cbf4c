package node

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/hosting"
	"github.com/deliberd/deliberd/raftpath"
)

// AdminTokenFile holds the bearer token of the routes under /admin, readable by
// its user only. It reaches the Coalitions of the node's operator.
const AdminTokenFile = "admin.token"

// EnsureAdminToken is a data folder's token; a folder without one gets the given
// one, or a new one where that is empty.
func EnsureAdminToken(dir, given string) (string, error) {
	path := Config{Dir: dir}.path(AdminTokenFile)
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	if kept := strings.TrimSpace(string(text)); kept != "" {
		return kept, nil
	}
	if given == "" {
		given = rand.Text() + rand.Text()
	}
	return given, disk.Replace(path, []byte(given+"\n"))
}

// hostCoalitions makes the node's part in hosting Coalitions: every voter has one,
// with or without doors.
func (n *Node) hostCoalitions() *hosting.Service {
	card, endpoint := n.hostAddress()
	return hosting.New(hosting.Config{
		Cluster: n.cluster, Node: n.keys.ID(), Key: n.keys.Identity, CardURL: card, Endpoint: endpoint,
		Read: n.readCoalitions, Settled: n.attestation.settled, Voters: n.committee, Act: n.askAttested,
		CatchUp: n.catchUpAttested,
		Ask: func(ctx context.Context, query string, params any) (json.RawMessage, error) {
			text, err := json.Marshal(params)
			if err != nil {
				return nil, err
			}
			return n.Query(ctx, query, n.keys.ID(), text, false)
		},
		Leads: func() bool { return n.path.Status().Leader == n.keys.ID() },
		Log:   n.log, Private: n.cfg.PrivateAgents, Steward: n.cfg.StewardURL, ReportsChanges: true,
		ToolActivity: n.cfg.ToolActivity, Anchors: n.anchors, Room: n.describeRoom,
	})
}

// catchUpAttested returns once this node's final state has what the cluster had when it was called.
func (n *Node) catchUpAttested(ctx context.Context) error {
	return n.withinPatience(ctx, func(ctx context.Context) error {
		if err := n.unknown.wait(ctx); err != nil {
			return err
		}
		return n.attestation.settle(ctx)
	})
}

// hostAddress is where members find the cluster's card and its agent, as this node's
// settings have it; empty without doors and public_url.
func (n *Node) hostAddress() (card, endpoint string) {
	base := strings.TrimSuffix(n.cfg.PublicURL, "/")
	if base == "" {
		base = n.URL()
	}
	if base == "" {
		return "", ""
	}
	return base + "/.well-known/agent-card.json", base + "/a2a"
}

// openCoalitions makes the A2A door's handlers.
func (n *Node) openCoalitions() (*a2a.Door, error) {
	token, err := EnsureAdminToken(n.cfg.Dir, "")
	if err != nil {
		return nil, fmt.Errorf("%s: %w", AdminTokenFile, err)
	}
	if err := n.openHosted(); err != nil {
		return nil, err
	}
	return a2a.New(a2a.Config{Host: n.coalitions.Load(), Log: n.log, Admin: sha256.Sum256([]byte(token)), Stop: n.ctx.Done(),
		Cardless: n.hosted.Redeem, OnCall: n.metrics.Call}), nil
}

// shown is the state of machine coalition as the host's doors read it. A hostile
// build lies here.
var shown = func(_ *Node, own machine.Tx) machine.Tx { return own }

// readCoalitions hands over the final state of machine coalition, at this node's time:
// what has expired by now is expired, whether or not an entry has said so.
func (n *Node) readCoalitions(f func(host.Reader) error) error {
	if err := n.whole(); err != nil {
		return err
	}
	return n.store.ViewFinal(func(tx machine.Tx) error {
		own, ctx, err := n.fsm.View(tx, host.Name)
		if err != nil {
			return err
		}
		age := func() (int64, error) {
			kept, _, err := n.fsm.View(tx, retention.Name)
			if err != nil || ctx.Version < 3 { // earlier versions archive no Coalition
				return 0, err
			}
			st, err := retention.Read(kept)
			return st.AfterMS, err
		}
		operator := func() (string, error) {
			self, _, err := ctx.World.Principal(n.keys.ID())
			return self.Operator, err
		}
		return f(host.Reader{Tx: shown(n, own), Now: max(ctx.Now, n.cfg.now()), Verify: n.verifier.further, RetentionAge: age, Operator: operator})
	})
}

// coalitionsChanged notes that an applied entry has changed a Coalition.
func (n *Node) coalitionsChanged(seq uint64) {
	n.feed.coalitions.Store(seq)
	n.wakeCoalitions()
}

// coalitionGrew notes that an event of a Coalition's log is attested.
func (n *Node) coalitionGrew(id string) {
	if served := n.coalitions.Load(); served != nil {
		served.Changed(id)
	}
	if rooms := n.rooms.Load(); rooms != nil {
		rooms.Changed(id)
	}
}

// wakeCoalitions wakes the readers of Coalition logs while changes to those become final.
func (n *Node) wakeCoalitions() {
	seq, served := n.feed.coalitions.Load(), n.coalitions.Load()
	if seq == 0 || served == nil {
		return
	}
	_ = n.store.ViewFinal(func(tx machine.Tx) error { // the readers report the store's errors
		end, err := lastEntry(tx)
		if end.Seq >= seq {
			n.feed.coalitions.CompareAndSwap(seq, 0)
		}
		return err
	})
	served.Grew()
}

func (n *Node) committee() (c machine.Committee, err error) {
	err = n.store.ViewFinal(func(tx machine.Tx) error {
		own, _, err := n.fsm.View(tx, membership.Name)
		if err != nil {
			return err
		}
		epoch, err := membership.Epoch(own)
		if err != nil {
			return err
		}
		if last := n.lastCommittee.Load(); last != nil && last.Epoch == epoch {
			c = *last
		} else if c, _, err = membership.Committee(own, epoch); err == nil {
			n.lastCommittee.Store(new(c))
		}
		return err
	})
	c.Members = slices.Clone(c.Members)
	return c, err
}

// keepCoalitions does what the host owes its Coalitions and no request waits for.
// Each duty keeps its own pace: a slow Steward holds up no signature.
func (n *Node) keepCoalitions() {
	served := n.coalitions.Load()
	n.wg.Go(func() { served.Deliver(n.ctx) })
	for _, duty := range []struct {
		every time.Duration
		do    func(context.Context) error
	}{{250 * time.Millisecond, served.Speak}, {250 * time.Millisecond, served.Agree}, {250 * time.Millisecond, served.Judge}, {time.Second, served.Duties}} {
		n.wg.Go(func() { n.repeat(duty.every, duty.do) })
	}
}

func (n *Node) repeat(every time.Duration, do func(context.Context) error) {
	again, stop := n.idle.Ticker(every)
	defer stop()
	for {
		select {
		case <-n.ctx.Done():
			return
		case <-again:
		}
		ctx, cancel := context.WithTimeout(n.ctx, 20*time.Second)
		if err := do(ctx); err != nil && n.ctx.Err() == nil {
			n.idle.Wake()
			n.log.Info("the Coalitions' host will try again", "err", err)
		}
		cancel()
	}
}

// ask sends an action of the node's own and returns its result once it is ordered.
func (n *Node) ask(ctx context.Context, kind string, body any) (json.RawMessage, error) {
	answer, err := n.say(ctx, kind, body)
	return answer.Result, err
}

// askAttested is ask for a result that may leave the node.
func (n *Node) askAttested(ctx context.Context, kind string, body any) (json.RawMessage, error) {
	answer, err := n.send(api.WithFinality(ctx, api.Attested), kind, body)
	return answer.Result, err
}

// say sends an action of the node's own and waits until it is ordered.
func (n *Node) say(ctx context.Context, kind string, body any) (api.Answer, error) {
	return n.send(api.WithFinality(ctx, api.Ordered), kind, body)
}

func (n *Node) send(ctx context.Context, kind string, body any) (api.Answer, error) {
	return spare.Retry(n.newID(), func(id string) (api.Answer, error) { return n.sendAs(ctx, id, kind, body) })
}

func (n *Node) sendAs(ctx context.Context, id, kind string, body any) (api.Answer, error) {
	a, err := n.keys.Identity.Sign(n.cluster, id, kind, n.keys.ID(), body)
	if err != nil {
		return api.Answer{}, err
	}
	text, err := a.Encode()
	if err != nil {
		return api.Answer{}, err
	}
	propose := func() (orderedAnswer, error) { return n.propose(ctx, raftpath.Sender{Actor: n.keys.ID()}, text) }
	return n.answer(ctx, n.keys.ID(), propose, propose)
}
