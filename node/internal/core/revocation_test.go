// These tests stage, attest and revoke entries by hand, to see what clients are shown at each moment.

package core

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/events"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/store"
)

// staged is a node without a network, whose entries the test applies, attests and revokes.
type staged struct {
	*solo
	n        *Core
	attested atomic.Uint64
	withhold bool // entries are applied before their commit
}

func newStaged(t *testing.T) *staged {
	s := &staged{solo: founded(t)}
	n := &Core{cfg: s.cfg, genesis: s.Genesis, cluster: s.Genesis.Hash(), repair: datadir.NewRepair(s.cfg.Dir, "", s.cfg.Logger)}
	n.hooks = (&served{Core: n}).bareHooks()
	var err error
	n.verifier = newVerifier()
	n.fsm, err = standard.New(n.verifier.recall, n.verifier.further, n.cfg.Speaks)
	s.Must(err)
	standard.UseParams(n.fsm, s.Genesis)
	n.store, err = store.Open(t.TempDir())
	s.Must(err)
	t.Cleanup(func() { _ = n.store.Close() })
	s.Must(n.store.Update(func(tx machine.Tx) error { return standard.Init(n.fsm, tx, s.Genesis) }))
	n.feed = newFeed(n.store, n.fsm, s.attested.Load, false)
	n.unknown.do = func(context.Context) error { return nil }
	n.prepareRequests()
	n.signers = &signers{store: n.store, fsm: n.fsm}
	s.n = n
	return s
}

// registration is the operator's action that registers an agent.
func (s *staged) registration(name string) []byte {
	id, err := client.NewIdentity(name)
	s.Must(err)
	body, err := registry.NewRegister(s.n.cluster, "op", name, machine.Agent, "", id.Key())
	s.Must(err)
	return s.signed(s.Operator, string(registry.KindRegister), body)
}

func (s *staged) signed(who *client.Identity, kind string, body any) []byte {
	a, err := who.Key().Sign(s.n.cluster, ulid.Make().String(), kind, who.ID, body)
	s.Must(err)
	text, err := a.Encode()
	s.Must(err)
	return text
}

// apply stages one entry with one action.
func (s *staged) apply(action []byte) (answer orderedAnswer) {
	encode, err := encoder(s.n.cluster)
	s.Must(err)
	s.Must(s.n.store.Stage(func(b *store.Batch) error {
		p := fsm.Decode(encode(0, 1, s.n.cfg.now(), [][]byte{action}))
		s.Must(s.n.fsm.FindKeys(b, p))
		s.n.fsm.Verify(p, 0)
		out, err := applier{f: s.n.fsm}.Apply(b, partedEntry{Prepared: p})
		s.Must(err)
		answer, err = decodeOrderedAnswer(out.Answers[0])
		s.Must(err)
		if s.withhold {
			b.Withhold()
		}
		return b.Seal(out.Seq, []byte("entry"), nil)
	}))
	s.n.feed.grew()
	return answer
}

func (s *staged) register(names ...string) {
	for _, name := range names {
		s.apply(s.registration(name))
	}
}

func (s *staged) end(seq uint64) (end machine.Checkpoint) {
	s.Must(s.n.store.View(func(tx machine.Tx) (err error) { end, err = entryEnd(tx, seq); return err }))
	return end
}

func (s *staged) size(seq uint64) uint64 { return s.end(seq).Size }

func (s *staged) attest(seq uint64) {
	s.attested.Store(s.size(seq))
	s.n.store.Finalize(seq)
	s.n.onFinal()
}

func (s *staged) revoke(after uint64) {
	s.Must(s.n.store.Revoke(after))
	s.n.onRevoked()
}

// drop is revoke before the node has been told: a Path first logs a warning, and the
// node refreshes its peers.
func (s *staged) drop(after uint64) { s.Must(s.n.store.Revoke(after)) }

// expired is a context in which a call does what it can without waiting.
func (s *staged) expired() context.Context {
	ctx, cancel := context.WithDeadline(s.Ctx, time.Time{})
	s.Cleanup(cancel)
	return ctx
}

func describe(r api.Record) string {
	if r.Type == api.Revoked {
		return fmt.Sprintf("revoked %s", r.Data)
	}
	return r.Subject + " " + string(r.Finality)
}

// expect reads all that a stream has, and returns the last record.
func (s *staged) expect(stream api.Stream, want ...string) (last api.Record) {
	s.Helper()
	var got []string
	for {
		r, err := stream.Next(s.expired())
		if err != nil {
			break
		}
		got, last = append(got, describe(r)), r
	}
	if !slices.Equal(got, want) {
		s.Fatalf("the stream has %q, want %q", got, want)
	}
	return last
}

