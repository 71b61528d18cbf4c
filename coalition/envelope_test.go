package coalition_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// draft is an envelope of p1 to everybody.
func draft(event string) coalition.Envelope {
	return coalition.Envelope{CoalitionID: ulid, EventID: event, Sender: "https://p1.example/card.json", OnBehalfOf: "p1", Scope: coalition.Scope{Audience: coalition.Everybody}}
}

func signed(t testing.TB, key coalition.Key, e coalition.Envelope, body any) coalition.Message {
	t.Helper()
	m, err := key.Sign(e, body)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestAMessageIsReadAsItWasSigned(t *testing.T) {
	key := keyOf(t, 'a', "clé <1> & more")
	offer := coalition.Offer{
		OfferID: "o", Target: coalition.Target{Kind: "need", ID: other}, Capacity: 1, Cost: coalition.Cost{Minutes: 20, Effort: "low"},
		ValidUntil: "2026-11-04T00:00:00Z", Ext: json.RawMessage(`{"b": 1.0, "a": "<&>"}`),
	}
	m := signed(t, key, draft(other), offer)
	again := message(t, m.Text())
	if err := again.Verify(key.Public()); err != nil {
		t.Error(err)
	}
	if got := again.Body().(coalition.Offer); got.Cost != offer.Cost || string(got.Ext) != `{"a":"<&>","b":1}` {
		t.Errorf("read as %+v", got)
	}
	if m.Type != coalition.TypeOffer || m.ExtVersion != coalition.Version || m.Seq != 0 {
		t.Errorf("%+v", m.Envelope)
	}
	for _, k := range []coalition.PublicKey{keyOf(t, 'b', key.Public().KID()).Public(), keyOf(t, 'a', "agent").Public(), {}} {
		if err := m.Verify(k); codeOf(err) != coalition.BadSignature {
			t.Errorf("under the key %q: %v", k.KID(), err)
		}
	}
}

func TestOnlyWhatFitsTheSchemasIsSigned(t *testing.T) {
	key := keyOf(t, 'a', "agent")
	nobody := draft(other)
	nobody.Scope = coalition.Scope{Audience: coalition.Participants}
	for name, c := range map[string]struct {
		envelope coalition.Envelope
		body     any
	}{
		"no payload":  {draft(other), nil},
		"an envelope": {draft(other), draft(other)},
		"a scope":     {draft(other), coalition.Scope{Audience: coalition.Everybody}},
		"empty offer": {draft(other), coalition.Offer{}},
		"null list":   {draft(other), coalition.Done{TaskID: other}},
		"no id":       {draft(""), coalition.Leave{}},
		"no audience": {nobody, coalition.Leave{}},
		"bad ext":     {draft(other), coalition.Need{Ext: json.RawMessage(`{`)}},
	} {
		if m, err := key.Sign(c.envelope, c.body); codeOf(err) != coalition.SchemaInvalid {
			t.Errorf("%s: %s, %v", name, m.Text(), err)
		}
	}
}

func TestASubmissionTellsItsSenderBeforeAnySchema(t *testing.T) {
	s, err := coalition.Receive([]byte(`{"event_id":"e","sender":"s\u0021","on_behalf_of":"p1","coalition_id":7,"more":[{"sender":"x"}]}`))
	if err != nil || s.EventID != "e" || s.Sender != "s!" || s.OnBehalfOf != "p1" || s.CoalitionID != "" {
		t.Fatalf("%+v, %v", s, err)
	}
	if _, err := s.Check(); codeOf(err) != coalition.SchemaInvalid {
		t.Error(err)
	}
	hosted, err := coalition.Receive([]byte(`{"on_behalf_of":"p1","seq":1,"ts":"x","prev_hash":"y","event_id":"e","sender":"s!","coalition_id":7.0,"more":[{"sender":"x"}]}`))
	if err != nil || hosted.Digest() != s.Digest() {
		t.Errorf("the host's members count: %s and %s, %v", hosted.Digest(), s.Digest(), err)
	}
	signedToo, err := coalition.Receive([]byte(`{"event_id":"e","sender":"s!","on_behalf_of":"p1","coalition_id":7,"more":[{"sender":"x"}],"sig":""}`))
	if err != nil || signedToo.Digest() == s.Digest() {
		t.Errorf("sig does not count, %v", err)
	}
}

func TestAmbiguousTextsAreNoEnvelopes(t *testing.T) {
	good := string(signed(t, keyOf(t, 'a', "agent"), draft(other), coalition.Leave{}).Text())
	for name, text := range map[string]string{
		"nothing": "", "a list": "[]", "a number": "1", "null": "null", "half": good[:40], "two": good + good,
		"duplicate":       strings.Replace(good, `"payload":{}`, `"payload":{},"payload":{}`, 1),
		"escaped twin":    strings.Replace(good, `"payload":{}`, `"payload":{},"\u0070ayload":{}`, 1),
		"lone surrogate":  strings.Replace(good, `"payload":{}`, `"payload":{"reason":"\ud800"}`, 1),
		"integer":         strings.Replace(good, `"payload":{}`, `"payload":{"reason":9007199254740993}`, 1),
		"unknown member":  strings.Replace(good, `"payload":{}`, `"payload":{},"x":1`, 1),
		"unknown inside":  strings.Replace(good, `"payload":{}`, `"payload":{"why":"x"}`, 1),
		"other case":      strings.Replace(good, `"payload"`, `"Payload"`, 1),
		"other version":   strings.Replace(good, `"0.1"`, `"0.2"`, 1),
		"unknown type":    strings.Replace(good, "coalition.leave", "coalition.lift", 1),
		"type of a file":  strings.Replace(good, "coalition.leave", "coalition.scope", 1),
		"without a scope": strings.Replace(good, `"scope":{"audience":"coalition"},`, "", 1),
	} {
		_, err := coalition.Read([]byte(text))
		if codeOf(err) != coalition.SchemaInvalid {
			t.Errorf("%s: %v", name, err)
		}
		var r *coalition.Refusal
		if errors.As(err, &r) && r.Detail.Message == "" {
			t.Errorf("%s: the sender is told nothing", name)
		}
	}
}

func TestAnIntegerThatADoubleRoundsIsRefusedEverywhere(t *testing.T) {
	need := sampleNamed("need").good[0]
	for number, ok := range map[string]bool{"9007199254740991": true, "9007199254740993": false, "-9007199254740993": false, "1e300": true} {
		text := strings.Replace(need, "4.5", number, 1)
		if err := coalition.Decode([]byte(text), new(coalition.Need)); (err == nil) != ok {
			t.Errorf("%s: %v", number, err)
		}
	}
}

func TestAnOwnerKeyIsNotTheAgentsUnderAnotherName(t *testing.T) {
	agent, owner := keyOf(t, 'a', "agent"), keyOf(t, 'b', "agent")
	for _, c := range []struct {
		key  coalition.Key
		want coalition.Code
	}{{owner, ""}, {keyOf(t, 'a', "owner"), coalition.BadSignature}} {
		j, err := c.key.SignJoin(ulid, "p1", coalition.Join{CardURL: "https://p1.example/card.json"})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := j.Verify(ulid, "p1", agent.Public()); codeOf(err) != c.want {
			t.Errorf("%s: %v, want %q", c.key.Public().KID(), err, c.want)
		}
	}
}

func TestEveryTypeHasItsPayload(t *testing.T) {
	key := keyOf(t, 'a', "agent")
	for _, s := range samples {
		if s.name == "envelope" || s.name == "scope" {
			continue
		}
		for _, payload := range s.good {
			e := draft(other)
			e.ExtVersion, e.Type, e.Payload, e.Sig = coalition.Version, coalition.Type("coalition."+s.name), json.RawMessage(payload), "e30..AA"
			m := message(t, canon.MustMarshal(e))
			again := signed(t, key, e, m.Body())
			if again.Type != e.Type {
				t.Errorf("%s: the type of %T is %s", s.name, m.Body(), again.Type)
			}
			if s.name != "error" && string(again.Payload) != string(m.Payload) { // an error leaves empty details out
				t.Errorf("%s is %s, then %s", s.name, m.Payload, again.Payload)
			}
		}
	}
}

func TestAResultIsWrittenAsItCanBeRead(t *testing.T) {
	for _, r := range []coalition.Result{{}, {Word: "yes"}, {Word: "maybe"}, {Cost: &coalition.Cost{Effort: "low"}}} {
		text, err := json.Marshal(r)
		if want := r.Cost != nil || r.Word == "yes"; (err == nil) != want {
			t.Errorf("%+v: %s, %v", r, text, err)
		}
		var again coalition.Result
		if err == nil && json.Unmarshal(text, &again) != nil {
			t.Errorf("%s is written and not read", text)
		}
	}
}

func TestTimesAreReadInEverySpelling(t *testing.T) {
	for text, want := range map[string]string{
		"2026-11-03T09:05:00Z": "2026-11-03T09:05:00Z", "2026-11-03t09:05:00.5z": "2026-11-03T09:05:00.5Z", "2026-11-03T09:05:00.123456789012+01:00": "2026-11-03T08:05:00.123456789Z",
		"2026-12-31T23:59:60Z": "2027-01-01T00:00:00Z", "2026-12-31T22:59:60.5-01:00": "2027-01-01T00:00:00Z",
	} {
		if got, err := coalition.ParseTime(text); err != nil || got.UTC().Format(time.RFC3339Nano) != want {
			t.Errorf("%s: got %v, %v; want %s", text, got, err, want)
		}
	}
	for _, text := range []string{"", "2026-11-03", "2026-02-30T00:00:00Z", "2026-11-03T09:05:61Z"} {
		if _, err := coalition.ParseTime(text); codeOf(err) != coalition.SchemaInvalid {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func FuzzRead(f *testing.F) {
	key := keyOf(f, 'a', "agent")
	for _, s := range samples {
		e := draft(other)
		e.ExtVersion, e.Type, e.Payload, e.Sig = coalition.Version, coalition.Type("coalition."+s.name), json.RawMessage(s.good[0]), "e30..AA"
		f.Add([]byte(canon.MustMarshal(e)))
	}
	f.Add([]byte(sampleNamed("envelope").good[0]))
	f.Fuzz(func(t *testing.T, text []byte) {
		m, err := coalition.Read(text)
		if err != nil {
			if codeOf(err) != coalition.SchemaInvalid {
				t.Fatal(err)
			}
			return
		}
		if fields := canon.MustMarshal(m.Envelope); string(fields) != string(m.Text()) {
			t.Fatalf("%s reads as %s", m.Text(), fields)
		}
		again := message(t, m.Text())
		if again.Hash() != m.Hash() || again.Digest() != m.Digest() || string(again.SigningText()) != string(m.SigningText()) {
			t.Fatalf("%s is another message when read again", m.Text())
		}
		if m.Verify(key.Public()) == nil {
			t.Fatalf("%s verifies under a key that did not sign it", m.Text())
		}
		if _, err := m.Project("p1", 1); err != nil {
			t.Fatal(err)
		}
		if _, err := coalition.ParseTime(m.TS); m.TS != "" && err != nil {
			t.Fatal(err)
		}
	})
}

// BenchmarkMessage is the least that a host must do for an envelope of 1 KiB:
// read it, verify it, write its canonical form with the host's members and hash
// that. One core; the texts differ in the order of members.
func BenchmarkMessage(b *testing.B) {
	key := keyOf(b, 'a', "agent")
	body := coalition.Observe{Source: "chat", Content: strings.Repeat("x", 512)}
	m := signed(b, key, draft(other), body)
	body.Content += strings.Repeat("x", max(0, 1024-len(m.Text())))
	m = signed(b, key, draft(other), body)
	inOrder, err := json.Marshal(m.Envelope)
	if err != nil {
		b.Fatal(err)
	}
	pinned := key.Public()
	for name, text := range map[string][]byte{"canonical": m.Text(), "as written": inOrder} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			b.ReportAllocs()
			for b.Loop() {
				m, err := coalition.Read(text)
				if err != nil {
					b.Fatal(err)
				}
				if err := m.Verify(pinned); err != nil {
					b.Fatal(err)
				}
				if m.Accepted(7, "2026-11-03T09:05:00Z", sha).Hash() == "" {
					b.Fatal("no hash")
				}
			}
		})
	}
}
