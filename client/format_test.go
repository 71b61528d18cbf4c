package client

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/service/callform"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

func readVectors(t *testing.T, name string, into any) {
	t.Helper()
	text, err := os.ReadFile("../sdk/testdata/" + name)
	if err := cmp.Or(err, json.Unmarshal(text, into)); err != nil {
		t.Fatal(err)
	}
}

func shop(t *testing.T) *Client {
	me, err := NewIdentity("shop")
	if err != nil {
		t.Fatal(err)
	}
	return &Client{me: me}
}

func askKim(secrets ...string) Rule { return Rule{Approvers: []string{"kim"}, Secrets: secrets} }

// collected is the handle of a worker that knows only what the log shows.
func collected(c *Client, tool string, shown any) *Handle {
	return &Handle{c: c, form: callform.Of(toolcall.Call{Server: "shop", Tool: tool, Arguments: canon.MustMarshal(shown)})}
}

func TestARequestHasTheSharedFormat(t *testing.T) {
	var vectors []struct {
		Name, ID, Key   string
		Arguments, Rule json.RawMessage
		CallID          string `json:"call_id"`
		Terms           string `json:"terms_sha256"`
	}
	readVectors(t, "requests.json", &vectors)
	for _, v := range vectors {
		var rule Rule
		if err := cmp.Or(json.Unmarshal(v.Rule, &rule), json.Unmarshal(v.Rule, &rule.Proof)); err != nil {
			t.Fatal(err)
		}
		rule.Proof.Approvers, rule.Proof.Approvals = nil, 0
		rule.Proof.Rule, rule.Proof.RuleVersion, _ = approval.ParseRule(rule.Proof.Rule)
		d, err := shop(t).draft(v.ID, "refund", v.Arguments, rule)
		if err != nil {
			t.Fatal(v.Name, err)
		}
		body, err := d.proposal(v.CallID[:10], nil)
		if call, _ := toolcall.Read(body.Action); err != nil || d.name.Key != v.Key || call.ID != v.CallID || termsHash(body) != v.Terms {
			t.Errorf("%s: %s, %v", v.Name, canon.MustMarshal(body), err)
		}
	}
}

func TestArgumentsAreShownAsInTheOtherSDKsAndCanBeSupplied(t *testing.T) {
	var file struct {
		Identity     json.RawMessage
		Descriptions []struct {
			Name, Thread     string
			Arguments, Shown json.RawMessage
			Secrets          []string
		}
	}
	readVectors(t, "calls.json", &file)
	me, err := ParseIdentity(file.Identity)
	if err != nil {
		t.Fatal(err)
	}
	c := &Client{me: me}
	for _, v := range file.Descriptions {
		d, err := c.draft("id", "pay", v.Arguments, Rule{Approvers: []string{"kim"}, Server: "shop", Secrets: v.Secrets})
		if shown := canon.MustMarshal(d.form.Shown); v.Thread == "" && !sameJSON(shown, v.Shown) {
			t.Errorf("%s: %s, %v", v.Name, shown, err)
		}
		if err != nil {
			continue
		}
		var got json.RawMessage
		h := collected(c, "pay", v.Shown)
		if err := cmp.Or(h.Supply(v.Arguments), h.Call().Decode(&got)); err != nil || !sameJSON(got, v.Arguments) {
			t.Errorf("%s: a worker gets %s, %v", v.Name, got, err)
		}
	}
}

func TestTheIdempotencyKeyIsThatOfTheOtherSDKs(t *testing.T) {
	var vectors []struct {
		Name, Key string
		Earlier   []takeover.Asked
	}
	readVectors(t, "idempotency-keys.json", &vectors)
	for _, v := range vectors {
		if got := callform.IdempotencyKey("refund-17", v.Earlier); got != v.Key {
			t.Errorf("%s: %s", v.Name, got)
		}
	}
}

func TestAWorkerNeverGetsAStandIn(t *testing.T) {
	var vectors []struct {
		Name    string
		Shown   json.RawMessage
		Missing []string
	}
	readVectors(t, "stand-ins.json", &vectors)
	for _, v := range vectors {
		call := collected(shop(t), "pay", v.Shown).Call()
		for _, name := range append(v.Missing, "a", "b", "c", "d") {
			field := reflect.StructField{Name: "F", Type: reflect.TypeFor[any](), Tag: reflect.StructTag(`json:"` + name + `"`)}
			err := call.Decode(reflect.New(reflect.StructOf([]reflect.StructField{field})).Interface())
			if missing := slices.Contains(v.Missing, name); missing != (err != nil) || missing && CodeOf(err) != "missing_value" {
				t.Errorf("%s: %s: %v", v.Name, name, err)
			}
		}
	}
}