func (s *staged) subscribe(since uint64, wanted api.Finality) api.Stream {
	stream, err := s.n.Subscribe(s.Ctx, "op", since, wanted)
	s.Must(err)
	return stream
}

func revokedFrom(leaf uint64) string { return fmt.Sprintf(`revoked {"from":%d}`, leaf) }

func TestOnlyAnOrderedStreamSeesWhatAResetRevokes(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	s.register("abe")
	s.attest(1)
	since := s.size(1) - 1
	plain, ordered := s.subscribe(since, ""), s.subscribe(since, api.Ordered)
	s.register("ada", "ben", "cyd")
	late := s.subscribe(s.size(4)-1, api.Ordered)
	s.expect(plain)
	s.expect(ordered, "ada ordered", "ben ordered", "cyd ordered")

	s.revoke(2)
	s.register("dan", "eve", "fay") // longer than before: the size alone does not tell
	s.attest(3)
	s.expect(plain, "ada attested", "dan attested")
	s.expect(ordered, revokedFrom(s.size(2)), "dan attested", "eve ordered", "fay ordered")
	s.expect(late, revokedFrom(s.size(1)), "ada attested", "dan attested", "eve ordered", "fay ordered")

	s.revoke(5) // nothing
	s.expect(ordered)
	s.revoke(3)
	s.expect(ordered, revokedFrom(s.size(3)))
	s.expect(plain)
}

func TestTheLosingSideOfAForkIsNotCalledAttested(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	s.register("abe", "ada")
	s.attest(1)
	s.attested.Store(100) // of another history
	s.expect(s.subscribe(s.size(1)-1, ""))
	s.expect(s.subscribe(s.size(1)-1, api.Ordered), "ada ordered")
}

func TestAResumedStreamLearnsOfARevocationThatItMissed(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	s.register("abe", "ada")
	s.attest(1)
	cursor := s.expect(s.subscribe(s.size(1)-1, api.Ordered), "ada ordered").Cursor
	resume := func() api.Stream {
		stream, err := s.n.Resume(s.Ctx, "op", cursor)
		s.Must(err)
		return stream
	}
	s.register("ben")
	s.expect(resume(), "ben ordered")
	s.revoke(1)
	s.register("cyd", "dan")
	s.attest(2)
	s.expect(resume(), revokedFrom(s.size(1)), "cyd attested", "dan ordered")
}

func FuzzCursor(f *testing.F) {
	for _, seed := range []string{"", "1.2", "7.3." + strings.Repeat("ab", 16), "3.7." + strings.Repeat("ab", 16), "7.3.ab", "-1.0.00"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := parseCursor(text)
		if err != nil {
			nodetest.RefusedWith(t, err, machine.CodeMalformed)
		} else if again, err := parseCursor(c.String()); err != nil || again != c || c.safe > c.leaf {
			t.Errorf("%q is read as %v, and that as %v: %v", text, c, again, err)
		}
	})
}

func TestTheGoClientReportsARevocationAcrossAReconnect(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	s.register("abe", "ada")
	s.attest(1)
	handler := events.New(events.Config{Backend: &served{Core: s.n}, Log: nodetest.Quiet(), Tokens: token.Verifier{Cluster: s.n.cluster, Now: time.Now, Authenticate: s.n.Authenticate}})
	var connections atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if connections.Add(1) == 2 {
			s.revoke(1)
			s.register("ben")
		}
		handler.ServeHTTP(w, r)
	}))
	defer server.Close()
	c, err := client.New([]string{server.URL}, client.As(s.Operator))
	s.Must(err)
	var got []string
	for r, err := range c.OrderedEvents(s.Ctx, &api.Record{Index: s.size(1) - 1}, false) {
		s.Must(err)
		if got = append(got, describe(r)); len(got) == 3 {
			break
		}
		if len(got) == 1 {
			server.CloseClientConnections()
		}
	}
	if want := []string{"ada ordered", revokedFrom(s.size(1)), "ben ordered"}; !slices.Equal(got, want) {
		t.Errorf("the client got %q, want %q", got, want)
	}
}

