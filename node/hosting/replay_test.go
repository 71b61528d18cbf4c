package hosting

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/store"
)

// long is a node whose state, on disk, holds a Coalition with a long log.
type long struct {
	testing.TB
	lab   *lab
	store *store.Store
	who   a2a.Caller
	token string
	agent coalition.Key
	size  uint64
	hash  string
}

func newLong(t testing.TB) *long {
	l := &long{TB: t, lab: newLab(t, 1, nil)}
	node := l.lab.nodes[0]
	made, err := node.Create(t.Context(), json.RawMessage(`{"goal":"Hold the fair","roles":[{"id":"member"}],"rules":[],"deadline":"2099-01-01T00:00:00Z","deciders":["p1"]}`))
	l.must(err)
	l.agent, err = coalition.NewKey(bytes.Repeat([]byte{1}, 32), "agent")
	l.must(err)
	owner, err := coalition.NewKey(bytes.Repeat([]byte{2}, 32), "owner")
	l.must(err)
	text, err := card.ForHost("https://p1.example/a2a", "1.0.0", l.agent)
	l.must(err)
	l.who = a2a.Caller{CoalitionID: made.CoalitionID, Participant: "p1", CardURL: "https://p1.example/card.json"}
	seat, err := node.Redeem(t.Context(), a2a.Redemption{Invitation: made.Invitations[0].Invitation, CardURL: l.who.CardURL, Card: text})
	l.must(err)
	l.token = seat.Token
	join, err := owner.SignJoin(l.who.CoalitionID, "p1", coalition.Join{CardURL: l.who.CardURL, RolesRequested: []string{"member"}, Surfaces: []string{}, Vault: "local"})
	l.must(err)
	answer, err := node.Submit(t.Context(), l.who, l.says(0, join).Text())
	l.must(err)
	if answer.Error != nil {
		t.Fatalf("%s", answer.Error)
	}
	l.store, err = store.Open(t.TempDir())
	l.must(err)
	t.Cleanup(func() { l.must(l.store.Close()) })
	l.must(l.store.Update(func(tx machine.Tx) error {
		for k, v := range l.lab.bench.Tx { // order: each its own key
			if err := tx.Put([]byte(k), v); err != nil {
				return err
			}
		}
		return nil
	}))
	l.must(l.read(func(r host.Reader) error {
		head, err := r.Head(l.who.CoalitionID)
		l.size, l.hash = head.Size, head.Hash
		return err
	}))
	return l
}

func (l *long) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func (l *long) read(f func(host.Reader) error) error {
	return l.store.View(func(tx machine.Tx) error { return f(host.Reader{Tx: tx, Now: now()}) })
}

func (l *long) says(n uint64, body any) coalition.Message {
	m, err := l.agent.Sign(coalition.Envelope{CoalitionID: l.who.CoalitionID, EventID: fmt.Sprintf("01KE%022d", n), Sender: l.who.CardURL, OnBehalfOf: "p1", Scope: coalition.Scope{Audience: coalition.Everybody}}, body)
	l.must(err)
	return m
}

// rain is something to say in so many bytes.
func rain(size int) coalition.Observe {
	return coalition.Observe{Source: "chat", Content: strings.Repeat("rain ", size/5)}
}

// grow writes events behind the log as the machine would, up to a size.
func (l *long) grow(to uint64, said coalition.Observe) {
	id := l.who.CoalitionID
	for l.size < to {
		l.must(l.store.Update(func(tx machine.Tx) error {
			for end := min(to, l.size+2000); l.size < end; {
				l.size++
				said := l.says(l.size, said)
				m := said.Accepted(l.size, "2026-11-03T09:00:00.000Z", l.hash)
				l.hash = m.Hash()
				err := errors.Join(tx.Put(binary.BigEndian.AppendUint64([]byte("log/"+id+"/"), l.size), m.Text()),
					machine.Save(tx, "event/"+id+"/"+m.EventID, map[string]any{"seq": l.size, "entry": l.size, "by": "p1", "digest": said.Digest()}))
				if err != nil {
					return err
				}
			}
			room, err := machine.Load[map[string]any](tx, "room/"+id)
			if err != nil {
				return err
			}
			(*room)["size"], (*room)["head"] = l.size, l.hash
			return machine.Save(tx, "room/"+id, room)
		}))
	}
}

// routes is the HTTP API over this state.
func (l *long) routes() http.Handler {
	cfg := l.lab.nodes[0].cfg
	cfg.Read, cfg.CatchUp = l.read, func(context.Context) error { return nil }
	mux := http.NewServeMux()
	for pattern, handler := range a2a.New(a2a.Config{Host: New(cfg), Log: slog.New(slog.DiscardHandler), Admin: sha256.Sum256([]byte(adminToken)), Patience: longest}).Routes() {
		mux.Handle(pattern, handler)
	}
	return mux
}

// download is a response that goes to a file. It looks at the heap from the handler's
// own goroutine: a collection counts as live whatever another goroutine allocates meanwhile.
type download struct {
	*httptest.ResponseRecorder
	file *os.File
	heap *heap
}

func (d download) Write(text []byte) (int, error) {
	for range bytes.Count(text, []byte("\n")) {
		d.heap.visit()
	}
	return d.file.Write(text)
}

