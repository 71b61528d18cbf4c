package webhook

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// newBench has the agents ann and bob of operator op, zed of operator far, and the
// voters n1 and n2 beside the node n3. Its log has 3 leaves an entry.
func newBench(t testing.TB) *machinetest.Bench {
	b := machinetest.New(t, New())
	b.Add(machine.Agent, "ann", "bob", "zed")
	b.Add(machine.Operator, "op", "far")
	b.Add(machine.Node, "n1", "n2", "n3")
	for id, by := range map[string]string{"far": "far", "zed": "far"} {
		p := b.World.Principals[id]
		p.Operator = by
		b.World.Principals[id] = p
	}
	b.World.Committees[1] = machine.Committee{Epoch: 1, Members: []machine.Member{{Node: "n1"}, {Node: "n2"}}}
	for seq := range uint64(2000) {
		b.World.Checkpoints[seq] = machine.Checkpoint{Seq: seq, Size: 3*seq + 100}
	}
	return b
}

const hook = "https://hooks.example/in?secret=1"

func add(t testing.TB, b *machinetest.Bench, who string, body Add) (w Webhook) {
	t.Helper()
	if body.URL == "" {
		body.URL = hook
	}
	if err := json.Unmarshal(b.Must(who, KindAdd, body), &w); err != nil {
		t.Fatal(err)
	}
	return w
}

// stands is a webhook as the state has it.
func stands(t testing.TB, b *machinetest.Bench, id string) (w Webhook) {
	t.Helper()
	if ok, err := machine.Read(b.Tx, byID+id, &w); err != nil || !ok {
		t.Fatal("it is gone", err)
	}
	return w
}

func listed(t testing.TB, b *machinetest.Bench, who string) (n int) {
	t.Helper()
	var l List
	if err := b.Query(QueryList, who, struct{}{}, &l); err != nil {
		t.Fatal(err)
	}
	return len(l.Webhooks)
}

func TestAWebhookIsItsOwnersAndHisOperators(t *testing.T) {
	b := newBench(t)
	w := add(t, b, "ann", Add{})
	if w.Owner != "ann" || w.Operator != "op" || w.Form != Log || w.Wait != "attested" || w.Place != (Place{0, 99, 99}) {
		t.Errorf("%+v", w)
	}
	for who, n := range map[string]int{"ann": 1, "op": 1, "bob": 0, "zed": 0, "far": 0} {
		if listed(t, b, who) != n {
			t.Errorf("%s sees %d webhooks", who, listed(t, b, who))
		}
	}
	for _, who := range []string{"bob", "zed", "far"} {
		b.Refused(machine.CodeNotFound, who, KindRemove, Named{w.ID})
		b.Refused(machine.CodeNotFound, who, KindTest, Named{w.ID})
		b.Refused(machine.CodeNotFound, who, KindResume, Resume{Webhook: w.ID})
	}
	b.Must("op", KindTest, Named{w.ID})
	b.Must("op", KindRemove, Named{w.ID})
	if len(b.Tx) != 0 || listed(t, b, "ann") != 0 {
		t.Errorf("something is left: %v", b.Tx)
	}
	if first, last := b.Events[0], b.Events[len(b.Events)-1]; first.Begins != "ann" || last.Ends != "ann" {
		t.Error("it does not count against its owner's quota while it is there")
	}
	for _, e := range b.Events {
		if text, _ := json.Marshal(e); strings.Contains(string(text), "secret") || len(e.To) != 1 || e.To[0] != "ann" || e.Subject != w.ID {
			t.Errorf("%s", text)
		}
	}
}

func TestWebhooksAreBounded(t *testing.T) {
	b := newBench(t)
	b.Sound = true
	for range MaxEach {
		add(t, b, "ann", Add{})
	}
	b.Refused(CodeTooMany, "ann", KindAdd, Add{URL: hook})
	for i := range MaxAll/MaxEach - 1 {
		id := fmt.Sprint("agent", i)
		b.Add(machine.Agent, id)
		for range MaxEach {
			add(t, b, id, Add{})
		}
	}
	b.Refused(CodeTooMany, "bob", KindAdd, Add{URL: hook})
	add(t, b, "zed", Add{})
}