func TestOnlyTheApprovedBytesCanBeSupplied(t *testing.T) {
	shown := fmt.Sprintf(`{"file":{"size":2,"sha256":"%x"},"$types":{"/file":"bytes"}}`, sha256.Sum256([]byte("ok")))
	h := collected(shop(t), "store", json.RawMessage(shown))
	if err := h.Supply(map[string][]byte{"file": []byte("no")}); CodeOf(err) != "other_call" {
		t.Error(err)
	}
	var got struct{ File []byte }
	if err := cmp.Or(h.Supply(map[string][]byte{"file": []byte("ok")}), h.Call().Decode(&got)); string(got.File) != "ok" {
		t.Error(got, err)
	}
}

// confusable makes values that an encoding could take for each other.
func confusable(r *rand.Rand, depth int) any {
	leaves := []any{
		nil, true, "true", "", 0, 1, "1", 0.1, json.Number("0.10000000000000000001"), int64(1 << 53), int64(1<<53 + 1),
		"\xff", "\xfe", "\ufffd", `\ufffd`, "é", "e\u0301", "null", toolcall.HiddenPrefix + noCall, []any{},
	}
	switch n := r.IntN(5); {
	case depth == 0, depth == 1 && n == 0:
		names, fields := []string{"a", "A", "pin", "$self", "$$self", "$types", "$earlier", "\xff", "\ufffd"}, map[string]any{}
		for range r.IntN(3) {
			fields[names[r.IntN(len(names))]] = confusable(r, depth+1)
		}
		return fields
	case depth == 1 && n == 1:
		return []any{confusable(r, depth+1)}
	}
	return leaves[r.IntN(len(leaves))]
}

func TestCallsThatDifferNeverShareAnApproval(t *testing.T) {
	r, c := rand.New(rand.NewPCG(1, 2)), shop(t)
	owners := map[string][]any{} // of each key, and of each hash that an approval has
	for range 5000 {
		rule, tool, arguments := askKim("pin"), []string{"b", "ab"}[r.IntN(2)], confusable(r, 0)
		rule.Server = []string{"a", "aa"}[r.IntN(2)]
		d, err := c.draft("id", tool, arguments, rule)
		if CodeOf(err) == machine.CodeMalformed {
			continue
		}
		body, unwritten := d.proposal("01J0000000", nil)
		if err := cmp.Or(err, unwritten); err != nil {
			t.Fatal(err)
		}
		call, approved := []any{rule.Server, tool, arguments}, approval.Request("shop", body.Action, 1)
		for _, name := range []string{d.name.Key, approved.CallSHA256, approved.ContentSHA256} {
			if other, taken := owners[name]; taken && !reflect.DeepEqual(other, call) {
				t.Fatalf("%#v and %#v share %s", call, other, body.Action)
			}
			owners[name] = call
		}
	}
	if len(owners) < 3000 {
		t.Errorf("only %d different calls were accepted", len(owners)/3)
	}
}

func TestARuleThatNoCallCouldMeetIsRefused(t *testing.T) {
	kim := []string{"kim"}
	for _, rule := range []Rule{
		{}, {Approvers: kim, Domain: "ops"}, {Approvers: []string{"shop"}}, {Approvers: []string{"kim", "kim"}, Approvals: 2},
		{Approvers: kim, Timeout: 60}, {Approvers: kim, StartWithin: 60}, askKim("user.pin"),
		{Approvers: kim, Proof: proof.Expected{Approvals: 1}}, {Approvers: kim, Proof: proof.Expected{Rule: "ops"}},
		{Domain: "ops", Proof: proof.Expected{Passkeys: true, Standing: true}}, {Domain: "ops", Proof: proof.Expected{Keys: &proof.Keys{}}},
	} {
		if _, err := rule.terms("shop"); CodeOf(err) != "bad_rule" {
			t.Errorf("%+v: %v", rule, err)
		}
	}
}

func TestACorrectionKeepsWhatAnotherSDKHasNamed(t *testing.T) {
	c := shop(t)
	h := collected(c, "refund", json.RawMessage(`{"cents":"9","$self":{"id":7},"$types":{"/$self":"Till","/cents":"decimal"}}`))
	d, err := c.draft("a", "refund", map[string]int{"cents": 4}, askKim())
	if err == nil {
		d.form, err = h.form.CorrectedBy(c.secretsKey(), d.form, nil)
	}
	if got := canon.MustMarshal(d.form.Shown); string(got) != `{"$self":{"id":7},"$types":{"/$self":"Till"},"cents":4}` {
		t.Errorf("%s, %v", got, err)
	}
}
