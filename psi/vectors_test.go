package psi

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
	"github.com/deliberd/deliberd/machine"
	"golang.org/x/crypto/chacha20poly1305"
)

func TestVectors(t *testing.T) {
	if os.Getenv("DELIBERD_VECTORS") == "" {
		t.Setenv("DELIBERD_VECTORS", "testdata")
	}
	bases := readExchanges(t)
	with := func(run func(*testing.T, *known, json.RawMessage)) func(*testing.T, json.RawMessage) {
		return func(t *testing.T, raw json.RawMessage) {
			base := bases[vectors.As[struct{ Base string }](t, raw).Base]
			if base == nil {
				t.Fatal("no such base exchange")
			}
			run(t, base, raw)
		}
	}
	vectors.Run(t, "psi", map[string]func(*testing.T, json.RawMessage){
		"context": vectorContext, "map": vectorMap, "exchange": vectorExchange, "length": vectorLength, "size": vectorSize,
		"reject": with(vectorReject), "reject_rule": with(vectorRejectRule), "accept": with(vectorAccept), "state": with(vectorState),
		"input": vectorInput, "input_rule": vectorInputRule, "policy": vectorPolicy,
	})
}

func vectorExchange(t *testing.T, raw json.RawMessage) {
	k := readExchange(t, raw)
	requester, responder := k.requester(t), k.responder(t)
	setup, err := responder.Setup()
	k.sent(t, setup, err, RoundSetup, "")
	request, err := requester.Request(setup)
	k.sent(t, request, err, RoundRequest, k.RequestSHA256)
	response, err := responder.Respond(request)
	k.sent(t, response, err, RoundResponse, k.ResponseSHA256)
	overlap, count, err := requester.Finish(response)
	k.finished(t, overlap, count, err)
}

// A party writes the context into every blob, after magic and round.
func vectorContext(t *testing.T, raw json.RawMessage) {
	c := vectors.As[known](t, raw)
	c.TaskID, c.CountTrusted = "task", []string{c.Requester}
	c.B, c.ResponderChannel = one, one
	c.RequesterSeed, c.ResponderSeed = seed(1), seed(2)
	setup, err := c.responder(t).Setup()
	if err != nil {
		t.Fatal(err)
	}
	frame, _ := base64.RawURLEncoding.DecodeString(setup.Blob)
	if got := frame[5:37]; !bytes.Equal(got, c.C) {
		t.Errorf("C is %x, want %x", got, c.C)
	}
}

var one = append([]byte{1}, make([]byte, 31)...) // the scalar 1

func vectorMap(t *testing.T, raw json.RawMessage) {
	c := vectors.As[struct {
		C, Point octets
		Element  string
	}](t, raw)
	if got := hashToGroup([32]byte(c.C), c.Element).Encode(nil); !bytes.Equal(got, c.Point) {
		t.Errorf("%x, want %x", got, c.Point)
	}
}

// sizes runs an exchange of sets of n and m elements and returns its messages.
func sizes(t *testing.T, n, m int) (setup, request, response string) {
	set := func(n int) (out []string) {
		for i := range n {
			out = append(out, fmt.Sprint(i))
		}
		return out
	}
	requester, responder := pair(t, Overlap, set(n), set(m))
	s, r, a, _, count := run(t, requester, responder)
	if count != min(n, m) {
		t.Errorf("%d elements shared, want %d", count, min(n, m))
	}
	return s.Blob, r.Blob, a.Blob
}