func TestAWriteWhoseEntryIsRevokedIsAnsweredFromTheAttestedOne(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		between string // registered by the reset's history before the action
		waiting bool   // the reset comes once the write waits
		code    string
	}{
		"accepted again":           {between: "ben"},
		"revoked while it waits":   {between: "ben", waiting: true},
		"refused in a new history": {between: "ada", waiting: true, code: machine.CodeAlreadyExists},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStaged(t)
			action := s.registration("ada")
			reset := func() {
				s.revoke(0)
				s.register(c.between)
				s.attest(1)
			}
			ctx := &onWait{Context: s.Ctx}
			answer, err := s.n.attestation.attestedAnswer(ctx, func() (orderedAnswer, error) {
				first := s.apply(action)
				if c.waiting {
					ctx.do = reset
				} else {
					reset()
				}
				return first, nil
			}, func() (orderedAnswer, error) {
				s.apply(action) // by another node
				defer s.attest(3)
				return s.apply(action), nil
			})
			if c.code != "" {
				nodetest.RefusedWith(t, err, c.code)
			} else if err != nil || answer.Seq != 2 || answer.Finality != api.Attested || answer.Repeated {
				t.Errorf("got %+v, %v; want a first answer from entry 2, attested", answer, err)
			}
		})
	}
}

func TestAnAnswerIsNotAttestedBetweenItsRevocationAndTheNewsOfIt(t *testing.T) {
	t.Parallel()
	for name, replaced := range map[string]bool{"its entry is missing": false, "another entry has its number": true} {
		for _, repeated := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, repeated=%v", name, repeated), func(t *testing.T) {
				t.Parallel()
				s := newStaged(t)
				s.register("abe")
				s.attest(1)
				action := s.registration("ada")
				var stays orderedAnswer
				answer, err := s.n.attestation.attestedAnswer(s.Ctx, func() (revoked orderedAnswer, err error) {
					revoked = s.apply(action)
					if repeated {
						_, u, _ := WellFormed(action)
						var v verdict
						v, err = s.n.admission.admit(s.Ctx, u)
						revoked = v.before
					}
					s.drop(1)
					if replaced {
						s.register("ben")
						s.attest(2)
					}
					return revoked, err
				}, func() (orderedAnswer, error) {
					s.register("cyd")
					stays = s.apply(action)
					s.attest(stays.Seq)
					return stays, nil
				})
				if err != nil || answer.Finality != api.Attested || answer.Seq != stays.Seq {
					t.Errorf("got %+v, %v; want an attested answer from a new entry", answer, err)
				}
			})
		}
	}
}

func TestAProofWaitsForTheEntryThatHasTheAnswerNow(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	action := s.registration("ada")
	id := s.apply(action).ActionID
	ctx, cancel := context.WithCancel(s.Ctx)
	waits := &onWait{Context: ctx}
	waits.do = func() {
		s.drop(0)
		s.register("ben")
		s.attest(1) // as many leaves as the revoked entry had
		s.apply(action)
		waits.do = cancel
	}
	if err := s.n.attestation.awaitAnswer(waits, "op", id, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v while the answer's entry is not attested", err)
	}
	s.attest(2)
	s.Must(s.n.attestation.awaitAnswer(s.Ctx, "op", id, nil))
}

func TestNoRevocableEventIsFoundForAProof(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	s.register("abe")
	record := s.expect(s.subscribe(0, api.Ordered), "abe ordered")
	ctx := &onWait{s.Ctx, func() {
		s.attest(1)
		s.register("ada")
	}}
	_, err := s.findEvent(ctx, "op", api.Wanted{Type: record.Type, Subject: "ada"})
	nodetest.RefusedWith(t, err, machine.CodeNotFound)
	if leaf, err := s.findEvent(&onWait{s.Ctx, func() { s.attest(2) }}, "op", api.Wanted{Type: record.Type, Subject: "ada"}); err != nil || *leaf < s.size(1) {
		t.Errorf("once it is attested: %v", err)
	}
}

func TestAReadOfSeveralStepsDoesNotContinueInAnotherHistory(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	s.register("ada")
	first := s.end(1)
	next := func() error {
		return s.n.reads.readAfter(api.WithFinality(s.Ctx, api.Ordered), "op", first, func(machine.Tx) error { return nil })
	}
	s.register("ben")
	s.Must(next())
	s.drop(0)
	s.register("cyd", "dan")
	if err := next(); !errors.Is(err, errRevoked) {
		t.Errorf("after a revocation: %v", err)
	}
}

