package psi

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

type octets []byte

func (o *octets) UnmarshalText(text []byte) (err error) {
	*o, err = hex.DecodeString(string(text))
	return err
}

// names are the members that most kinds of cases share.
type names struct {
	CoalitionID  string   `json:"coalition_id"`
	MatchID      string   `json:"match_id"`
	TaskID       string   `json:"task_id"`
	Requester    string   `json:"requester"`
	Responder    string   `json:"responder"`
	Reveal       string   `json:"reveal"`
	CountTrusted []string `json:"count_trusted"`
}

func (n names) exchange() Exchange {
	return Exchange{Coalition: n.CoalitionID, Match: n.MatchID, Task: n.TaskID, Requester: n.Requester, Responder: n.Responder, Reveal: n.Reveal, CountTrusted: n.CountTrusted}
}

// known is a whole exchange with all that is random in it.
type known struct {
	names
	ID               string
	C                octets
	A, B             octets
	RequesterChannel octets   `json:"requester_channel_scalar"`
	ResponderChannel octets   `json:"responder_channel_scalar"`
	RequesterSeed    octets   `json:"requester_sign_seed"`
	ResponderSeed    octets   `json:"responder_sign_seed"`
	RequesterSet     []string `json:"requester_elements"`
	ResponderSet     []string `json:"responder_elements"`
	ElementsRule     string   `json:"elements_rule"`
	RequesterOrder   []int    `json:"requester_order"`
	ResponderOrder   []int    `json:"responder_order"`
	ResponseOrder    []int    `json:"response_order"`
	Pq               octets
	K1               octets
	RequestAD        octets `json:"request_ad"`
	Setup            string
	Request          string
	Response         string
	RequestSHA256    string `json:"request_sha256"`
	ResponseSHA256   string `json:"response_sha256"`
	Result           struct {
		Overlap []string
		Count   *int
	}
}

func readExchanges(t *testing.T) map[string]*known {
	out := map[string]*known{}
	for _, raw := range vectors.As[struct{ Cases []json.RawMessage }](t, vectors.Load(t, "psi")).Cases {
		if vectors.As[struct{ Kind string }](t, raw).Kind == "exchange" {
			k := readExchange(t, raw)
			out[k.ID] = k
		}
	}
	return out
}

func readExchange(t *testing.T, raw json.RawMessage) *known {
	k := vectors.As[known](t, raw)
	if k.ElementsRule != "" { // as the rule says in words
		for i := range 1024 {
			mine, theirs := fmt.Sprint("q-", i), fmt.Sprint("r-", i)
			if i%2 == 1 {
				mine, theirs = fmt.Sprint("both-", i), fmt.Sprint("both-", i)
			}
			k.RequesterSet, k.ResponderSet = append(k.RequesterSet, mine), append(k.ResponderSet, theirs)
		}
	}
	k.CountTrusted = []string{k.Requester}
	return &k
}

// draws is what a random source must give for two scalars and some orders.
func draws(blind, channel []byte, orders ...[]int) *bytes.Reader {
	out := append(append(slices.Clone(blind), make([]byte, 32)...), append(slices.Clone(channel), make([]byte, 32)...)...)
	for _, order := range orders {
		now := make([]int, len(order))
		for i := range now {
			now[i] = i
		}
		at := len(out)
		out = append(out, make([]byte, 8*len(order))...)
		for i := len(order) - 1; i > 0; i-- {
			j := slices.Index(now, order[i])
			binary.LittleEndian.PutUint64(out[at+8*i:], uint64(j))
			now[i], now[j] = now[j], now[i]
		}
	}
	return bytes.NewReader(out)
}

func public(seed []byte) ed25519.PublicKey {
	return ed25519.NewKeyFromSeed(seed).Public().(ed25519.PublicKey)
}

func (k *known) requester(t testing.TB) *Requester {
	t.Helper()
	r, err := NewRequester(k.exchange(), ed25519.NewKeyFromSeed(k.RequesterSeed), public(k.ResponderSeed), k.RequesterSet, draws(k.A, k.RequesterChannel, k.RequesterOrder))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func (k *known) responder(t testing.TB) *Responder {
	t.Helper()
	r, err := NewResponder(k.exchange(), ed25519.NewKeyFromSeed(k.ResponderSeed), public(k.RequesterSeed), k.ResponderSet, draws(k.B, k.ResponderChannel, k.ResponderOrder, k.ResponseOrder))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// message is the exchange's own message of a round.
func (k *known) message(round string) Message {
	m := Message{MatchID: k.MatchID, TaskID: k.TaskID, Round: round, Reveal: k.Reveal}
	switch round {
	case RoundSetup:
		m.Peer, m.Blob = k.names.Requester, k.Setup
	case RoundRequest:
		m.Peer, m.Blob = k.names.Responder, k.Request
	case RoundResponse:
		m.Peer, m.Blob = k.names.Requester, k.Response
	}
	return m
}

// sent compares a message with the exchange's own.
func (k *known) sent(t *testing.T, got Message, err error, round, sum string) {
	t.Helper()
	if err != nil {
		t.Fatalf("%s: %v", round, err)
	}
	want := k.message(round)
	if want.Blob == "" {
		if hex := fmt.Sprintf("%x", sha256.Sum256([]byte(got.Blob))); hex != sum {
			t.Fatalf("%s: SHA-256 %s, want %s", round, hex, sum)
		}
		want.Blob = got.Blob
	}
	if got != want {
		t.Fatalf("%s:\n%+v, want\n%+v", round, got, want)
	}
}

func (k *known) finished(t *testing.T, overlap []string, count int, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	want := len(k.Result.Overlap)
	if k.Reveal == Count {
		want = *k.Result.Count
	}
	if count != want || !slices.Equal(overlap, k.Result.Overlap) {
		t.Fatalf("%d %q, want %d %q", count, overlap, want, k.Result.Overlap)
	}
}

// awaiting gives the receiver of a message in the state that awaits it, as a
// function that takes messages, and one that takes the right one at last.
func awaiting(t *testing.T, k *known, receiver, round string) (take func(Message) error, goOn func()) {
	if receiver == "responder" {
		r := k.responder(t)
		if _, err := r.Setup(); err != nil {
			t.Fatal(err)
		}
		return func(m Message) error { _, err := r.Respond(m); return err }, func() {
			response, err := r.Respond(k.message(RoundRequest))
			k.sent(t, response, err, RoundResponse, "")
		}
	}
	r := k.requester(t)
	if round != RoundResponse {
		return func(m Message) error { _, err := r.Request(m); return err }, func() {
			request, err := r.Request(k.message(RoundSetup))
			k.sent(t, request, err, RoundRequest, "")
		}
	}
	if _, err := r.Request(k.message(RoundSetup)); err != nil {
		t.Fatal(err)
	}
	return func(m Message) error { _, _, err := r.Finish(m); return err }, func() {
		overlap, count, err := r.Finish(k.message(RoundResponse))
		k.finished(t, overlap, count, err)
	}
}