func vectorSize(t *testing.T, raw json.RawMessage) {
	type lengths struct {
		Setup         int `json:"setup_chars"`
		RequestBytes  int `json:"request_bytes"`
		Request       int `json:"request_chars"`
		ResponseBytes int `json:"response_bytes"`
		Response      int `json:"response_chars"`
	}
	n := vectors.As[struct {
		Requester int `json:"requester_n"`
		Responder int `json:"responder_n"`
	}](t, raw)
	s, r, a := sizes(t, n.Requester, n.Responder)
	bytes := base64.RawURLEncoding.DecodedLen
	if got, want := (lengths{len(s), bytes(len(r)), len(r), bytes(len(a)), len(a)}), vectors.As[lengths](t, raw); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func vectorLength(t *testing.T, raw json.RawMessage) {
	c := vectors.As[struct {
		Each     int `json:"elements_each_side"`
		Request  int `json:"request_chars"`
		Response int `json:"response_chars_from_layout"`
		Limit    int `json:"limit_chars"`
	}](t, raw)
	_, r, a := sizes(t, c.Each, c.Each)
	if len(r) != c.Request || len(a) != c.Response || maxBlobChars != c.Limit {
		t.Errorf("%d, %d and a limit of %d, want %+v", len(r), len(a), maxBlobChars, c)
	}
}

// A refused message leaves the state as it was, so the right one is taken next.
func vectorReject(t *testing.T, k *known, raw json.RawMessage) {
	c := vectors.As[struct {
		Receiver, Reason string
		Message          Message
	}](t, raw)
	take, goOn := awaiting(t, k, c.Receiver, c.Message.Round)
	wantCode(t, take(c.Message), c.Reason)
	goOn()
}

func vectorRejectRule(t *testing.T, k *known, raw json.RawMessage) {
	c := vectors.As[struct {
		Receiver, Round, Reason, SHA256 string
		Chars                           int
	}](t, raw)
	aead, err := chacha20poly1305.New(k.K1)
	if err != nil {
		t.Fatal(err)
	}
	frame := append(append([]byte("CKP1\x01"), k.C...), k.Pq...)
	zeros := make([]byte, base64.RawURLEncoding.DecodedLen(c.Chars)-len(frame)-aead.Overhead()-ed25519.SignatureSize)
	frame = aead.Seal(frame, make([]byte, 12), zeros, k.RequestAD)
	frame = append(frame, ed25519.Sign(ed25519.NewKeyFromSeed(k.RequesterSeed), frame)...)
	m := k.message(c.Round)
	m.Blob = base64.RawURLEncoding.EncodeToString(frame)
	if sum := fmt.Sprintf("%x", sha256.Sum256([]byte(m.Blob))); len(m.Blob) != c.Chars || sum != c.SHA256 {
		t.Fatalf("the blob is not the one meant: %d characters, SHA-256 %s", len(m.Blob), sum)
	}
	take, goOn := awaiting(t, k, c.Receiver, c.Round)
	wantCode(t, take(m), c.Reason)
	goOn()
}

func vectorAccept(t *testing.T, k *known, raw json.RawMessage) {
	c := vectors.As[struct {
		Receiver string
		Message  Message
	}](t, raw)
	take, _ := awaiting(t, k, c.Receiver, c.Message.Round)
	if err := take(c.Message); err != nil {
		t.Error(err)
	}
}

// In each state a message is offered to every method that takes one.
func vectorState(t *testing.T, k *known, raw json.RawMessage) {
	c := vectors.As[struct{ Party, State, Receives, Peer, Expect string }](t, raw)
	var offers []func(Message) error
	if c.Party == "requester" {
		r := k.requester(t)
		request := func(m Message) error { _, err := r.Request(m); return err }
		finish := func(m Message) error { _, _, err := r.Finish(m); return err }
		reach(t, c.State, []string{"awaiting_setup", "awaiting_response", "done"},
			func() error { return request(k.message(RoundSetup)) }, func() error { return finish(k.message(RoundResponse)) })
		offers = append(offers, request, finish)
	} else {
		r := k.responder(t)
		respond := func(m Message) error { _, err := r.Respond(m); return err }
		reach(t, c.State, []string{"before_setup", "awaiting_request", "done"},
			func() error { _, err := r.Setup(); return err }, func() error { return respond(k.message(RoundRequest)) })
		offers = append(offers, respond)
	}
	m := k.message(c.Receives)
	m.Peer = c.Peer
	taken := 0
	for _, offer := range offers {
		if err := offer(m); err == nil {
			taken++
		} else {
			wantCode(t, err, CodeWrongRound)
		}
	}
	if want := map[string]int{"accept": 1, "refuse": 0}[c.Expect]; taken != want {
		t.Errorf("taken %d times, want %d", taken, want)
	}
}

// reach takes the steps that lead from the first state to the wanted one.
func reach(t *testing.T, state string, states []string, steps ...func() error) {
	at := slices.Index(states, state)
	if at < 0 {
		t.Fatalf("no state %q", state)
	}
	for _, step := range steps[:at] {
		if err := step(); err != nil {
			t.Fatal(err)
		}
	}
}

func vectorInput(t *testing.T, raw json.RawMessage) {
	c := vectors.As[struct {
		Elements       string `json:"elements_json"`
		Expect, Reason string
	}](t, raw)
	var elements []string
	if canon.Check([]byte(c.Elements)) == nil {
		elements = vectors.As[[]string](t, []byte(c.Elements))
	} else { // a lone surrogate, which a Go string can only hold as invalid UTF-8
		text := strings.NewReplacer(`["`, "", `"]`, "", `\ud800`, "\xed\xa0\x80", `\udc00`, "\xed\xb0\x80").Replace(c.Elements)
		elements, c.Reason = []string{text}, strings.Replace(c.Reason, "lone_surrogate", CodeElementNotUTF8, 1)
	}
	wantInput(t, elements, c.Expect, c.Reason)
}

func vectorInputRule(t *testing.T, raw json.RawMessage) {
	c := vectors.As[struct{ Construct, Expect, Reason string }](t, raw)
	var prefix string
	var first, last int
	if _, err := fmt.Sscanf(strings.Replace(c.Construct, "..", " to ", 1), "%q + i for i in %d to %d", &prefix, &first, &last); err != nil {
		t.Fatalf("no such construction: %s", c.Construct)
	}
	var elements []string
	for i := first; i <= last; i++ {
		elements = append(elements, fmt.Sprint(prefix, i))
	}
	wantInput(t, elements, c.Expect, c.Reason)
}

func wantInput(t *testing.T, elements []string, expect, reason string) {
	t.Helper()
	_, asRequester := NewRequester(meeting(Overlap), key(1), public(seed(2)), elements, random(1))
	_, asResponder := NewResponder(meeting(Overlap), key(2), public(seed(1)), elements, random(1))
	if expect == "accept" {
		if asRequester != nil || asResponder != nil {
			t.Error(asRequester, asResponder)
		}
		return
	}
	wantCode(t, asRequester, reason)
	wantCode(t, asResponder, reason)
}

func vectorPolicy(t *testing.T, raw json.RawMessage) {
	c := vectors.As[struct {
		names
		Expect string
	}](t, raw)
	x := meeting(c.Reveal)
	x.Requester, x.CountTrusted = c.Requester, c.CountTrusted
	_, err := NewResponder(x, key(2), public(seed(1)), nil, random(1))
	if c.Expect == "accept" && err != nil {
		t.Error(err)
	}
	if c.Expect != "accept" {
		wantCode(t, err, machine.CodeNotAuthorized)
	}
}

// The reference implementation's own vectors are not part of the module.
func TestOfficialVectors(t *testing.T) {
	dir := vectors.Reference(t, "coalition-reference")
	raw, err := os.ReadFile(filepath.Join(dir, "vectors", "psi.json"))
	if err != nil {
		t.Fatal(err)
	}
	type mode struct {
		Messages []Message
		Result   json.RawMessage
	}
	file := vectors.As[struct {
		Left, Right []string
		Context     names
		Seeds       []octets          `json:"signing_seeds_hex"`
		Scalars     map[string]octets `json:"scalars_little_endian_hex"`
		Overlap     mode
		Count       mode
	}](t, raw)
	order := func(n int) []int { return []int{0, 1, 2, 3}[:n] }
	for reveal, want := range map[string]mode{Overlap: file.Overlap, Count: file.Count} {
		k := &known{names: file.Context, RequesterSet: file.Left, ResponderSet: file.Right, RequesterSeed: file.Seeds[0], ResponderSeed: file.Seeds[1],
			A: file.Scalars["requester_psi"], RequesterChannel: file.Scalars["requester_channel"], RequesterOrder: order(len(file.Left)),
			B: file.Scalars["responder_psi"], ResponderChannel: file.Scalars["responder_channel"], ResponderOrder: order(len(file.Right)), ResponseOrder: order(len(file.Left))}
		slices.Reverse(k.ResponseOrder) // of the count, as these vectors have it
		k.Reveal = reveal
		setup, request, response, overlap, count := run(t, k.requester(t), k.responder(t))
		if got := []Message{setup, request, response}; !reflect.DeepEqual(got, want.Messages) {
			t.Errorf("%s:\n%+v, want\n%+v", reveal, got, want.Messages)
		}
		result := canon.MustMarshal(count)
		if reveal == Overlap {
			result = canon.MustMarshal(overlap)
		}
		if compact, err := canon.Canonicalize(want.Result); err != nil || string(result) != string(compact) {
			t.Errorf("%s: %s, want %s (%v)", reveal, result, compact, err)
		}
	}
}