func TestAWebhookBeginsWhereItsOwnerSays(t *testing.T) {
	b := newBench(t)
	at := func(n uint64) *uint64 { return &n }
	if w := add(t, b, "ann", Add{After: at(7)}); w.Place != (Place{0, 7, 7}) {
		t.Errorf("%+v", w.Place)
	}
	b.Refused(machine.CodeOutOfRange, "ann", KindAdd, Add{URL: hook, After: at(3*b.Seq + 100)})
	w := add(t, b, "ann", Add{})
	b.Must("n1", KindDelivered, Delivered{[]Mark{{Webhook: w.ID, Last: w.Last + 1, Through: w.Last + 2, Problem: Gone}}})
	b.Refused(CodePaused, "ann", KindTest, Named{w.ID})
	b.Must("ann", KindResume, Resume{Webhook: w.ID})
	if now := stands(t, b, w.ID); now.Place != (Place{1, w.Last + 1, w.Last + 2}) || now.Paused || now.Problem != "" || now.Failing != 0 {
		t.Errorf("resumed at %+v", now)
	}
	b.Must("ann", KindResume, Resume{Webhook: w.ID, After: at(3)})
	if now := stands(t, b, w.ID); now.Place != (Place{2, 3, 3}) {
		t.Errorf("resumed at %+v", now)
	}
}

func TestVotersSayHowFarReceiversAre(t *testing.T) {
	b := newBench(t)
	w := add(t, b, "ann", Add{})
	mark := func(run, last, through uint64) Delivered {
		return Delivered{[]Mark{{Webhook: w.ID, Run: run, Last: last, Through: through}}}
	}
	b.Refused(machine.CodeNotAuthorized, "n3", KindDelivered, mark(0, 100, 100))
	b.Refused(machine.CodeNotAuthorized, "n3", KindKey, Key{strings.Repeat("A", 43)})
	b.Must("n1", KindDelivered, mark(0, 100, 101))
	for _, late := range []Delivered{mark(0, 99, 101), mark(0, 100, 100), mark(1, 101, 101), mark(0, 102, 101), mark(0, 101, 3*b.Seq+200), {[]Mark{{Webhook: "01ARZ3NDEKTSV4RRFFQ69G5FAV", Last: 200, Through: 200}}}} {
		b.Must("n2", KindDelivered, late)
		if now := stands(t, b, w.ID); now.Place != (Place{0, 100, 101}) {
			t.Errorf("%+v moved it to %+v", late, now.Place)
		}
	}
}

func TestAReceiverThatFailsForDaysIsPaused(t *testing.T) {
	b := newBench(t)
	w := add(t, b, "ann", Add{})
	say := func(last uint64, problem string) Webhook {
		b.Must("n1", KindDelivered, Delivered{[]Mark{{Webhook: w.ID, Last: last, Through: last, Problem: problem}}})
		return stands(t, b, w.ID)
	}
	since := b.Now
	if now := say(w.Last, "timeout"); now.Failing != since || now.Problem != "timeout" || now.Paused {
		t.Errorf("%+v", now)
	}
	b.Advance(PauseAfter - 1)
	if say(w.Last, "status_500").Paused {
		t.Error("it is paused too early")
	}
	if now := say(w.Last+1, "timeout"); now.Failing != b.Now || now.Paused {
		t.Errorf("it has taken an event in between: %+v", now)
	}
	if now := say(w.Last+1, ""); now.Failing != 0 || now.Problem != "" {
		t.Errorf("%+v", now)
	}
	say(w.Last+1, "timeout")
	b.Advance(PauseAfter)
	if now := say(w.Last+1, "timeout"); !now.Paused || b.Events[len(b.Events)-1].Type != PausedEvent {
		t.Errorf("%+v", now)
	}
	if now := say(w.Last+2, ""); !now.Paused || now.Last != w.Last+1 {
		t.Errorf("a paused webhook was moved: %+v", now)
	}
}

func TestATestForgetsFailures(t *testing.T) {
	b := newBench(t)
	w := add(t, b, "ann", Add{})
	old := Delivered{[]Mark{{Webhook: w.ID, Last: w.Last, Through: w.Last, Problem: "timeout"}}}
	b.Must("n1", KindDelivered, old)
	var tested Tested
	if err := json.Unmarshal(b.Must("ann", KindTest, Named{w.ID}), &tested); err != nil || tested != (Tested{w.ID, 3*(b.Seq-1) + 99}) {
		t.Errorf("%+v, %v", tested, err)
	}
	b.Must("n1", KindDelivered, old)
	if now := stands(t, b, w.ID); now.Problem != "" || now.Failing != 0 || now.Place != (Place{1, w.Last, w.Last}) {
		t.Errorf("%+v", now)
	}
}

