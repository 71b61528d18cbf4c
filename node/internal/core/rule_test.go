// Voters and the leader must agree on what has to be ordered.

package core

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/store"
)

// ruled is a staged node at a state-machine version, under a clock that the test moves.
type ruled struct {
	*staged
	clock time.Time
}

// sender is a principal and one of its keys.
type sender struct {
	id  string
	key sign.Key
}

func newRuled(t *testing.T, version int) *ruled {
	r := &ruled{staged: newStaged(t), clock: time.Now()}
	r.Ctx = api.WithFinality(r.Ctx, api.Ordered)
	r.n.cfg.Clock = func() time.Time { return r.clock }
	r.n.prepareRequests()
	r.Must(r.n.store.Update(func(tx machine.Tx) error {
		return tx.Put([]byte("mmembership\x00fsm_version"), []byte(strconv.Itoa(version)))
	}))
	return r
}

func (r *ruled) op() sender { return sender{"op", r.Operator.Key()} }

func (r *ruled) newKey() sign.Key {
	id, err := client.NewIdentity("any")
	r.Must(err)
	return id.Key()
}

// dated signs an action whose id is so far ahead of the clock.
func (r *ruled) dated(ahead time.Duration, who sender, kind string, body any) []byte {
	a, err := who.key.Sign(r.n.cluster, nodetest.NewULID(r.clock.Add(ahead)), kind, who.id, body)
	r.Must(err)
	text, err := a.Encode()
	r.Must(err)
	return text
}

func (r *ruled) do(who sender, kind string, body any) {
	r.Helper()
	if refusal := r.apply(r.dated(0, who, kind, body)).Refusal; refusal != nil {
		r.Fatal(refusal)
	}
}

func (r *ruled) principal(id string, kind machine.PrincipalKind, quota *machine.Quota) sender {
	who := sender{id, r.newKey()}
	body, err := registry.NewRegister(r.n.cluster, "op", id, kind, "", who.key)
	r.Must(err)
	r.do(r.op(), "registry.register", body)
	r.do(r.op(), "registry.quota", registry.SetQuota{Principal: id, Quota: quota})
	return who
}

func (r *ruled) delegate(of sender, life time.Duration) sender {
	who := sender{of.id, r.newKey()}
	held, err := registry.NewHeldKey(r.n.cluster, of.id, who.key)
	r.Must(err)
	scope := []string{"acp", "agora", "bounce", "deliberatic"}
	r.do(of, "registry.delegate", registry.Delegate{HeldKey: held, Name: "tool", Scope: scope, LifeMS: life.Milliseconds()})
	return who
}

// try is what an entry with one action would come to, so far ahead of the clock.
func (r *ruled) try(ahead time.Duration, action []byte) (out fsm.Outcome) {
	encode, err := encoder(r.n.cluster)
	r.Must(err)
	entry, dropped := encode(0, 1, machine.Stamp(r.clock.Add(ahead).UnixMilli()), [][]byte{action}), errors.New("dropped")
	_ = r.n.store.Stage(func(b *store.Batch) error {
		out, err = r.n.fsm.Apply(b, fsm.Decode(entry))
		return dropped
	})
	r.Must(err)
	return out
}

// ruling is the code with which rule refuses an action, "answered", or "" if it admits it.
func (r *ruled) ruling(action []byte, leaders error) string {
	answer, _, err := r.n.admission.rule(action, leaders)
	if refusal, refused := machine.IsRefusal(err); refused {
		return refusal.Code
	}
	if r.Must(err); answer != nil {
		return "answered"
	}
	return ""
}

func (r *ruled) wantRuling(want string, action []byte) {
	r.Helper()
	for _, leaders := range []error{nil, fsm.OverQuota("op", 1), machine.Refuse(machine.CodeIDFromFuture, "", "")} {
		if got := r.ruling(action, leaders); got != want {
			r.Fatalf("after the leader's %v, the ruling is %q, want %q", leaders, got, want)
		}
	}
}

func openVote(n int) object {
	return object{"id": fmt.Sprint("v", n), "action": object{}, "voters": []string{"op"},
		"quorum": object{"type": "count", "value": 1}, "timeoutMs": 86_400_000}
}

