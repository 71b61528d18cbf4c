package psi

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/deliberd/deliberd/machine"
)

func seed(n byte) []byte            { return bytes.Repeat([]byte{n}, ed25519.SeedSize) }
func key(n byte) ed25519.PrivateKey { return ed25519.NewKeyFromSeed(seed(n)) }
func random(n byte) io.Reader       { return rand.NewChaCha8([32]byte(seed(n))) }

// meeting is an exchange between ada (key 1) and bob (key 2).
func meeting(reveal string) Exchange {
	return Exchange{Coalition: "c", Match: "m", Task: "t", Requester: "ada", Responder: "bob", Reveal: reveal, CountTrusted: []string{"ada"}}
}

func pair(t testing.TB, reveal string, ada, bob []string) (*Requester, *Responder) {
	t.Helper()
	requester, err := NewRequester(meeting(reveal), key(1), public(seed(2)), ada, random(1))
	if err != nil {
		t.Fatal(err)
	}
	responder, err := NewResponder(meeting(reveal), key(2), public(seed(1)), bob, random(2))
	if err != nil {
		t.Fatal(err)
	}
	return requester, responder
}

// run takes two parties through their exchange.
func run(t testing.TB, requester *Requester, responder *Responder) (setup, request, response Message, overlap []string, count int) {
	t.Helper()
	var errs [4]error
	setup, errs[0] = responder.Setup()
	request, errs[1] = requester.Request(setup)
	response, errs[2] = responder.Respond(request)
	overlap, count, errs[3] = requester.Finish(response)
	if err := errors.Join(errs[:]...); err != nil {
		t.Fatal(err)
	}
	return setup, request, response, overlap, count
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	if r, ok := machine.IsRefusal(err); !ok || r.Code != code || r.Fix == "" {
		t.Errorf("%v, want a refusal with the code %s that says what to do", err, code)
	}
}

func TestAMessageAboutAnotherTaskIsRefused(t *testing.T) {
	requester, responder := pair(t, Overlap, nil, nil)
	setup, err := responder.Setup()
	if err != nil {
		t.Fatal(err)
	}
	other := setup
	other.TaskID = "another"
	_, err = requester.Request(other)
	wantCode(t, err, CodeWrongTask)
	if _, err := requester.Request(setup); err != nil {
		t.Error(err)
	}
}

func TestTheSetupIsMadeOnce(t *testing.T) {
	_, responder := pair(t, Overlap, nil, nil)
	if _, err := responder.Setup(); err != nil {
		t.Fatal(err)
	}
	_, err := responder.Setup()
	wantCode(t, err, CodeWrongRound)
}

func TestARequestIsAnsweredOnce(t *testing.T) {
	requester, responder := pair(t, Overlap, []string{"a"}, []string{"a"})
	_, request, _, _, _ := run(t, requester, responder)
	_, err := responder.Respond(request)
	wantCode(t, err, CodeWrongRound)
}

func TestOnlyTheTrustedLearnTheCountAlone(t *testing.T) {
	x := meeting(Count)
	x.CountTrusted = []string{"bob", "eve"}
	_, err := NewResponder(x, key(2), public(seed(1)), nil, random(1))
	wantCode(t, err, machine.CodeNotAuthorized)
}

func TestACountSaysNothingOfTheElements(t *testing.T) {
	requester, responder := pair(t, Count, []string{"a", "b", "c"}, []string{"c", "b"})
	if _, _, _, overlap, count := run(t, requester, responder); overlap != nil || count != 2 {
		t.Errorf("%q %d", overlap, count)
	}
}

func TestAnEmptyOverlapIsAnEmptyList(t *testing.T) {
	requester, responder := pair(t, Overlap, []string{"a"}, []string{"A"})
	if _, _, _, overlap, count := run(t, requester, responder); overlap == nil || len(overlap) != 0 || count != 0 {
		t.Errorf("%#v %d", overlap, count)
	}
}