func TestKeysOfTheVoters(t *testing.T) {
	b := newBench(t)
	key, public := signer("n2")
	x := base64.RawURLEncoding.EncodeToString(key.Public().(ed25519.PublicKey))
	b.Refused(machine.CodeMalformed, "n2", KindKey, Key{strings.Repeat("A", 43)})
	b.Must("n2", KindKey, Key{x})
	b.World.Committees[1].Members[0].Node = "n9" // n1 has named none, and n2 is still a voter
	var k Keys
	if err := b.Query(QueryKeys, "zed", struct{}{}, &k); err != nil || len(k.Keys) != 1 || k.Keys[0] != (NodeKey{"n2", x, public}) {
		t.Errorf("%+v, %v", k, err)
	}
	b.World.Committees[1].Members[1].Node = "n8"
	if err := b.Query(QueryKeys, "zed", struct{}{}, &k); err != nil || len(k.Keys) != 0 {
		t.Errorf("keys of who votes no more: %+v, %v", k, err)
	}
}

func TestTypesThatAreWanted(t *testing.T) {
	w := Webhook{Types: []string{"acp.resolved", "agora.*"}}
	for typ, want := range map[string]bool{"acp.resolved": true, "acp.resolved2": false, "acp.submitted": false, "agora.voted": true, "agora.a.b": true, "agora2.voted": false, "agora": true} {
		if w.Wants(typ) != want {
			t.Errorf("%s is wanted: %t", typ, !want)
		}
	}
	if !(Webhook{}).Wants("x") || !(Webhook{Types: []string{"*"}}).Wants("x") {
		t.Error("not all are wanted")
	}
}

func TestBodiesAndParametersAreWhatTheirSchemasSay(t *testing.T) {
	const id = `"01ARZ3NDEKTSV4RRFFQ69G5FAV"`
	url := func(u string) string { return `{"url":"` + u + `"}` }
	named := machinetest.Texts{{`{"webhook":` + id + `}`}, {`{}`, `{"webhook":"x"}`, `{"webhook":` + id + `,"x":1}`}}
	machinetest.Bodies(t, New(), map[string]machinetest.Texts{
		string(KindAdd): {
			{url("https://a.example"), url("http://127.0.0.1:80/x?y=z&a=%20"), url("https://[::1]:8080/"), url("https://a.example?x"),
				`{"url":"https://a.example/","form":"pulse","types":["acp.*","*"],"subject":"x","wait":"ordered","after":0}`},
			{`{}`, url(""), url("ftp://a.example"), url("https://user:pw@a.example/"), url("https://a.example/#x"), url("https://a.example/ x"), url("https:///x"), url("https://a.example/ü"), url("https://" + strings.Repeat("a", 2041)),
				`{"url":"https://a.example/","form":"x"}`, `{"url":"https://a.example/","types":[]}`, `{"url":"https://a.example/","types":["a b"]}`, `{"url":"https://a.example/","wait":"final"}`, `{"url":"https://a.example/","after":-1}`}},
		string(KindAddSlack): {{`{"url":"https://a.example/","console":"http://127.0.0.1:7700","types":["acp.*"]}`},
			{url("https://a.example/"), `{"url":"https://a.example/","console":"javascript:x"}`}},
		string(KindAddPush): {{`{"url":"https://a.example/","keys":{"p256dh":"` + strings.Repeat("A", 87) + `","auth":"` + strings.Repeat("A", 22) + `","vapid":"` + strings.Repeat("A", 43) + `"}}`},
			{url("https://a.example/"), `{"url":"https://a.example/","keys":{"p256dh":"A","auth":"A","vapid":"A"}}`}},
		string(KindRemove): named,
		string(KindTest):   named,
		string(KindResume): {{`{"webhook":` + id + `}`, `{"webhook":` + id + `,"after":5}`}, {`{}`, `{"webhook":` + id + `,"after":1.5}`}},
		string(KindDelivered): {{`{"marks":[{"webhook":` + id + `,"run":0,"last":1,"through":2}]}`, `{"marks":[{"webhook":` + id + `,"run":0,"last":1,"through":2,"problem":"status_500"}]}`},
			{`{"marks":[]}`, `{}`, `{"marks":[{"webhook":` + id + `}]}`, `{"marks":[{"webhook":` + id + `,"run":0,"last":1,"through":2,"problem":"Not found"}]}`}},
		string(KindKey):   {{`{"key":"` + strings.Repeat("A", 43) + `"}`}, {`{}`, `{"key":"A"}`}},
		string(QueryList): {{`{}`, `{"after":` + id + `,"limit":256}`}, {`{"limit":0}`, `{"limit":257}`, `{"after":"x"}`}},
		string(QueryKeys): {{`{}`}, {`{"x":1}`}},
	})
}

func signer(name string) (ed25519.PrivateKey, string) {
	key := ed25519.NewKeyFromSeed([]byte(fmt.Sprintf("%-32s", name)))
	return key, publicOf(key.Public().(ed25519.PublicKey))
}