// Voters replace a leader that does not order what rule admits, and a leader may drop what is unpaid.
func TestWhatRuleAdmitsIsPaidForAndTheLeaderAdmitsItToo(t *testing.T) {
	for _, version := range []int{3, fsm.Version} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			t.Parallel()
			r, random := newRuled(t, version), rand.New(rand.NewPCG(1, uint64(version)))
			keys, err := datadir.LoadKeys(r.cfg.Dir)
			r.Must(err)
			ada := r.principal("ada", machine.Agent, &machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 1})
			gone, stranger := r.principal("gone", machine.Agent, nil), r.newKey()
			r.do(r.op(), "registry.revoke", registry.Revoke{ID: gone.id, Reason: "left"})
			senders := []sender{r.op(), r.delegate(r.op(), 24*time.Hour), ada, r.delegate(ada, 10*time.Minute), gone,
				r.principal("hal", machine.Human, nil), {keys.ID(), keys.Identity}, {stranger.Public().PeerID(), stranger}}
			dates := []time.Duration{0, 0, 0, 0, 105 * time.Second, 115 * time.Second, time.Hour, 5*time.Second - time.Hour}
			seen := map[string]int{}
			judge := func(what string, action []byte) {
				ruling := r.ruling(action, nil)
				if seen[ruling]++; ruling != "" {
					return
				}
				if v, err := r.n.admission.checkNow(mustRead(t, action)); v.answered || err != nil {
					t.Fatalf("%s: a leader says %+v, %v", what, v.before, err)
				}
				for _, ahead := range []time.Duration{-10 * time.Second, 0, 10 * time.Second} {
					out := r.try(ahead, action)
					refusal := out.Answers[0].Refusal
					expired := ahead > 0 && refusal != nil &&
						(refusal.Code == machine.CodeIDTooOld || refusal.Code == machine.CodeRevoked)
					if len(out.Unpaid)+len(out.Deferred) > 0 && !expired {
						t.Fatalf("%s, %v from the clock: unpaid, with %v", what, ahead, refusal)
					}
				}
				r.apply(action)
			}
			for n, kind := range r.n.fsm.Kinds() {
				body := machinetest.Sample(t, kind.Schema)
				for i, who := range senders {
					action := r.dated(dates[random.IntN(len(dates))], who, kind.Name, body)
					judge(fmt.Sprintf("%s by sender %d", kind.Name, i), action)
					judge(fmt.Sprintf("%s by sender %d, again", kind.Name, i), action)
				}
				beyondOpen := r.dated(0, ada, "agora.propose", openVote(n))
				judge("a proposal", beyondOpen)
				judge("a proposal, again", beyondOpen)
				r.clock = r.clock.Add(time.Duration(random.IntN(20_000)) * time.Millisecond)
			}
			for _, ruling := range []string{"", "answered", machine.CodeOverQuota, machine.CodeIDFromFuture,
				machine.CodeRevoked, registry.CodeOutOfScope, machine.CodeNotAuthorized} {
				if seen[ruling] == 0 {
					t.Errorf("no action had the ruling %q: %v", ruling, seen)
				}
			}
		})
	}
}

func mustRead(t *testing.T, action []byte) sign.Unverified {
	u, err := sign.Read(action)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

func TestAnIDFromTheFutureIsRefusedBeforeItIsOrdered(t *testing.T) {
	r := newRuled(t, fsm.Version)
	r.clock = r.clock.Add(time.Hour) // the cluster is idle
	r.wantRuling("", r.dated(0, r.op(), "agora.propose", openVote(1)))
	early := r.dated(10*time.Minute, r.op(), "agora.propose", openVote(2))
	r.wantRuling(machine.CodeIDFromFuture, early)
	if _, err := r.n.admission.admit(r.Ctx, mustRead(t, early)); !errors.Is(err, &machine.Refusal{Code: machine.CodeIDFromFuture}) {
		t.Errorf("a request gets %v", err)
	}

	r.clock = r.clock.Add(10 * time.Minute)
	r.do(r.op(), "agora.propose", openVote(3))
	r.clock = r.clock.Add(-10 * time.Minute) // cluster time is ahead
	r.wantRuling("", early)
}

func TestAVoterDoesNotWaitForWhatHasExpiredInAnIdleCluster(t *testing.T) {
	r := newRuled(t, fsm.Version)
	action := r.dated(0, r.op(), "agora.propose", openVote(1))
	r.clock = r.clock.Add(2 * time.Hour)
	r.wantRuling(machine.CodeIDTooOld, action)
	if v, err := r.n.admission.admit(r.Ctx, mustRead(t, action)); v.answered || err != nil {
		t.Errorf("a request is judged by this node's clock: %+v, %v", v.before, err)
	}
}

func TestOnlyTheStatesAccountsPutAnActionOverItsQuota(t *testing.T) {
	r := newRuled(t, fsm.Version)
	ada := r.principal("ada", machine.Agent, &machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 1})
	next := func() []byte { return r.dated(0, ada, "agora.vote", object{"roundId": "ada/none", "choice": "yes"}) }
	for range 60 {
		action := next()
		r.wantRuling("", action)
		r.apply(action)
	}
	for _, wait := range []time.Duration{0, 69 * time.Second} { // a leader's clock may not have come to 60 s
		r.clock = r.clock.Add(wait)
		r.wantRuling(machine.CodeOverQuota, next())
	}
	r.clock = r.clock.Add(time.Second)
	r.wantRuling("", next())
}

func TestALeaderRefusesASecondaryKeyAsTheVotersDo(t *testing.T) {
	r := newRuled(t, fsm.Version)
	action := r.dated(0, r.delegate(r.op(), time.Hour), "acp.configure", object{})
	r.wantRuling(registry.CodeOutOfScope, action)
	_, _, err := r.n.admission.judge(r.Ctx, action)
	nodetest.RefusedWith(t, err, registry.CodeOutOfScope)
}

func TestAnActionThatHasRunGetsItsAnswerAfterItsKeyHasEnded(t *testing.T) {
	r := newRuled(t, fsm.Version)
	ada := r.principal("ada", machine.Agent, nil)
	ran, other := r.dated(0, ada, "agora.propose", openVote(1)), r.dated(0, ada, "agora.propose", openVote(2))
	r.apply(ran)
	r.do(r.op(), "registry.revoke", registry.Revoke{ID: ada.id, Reason: "left"})
	r.wantRuling("answered", ran)
	r.wantRuling(machine.CodeRevoked, other)
}

func TestTheApplierTellsAVersionThatTheBuildLacks(t *testing.T) {
	r := newRuled(t, fsm.Version+1)
	a := applier{f: r.n.fsm}
	if version, err := a.Version(machinetest.Mem{}); version != 0 || err != nil {
		t.Errorf("without a genesis: %d, %v", version, err)
	}
	r.Must(r.n.store.View(func(tx machine.Tx) error {
		version, err := a.Version(tx)
		if version != fsm.Version+1 {
			t.Errorf("the version is %d", version)
		}
		return err
	}))
}