// entries is the log as the host sees it, for VerifyChain.
func (l *long) entries(visit func()) iter.Seq2[coalition.Item, error] {
	return func(yield func(coalition.Item, error) bool) {
		err := l.read(func(r host.Reader) error {
			return r.Log(l.who.CoalitionID, coalition.HostParticipant, 0, func(d host.Delivery) (bool, error) {
				visit()
				return yield(d.Message, nil), nil
			})
		})
		if err != nil {
			yield(nil, err)
		}
	}
}

// heap follows how much more is in use than at the beginning. It looks ten times
// in so many events.
type heap struct {
	every, seen uint64
	began, most uint64
}

func newHeap(events uint64) *heap { return &heap{every: events / 10, began: inUse()} }

func inUse() uint64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

func (h *heap) visit() {
	if h.seen++; h.seen%h.every == 0 {
		h.most = max(h.most, inUse())
	}
}

// grown is by how many KiB the heap was larger at its largest.
func (h *heap) grown() float64 { return float64(max(h.most, h.began)-h.began) / 1024 }

// replay reads and checks the whole log, from the state and over HTTP, and says
// how much memory each took, in KiB.
func (l *long) replay() (state, served float64) {
	h := newHeap(l.size)
	var genesis string
	l.must(l.read(func(r host.Reader) error {
		head, err := r.Head(l.who.CoalitionID)
		genesis = head.Genesis.Hash()
		return err
	}))
	l.must(coalition.Log{CoalitionID: l.who.CoalitionID, Genesis: genesis}.VerifyChain(l.entries(h.visit)))
	if h.seen != l.size {
		l.Fatalf("%d of %d events were read", h.seen, l.size)
	}
	state = h.grown()

	h = newHeap(l.size)
	file, err := os.Create(filepath.Join(l.TempDir(), "log"))
	l.must(err)
	defer file.Close()
	req := httptest.NewRequestWithContext(l.Context(), http.MethodGet, "/v1/log", nil)
	req.Header.Set("Authorization", "Bearer "+l.token)
	res := download{httptest.NewRecorder(), file, h}
	if l.routes().ServeHTTP(res, req); res.Code != http.StatusOK {
		l.Fatalf("got status %d, want 200", res.Code)
	}
	_, err = file.Seek(0, io.SeekStart)
	l.must(err)
	h.seen = 0
	_, err = coalition.CheckExport(file, coalition.Check{Visit: func(coalition.ExportLine, coalition.Stub) error { h.visit(); return nil }})
	l.must(err)
	if h.seen != l.size {
		l.Fatalf("%d of %d events were served", h.seen, l.size)
	}
	return state, h.grown()
}

// accept times how long the machine takes for one more event, without writing it:
// the best of many tries, which a busy machine does not disturb.
func (l *long) accept() time.Duration {
	m := host.New()
	parcel, err := host.Pack(l.says(1<<40, rain(500)).Text())
	l.must(err)
	node := l.lab.nodes[0]
	jwk := l.agent.Public().JWK()
	body := host.Submit{Envelopes: []host.Received{{Coalition: l.who.CoalitionID, Participant: "p1", Envelope: parcel, Agent: &jwk}}}
	action, err := node.cfg.Key.Sign(machinetest.Genesis, "01KE0000000000000000000001", string(host.KindSubmit), node.id, body)
	l.must(err)
	text, err := action.Encode()
	l.must(err)
	verified, err := sign.Verify(text, node.cfg.Key.Public())
	l.must(err)
	call := machine.Call{Verified: verified, Body: body}
	ctx := l.lab.bench.Ctx()
	ctx.Now = now()
	for _, s := range call.Body.(machine.Signer).Signatures(machinetest.Genesis, node.id) {
		ctx.Proofs = append(ctx.Proofs, machine.Proof{Signature: s, Err: s.Verify()})
	}
	best := time.Hour
	l.must(l.store.View(func(tx machine.Tx) error {
		for range 5000 {
			began := time.Now()
			if _, _, err := m.Apply(machine.NewDraft(tx), ctx, call); err != nil {
				return err
			}
			best = min(best, time.Since(began))
		}
		return nil
	}))
	return best
}

func TestALogIsReplayedWithoutHoldingIt(t *testing.T) {
	l := newLong(t)
	l.grow(1500, rain(8000)) // 12 MB
	l.replay()               // fills the store's cache
	state, served := l.replay()
	t.Logf("reading it took %.0f KiB, serving it %.0f KiB", state, served)
	if state > 1000 || served > 7000 {
		t.Errorf("reading it took %.0f KiB, serving it %.0f KiB", state, served)
	}
}

// BenchmarkLongLog replays a Coalition of 100,000 events, and tells what one more
// event costs behind 100 and behind 100,000 others.
func BenchmarkLongLog(b *testing.B) {
	for b.Loop() {
		l := newLong(b)
		l.grow(100, rain(500))
		few := l.accept()
		l.grow(100_000, rain(500))
		many := l.accept()
		state, served := l.replay()
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(float64(few.Microseconds()), "µs/event-100")
		b.ReportMetric(float64(many.Microseconds()), "µs/event-100000")
		b.ReportMetric(state, "KiB-state")
		b.ReportMetric(served, "KiB-served")
	}
}