func TestOnlyWhatANodeHasSignedJustNowIsADelivery(t *testing.T) {
	key, public := signer("a")
	_, other := signer("b")
	id, body := ID{"01ARZ3NDEKTSV4RRFFQ69G5FAV", 17, 12}, []byte(`{"a":1}`)
	const at = 1_700_000_000
	header := map[string]string{HeaderID: id.String(), HeaderTimestamp: "1700000000", HeaderSignature: Sign(key, id, at, body)}
	check := func(keys []string, change, to string, body string, now int64) string {
		got, err := Check(keys, func(name string) string {
			if name == change {
				return to
			}
			return header[name]
		}, []byte(body), now)
		if r, ok := machine.IsRefusal(err); ok {
			return r.Code
		}
		if err != nil || got != id {
			t.Errorf("%v, %v", got, err)
		}
		return ""
	}
	sig := header[HeaderSignature]
	for _, c := range []struct {
		what, change, to, body string
		keys                   []string
		now                    int64
		code                   string
	}{
		{"as it came", "", "", `{"a":1}`, []string{public}, at, ""},
		{"with several keys and signatures", HeaderSignature, "v1,abc v1a,!! " + sig, `{"a":1}`, []string{other, "rubbish", public}, at, ""},
		{"at the window's ends", "", "", `{"a":1}`, []string{public}, at + Window, ""},
		{"before the window", "", "", `{"a":1}`, []string{public}, at - Window - 1, CodeStale},
		{"replayed later", "", "", `{"a":1}`, []string{public}, at + Window + 1, CodeStale},
		{"dated anew", HeaderTimestamp, "1700000001", `{"a":1}`, []string{public}, at, CodeUnkeyed},
		{"another event", "", "", `{"a":2}`, []string{public}, at, CodeUnkeyed},
		{"another webhook", HeaderID, "01ARZ3NDEKTSV4RRFFQ69G5FAW-17-12", `{"a":1}`, []string{public}, at, CodeUnkeyed},
		{"another place", HeaderID, "01ARZ3NDEKTSV4RRFFQ69G5FAV-17-16", `{"a":1}`, []string{public}, at, CodeUnkeyed},
		{"another key", "", "", `{"a":1}`, []string{other}, at, CodeUnkeyed},
		{"no key", "", "", `{"a":1}`, nil, at, CodeUnkeyed},
		{"no signature", HeaderSignature, "", `{"a":1}`, []string{public}, at, CodeUnkeyed},
		{"a signature of another version", HeaderSignature, strings.Replace(sig, "v1a", "v1", 1), `{"a":1}`, []string{public}, at, CodeUnkeyed},
		{"no id", HeaderID, "", `{"a":1}`, []string{public}, at, machine.CodeMalformed},
		{"an odd time", HeaderTimestamp, "-1e9", `{"a":1}`, []string{public}, at, machine.CodeMalformed},
	} {
		if got := check(c.keys, c.change, c.to, c.body, c.now); got != c.code {
			t.Errorf("%s: %q, want %q", c.what, got, c.code)
		}
	}
}

func FuzzParseID(f *testing.F) {
	f.Add("01ARZ3NDEKTSV4RRFFQ69G5FAV-17-12")
	f.Add("01ARZ3NDEKTSV4RRFFQ69G5FAV-017-12")
	f.Add("--")
	f.Add("01ARZ3NDEKTSV4RRFFQ69G5.AV-1-0")
	f.Fuzz(func(t *testing.T, text string) {
		if id, err := ParseID(text); err == nil && (id.String() != text || strings.Contains(id.String(), ".")) {
			t.Errorf("%q reads as %v", text, id)
		}
	})
}

func TestADeliveryIsAlsoSignedForItsEndpoint(t *testing.T) {
	t.Parallel()
	key, _ := signer("a")
	digest := sha256.Sum256([]byte("01ARZ3NDEKTSV4RRFFQ69G5FAV.01ARZ3NDEKTSV4RRFFQ69G5FAV-17-12.1700000000.{}"))
	want := " v2a," + base64.StdEncoding.EncodeToString(ed25519.Sign(key, digest[:]))
	if got := Sign(key, ID{"01ARZ3NDEKTSV4RRFFQ69G5FAV", 17, 12}, 1_700_000_000, []byte("{}")); !strings.HasSuffix(got, want) {
		t.Errorf("%s lacks%s", got, want)
	}
}

func TestAnActionWithTheSameIDDoesNotReplaceAnothersWebhook(t *testing.T) {
	b := newBench(t)
	own := add(t, b, "ann", Add{})
	b.ID = own.ID
	b.Refused(machine.CodeAlreadyExists, "far", KindAdd, Add{URL: hook})
}