func TestWhatCannotBeAnExchangeIsRefused(t *testing.T) {
	long := strings.Repeat("é", 129)
	for name, change := range map[string]func(*Exchange){
		"no coalition": func(x *Exchange) { x.Coalition = "" }, "no match": func(x *Exchange) { x.Match = "" }, "no task": func(x *Exchange) { x.Task = "" },
		"a long match": func(x *Exchange) { x.Match = long }, "not UTF-8": func(x *Exchange) { x.Match = "\xff" },
		"oneself": func(x *Exchange) { x.Responder = x.Requester }, "everything": func(x *Exchange) { x.Reveal = "everything" },
	} {
		t.Run(name, func(t *testing.T) {
			x := meeting(Overlap)
			change(&x)
			_, err := NewRequester(x, key(1), public(seed(2)), nil, random(1))
			wantCode(t, err, machine.CodeMalformed)
			_, err = NewResponder(x, key(2), public(seed(1)), nil, random(1))
			wantCode(t, err, machine.CodeMalformed)
		})
	}
	x := meeting(Overlap)
	x.Match = long[2:]
	if _, err := NewRequester(x, key(1), public(seed(2)), nil, random(1)); err != nil {
		t.Errorf("128 characters: %v", err)
	}
}

func TestUnusableKeysAreRefused(t *testing.T) {
	for name, keys := range map[string]struct {
		own  ed25519.PrivateKey
		peer ed25519.PublicKey
	}{
		"no key of one's own": {nil, public(seed(2))}, "no key of the peer's": {key(1), nil},
		"a peer's key of small order, under which anybody signs": {key(1), append([]byte{1}, make([]byte, 31)...)},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := NewRequester(meeting(Overlap), keys.own, keys.peer, nil, random(1))
			wantCode(t, err, CodeBadKey)
		})
	}
}

func TestWithoutRandomnessNothingBegins(t *testing.T) {
	broken := errors.New("no entropy")
	for _, n := range []int{0, 63, 64, 130, 143} { // two scalars and two draws take 144 bytes
		source := io.MultiReader(io.LimitReader(random(1), int64(n)), iotest.ErrReader(broken))
		if _, err := NewRequester(meeting(Overlap), key(1), public(seed(2)), []string{"a", "b"}, source); !errors.Is(err, broken) {
			t.Errorf("after %d bytes: %v", n, err)
		}
	}
	if _, err := NewRequester(meeting(Overlap), key(1), public(seed(2)), nil, bytes.NewReader(make([]byte, 200))); err == nil {
		t.Error("a source of zeros gives scalars that hide nothing")
	}
}

func TestTheCallersSetKeepsItsOrder(t *testing.T) {
	set := []string{"e", "d", "c", "b", "a"}
	pair(t, Overlap, set, set)
	if want := []string{"e", "d", "c", "b", "a"}; !slices.Equal(set, want) {
		t.Errorf("%q", set)
	}
}

func TestSecretsAreNeverShown(t *testing.T) {
	requester, responder := pair(t, Overlap, []string{"canary"}, []string{"canary"})
	type holder struct {
		Party  any
		hidden any
	}
	for _, party := range []any{requester, *requester, responder, *responder} {
		var out bytes.Buffer
		for _, value := range []any{party, holder{party, party}, &holder{party, party}, []any{party}} {
			for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%d"} {
				fmt.Fprintf(&out, verb+"\n", value)
			}
			text, err := json.Marshal(value)
			if err != nil {
				t.Fatal(err)
			}
			out.Write(text)
			slog.New(slog.NewTextHandler(&out, nil)).Info("psi", "party", value)
			slog.New(slog.NewJSONHandler(&out, nil)).Info("psi", "party", value)
		}
		fmt.Fprint(&out, party.(fmt.Stringer).String())
		for _, secret := range []string{"canary", fmt.Sprintf("%x", "canary"), `"ada"`, " ada ", ":ada", "=ada", "{ada", "[1 1 1", strings.Repeat("01", 8), "0x1, 0x1", "AQEB"} {
			if strings.Contains(out.String(), secret) {
				t.Errorf("%T shows %q:\n%s", party, secret, out.String())
			}
		}
		if !strings.Contains(out.String(), withheld) {
			t.Errorf("%T shows nothing at all", party)
		}
	}
}

func TestErrorsDoNotQuoteElements(t *testing.T) {
	for _, set := range [][]string{{"canary", "canary"}, {"canary\xff"}, {strings.Repeat("canary", 1000)}} {
		if _, err := NewRequester(meeting(Overlap), key(1), public(seed(2)), set, random(1)); err == nil || strings.Contains(err.Error(), "canary") {
			t.Error(err)
		}
	}
}