func FuzzOrderedAnswer(f *testing.F) {
	seed, _ := orderedAnswer{fsm.Answer{Seq: 2, Result: []byte("{}")}, machine.Checkpoint{Seq: 3, Size: 7, Root: [32]byte{9}}}.encode(nil)
	f.Add(seed)
	f.Add(seed[:endSize-1])
	f.Fuzz(func(t *testing.T, b []byte) {
		a, err := decodeOrderedAnswer(b)
		if err != nil {
			return
		}
		if again, err := a.encode(nil); err != nil || !bytes.HasSuffix(again, b[len(b)-endSize:]) {
			t.Errorf("%q is written as %q: %v", b, again, err)
		}
	})
}

// onWait runs do when a call is about to block on it.
type onWait struct {
	context.Context
	do func()
}

func (c *onWait) Done() <-chan struct{} {
	if do := c.do; do != nil {
		c.do = nil
		do()
	}
	return c.Context.Done()
}

func TestWhatIsNotAttestedInTimeIsAnErrorThatClientsRetry(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	accepted, refused := s.registration("ada"), s.registration("ada")
	s.apply(accepted)
	s.apply(refused)
	for _, action := range [][]byte{accepted, refused} {
		_, err := s.n.Submit(s.expired(), action)
		nodetest.RefusedWith(t, err, api.CodeTimeout)
	}
	nodetest.RefusedWith(t, s.n.attestation.settle(s.expired()), api.CodeTimeout)
	if answer, err := s.n.Submit(api.WithFinality(s.expired(), api.Ordered), accepted); err != nil || answer.Finality != api.Ordered {
		t.Errorf("with ordered: %+v, %v", answer, err)
	}
	s.attest(2)
	if answer, err := s.n.Submit(s.Ctx, accepted); err != nil || answer.Finality != api.Attested || answer.Proof != nil || !answer.Repeated {
		t.Errorf("sent again: %+v, %v; want it attested, repeated and without a proof", answer, err)
	}
	_, err := s.n.Submit(s.Ctx, refused)
	nodetest.RefusedWith(t, err, machine.CodeAlreadyExists)
}

func TestAReadShowsRevocableStateOnlyOnRequest(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	s.register("ada")
	read := func(ctx context.Context) error {
		_, err := s.n.Query(ctx, string(registry.QueryGet), "op", json.RawMessage(`{"id":"ada"}`), true)
		return err
	}
	nodetest.RefusedWith(t, read(s.Ctx), machine.CodeNotFound)
	s.Must(read(api.WithFinality(s.Ctx, api.Ordered)))

	s.n.store.Finalize(1) // as in a store that an earlier release wrote
	limited, cancel := context.WithTimeout(s.Ctx, 20*time.Millisecond)
	defer cancel()
	if read(limited) == nil {
		t.Error("a read shows state that no quorum has signed")
	}
	s.attest(1)
	s.Must(read(s.Ctx))
}

func TestUnattestedStateRefusesNoActionForGood(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	ada, err := client.NewIdentity("ada")
	s.Must(err)
	body, err := registry.NewRegister(s.n.cluster, "op", "ada", machine.Agent, "", ada.Key())
	s.Must(err)
	s.apply(s.signed(s.Operator, string(registry.KindRegister), body))
	s.attest(1)
	s.apply(s.signed(s.Operator, string(registry.KindRevoke), registry.Revoke{ID: "ada", Reason: "left"}))
	_, u, err := WellFormed(s.signed(ada, "acp.submit", nodetest.Proposal("observation")))
	s.Must(err)

	_, err = s.n.admission.admit(api.WithFinality(s.Ctx, api.Ordered), u)
	nodetest.RefusedWith(t, err, machine.CodeRevoked)
	_, err = s.n.admission.admit(s.expired(), u)
	nodetest.RefusedWith(t, err, api.CodeTimeout)
	_, err = s.n.admission.admit(&onWait{s.Ctx, func() {
		s.drop(1)
		s.register("ben")
		s.attest(2)
	}}, u)
	s.Must(err)
}

func TestUnattestedEventsReachNoWebhook(t *testing.T) {
	t.Parallel()
	s := newStaged(t)
	s.register("abe", "ada", "ben")
	s.attest(1)
	s.n.store.Finalize(2) // as in a store that an earlier release wrote
	var last uint64
	s.Must(s.n.ReadLog(0, func(_ machine.Tx, _ fsm.Record, l api.Record) (bool, error) { last = l.Index; return true, nil }))
	if want := s.size(1) - 1; last != want {
		t.Errorf("webhooks get leaves up to %d, want %d", last, want)
	}
}

func (s *staged) findEvent(ctx context.Context, principal string, want api.Wanted) (*uint64, error) {
	return s.n.events.find(ctx, principal, s.n.hooks.MayRead(ctx, principal), want)
}
