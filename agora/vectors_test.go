package agora_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
	"github.com/deliberd/deliberd/machine"
)

func TestVectorsAgora(t *testing.T) {
	vectors.Run(t, "agora", map[string]func(*testing.T, json.RawMessage){
		"round":       vectorRound,
		"fraction":    vectorFraction,
		"propose":     vectorPropose,
		"vote_error":  vectorVoteError,
		"state":       vectorState,
		"wire":        vectorWire,
		"wire_decode": vectorWireDecode,
	})
}

// propose opens the round of a vector's proposal.
func propose(raw json.RawMessage) (*agora.Round, error) {
	var p agora.Proposal
	if err := json.Unmarshal(raw, &p); err != nil {
		return nil, err
	}
	return agora.Propose(p)
}

// named is an error under the name that the vectors give it.
func named(err error) string {
	if err == nil {
		return "ok"
	}
	r, ok := machine.IsRefusal(err)
	if !ok {
		return err.Error()
	}
	names := map[string]string{
		agora.CodeInvalidProposal: "InvalidProposalError",
		agora.CodeNotAVoter:       "NotAVoterError",
		agora.CodeNotAVetoer:      "NotAVetoerError",
		agora.CodeResolved:        "RoundAlreadyResolvedError",
	}
	if name, ok := names[r.Code]; ok {
		return name
	}
	return r.Code
}

// step is one call on a round.
type step struct {
	Do     string
	Now    int64
	Expect json.RawMessage
	Tally  json.RawMessage
}

// play makes the calls on a round and checks what each of them gives.
func play(t *testing.T, r *agora.Round, steps []json.RawMessage) {
	t.Helper()
	for i, raw := range steps {
		s, got := vectors.As[step](t, raw), any(nil)
		switch s.Do {
		case "vote":
			got = named(r.CastVote(vectors.As[agora.Vote](t, raw), s.Now))
		case "veto":
			got = named(r.CastVeto(vectors.As[agora.Veto](t, raw), s.Now))
		case "evaluate":
			got = r.Evaluate(s.Now)
		default:
			t.Fatalf("no test knows the step %q", s.Do)
		}
		same(t, fmt.Sprintf("step %d (%s)", i, s.Do), got, s.Expect)
		if s.Tally != nil {
			same(t, fmt.Sprintf("the tally after step %d", i), r.Tally(), s.Tally)
		}
	}
}

// same compares a value with a JSON text as JSON, where a veto's reason may be
// absent or empty.
func same(t *testing.T, what string, got any, want json.RawMessage) {
	t.Helper()
	text, err := json.Marshal(got)
	if err != nil {
		t.Fatal(err)
	}
	if g, w := withoutEmptyReason(vectors.As[any](t, text)), withoutEmptyReason(vectors.As[any](t, want)); !reflect.DeepEqual(g, w) {
		t.Fatalf("%s: got %s, want %s", what, text, want)
	}
}

func withoutEmptyReason(v any) any {
	if object, ok := v.(map[string]any); ok {
		for name, value := range object {
			if name == "reason" && value == "" {
				delete(object, name)
			} else {
				withoutEmptyReason(value)
			}
		}
	}
	return v
}

func vectorRound(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Proposal json.RawMessage
		Propose  string
		Steps    []json.RawMessage
	}](t, raw)
	r, err := propose(v.Proposal)
	if named(err) != v.Propose {
		t.Fatalf("propose gave %v, want %s", err, v.Propose)
	}
	if err == nil {
		play(t, r, v.Steps)
	}
}

func vectorFraction(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Registered, Needed uint64
		Value              json.RawMessage
	}](t, raw)
	q, err := agora.ParseQuorum([]byte(`{"type":"fraction","value":` + string(v.Value) + `}`))
	if err != nil {
		t.Fatal(err)
	}
	if got, ok := q.Needed(v.Registered); got != v.Needed || !ok {
		t.Fatalf("needs %d (%v), want %d", got, ok, v.Needed)
	}
}

func vectorPropose(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Proposal json.RawMessage
		Expect   string
	}](t, raw)
	if _, err := propose(v.Proposal); named(err) != v.Expect {
		t.Fatalf("got %v, want %s", err, v.Expect)
	}
}

func vectorVoteError(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Proposal json.RawMessage
		Vote     agora.Vote
	}](t, raw)
	r, err := propose(v.Proposal)
	if err != nil {
		t.Fatal(err)
	}
	before := r.Tally()
	if err := r.CastVote(v.Vote, 1); err == nil || r.Tally() != before {
		t.Fatalf("got %v and tally %+v, want a refusal and %+v", err, r.Tally(), before)
	}
}

func vectorState(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Proposal    json.RawMessage
		Steps, Then []json.RawMessage
		State       json.RawMessage
	}](t, raw)
	if v.Proposal != nil { // otherwise the state comes from elsewhere
		r, err := propose(v.Proposal)
		if err != nil {
			t.Fatal(err)
		}
		play(t, r, v.Steps)
		same(t, "the state", r.ToState(), v.State)
	}
	r, err := agora.FromState(vectors.As[agora.State](t, v.State))
	if err != nil {
		t.Fatal(err)
	}
	same(t, "the restored state", r.ToState(), v.State)
	play(t, r, v.Then)
}

// wired is a vector's message and what it says.
type wired struct {
	Form, Type, RoundID string
	Value, Message      json.RawMessage
	Expect              json.RawMessage
}

// contentOf reads a vector's value as the type it is said to be.
func contentOf(t *testing.T, messageType string, value json.RawMessage) agora.Content {
	switch messageType {
	case "propose":
		return vectors.As[agora.Proposal](t, value)
	case "vote":
		return vectors.As[agora.Vote](t, value)
	case "veto":
		return vectors.As[agora.Veto](t, value)
	case "resolution":
		return vectors.As[agora.Resolution](t, value)
	}
	t.Fatalf("no test knows the type %q", messageType)
	return nil
}

func vectorWire(t *testing.T, raw json.RawMessage) {
	v := vectors.As[wired](t, raw)
	ids := vectors.As[struct {
		MessageID string
		ID        json.RawMessage
	}](t, v.Message)
	var message json.RawMessage
	var err error
	switch {
	case v.Type == "result":
		r := vectors.As[*agora.Resolution](t, v.Value)
		if r.Outcome == "" {
			r = nil
		}
		message, err = agora.EncodeMCPResult(ids.ID, r)
	case v.Form == "mcp":
		message, err = agora.EncodeMCP(ids.ID, v.RoundID, contentOf(t, v.Type, v.Value))
	default:
		message, err = agora.EncodeA2A(versions[v.Form], ids.MessageID, v.RoundID, contentOf(t, v.Type, v.Value))
	}
	if err != nil {
		t.Fatal(err)
	}
	same(t, "the message", textAsJSON(t, message), textAsJSON(t, v.Message))
	v.Expect, err = json.Marshal(map[string]any{"roundId": v.RoundID, "value": v.Value})
	if err != nil {
		t.Fatal(err)
	}
	decodes(t, v)
}

var versions = map[string]agora.A2AVersion{"a2a-0.3": agora.A2A03, "a2a-1.0": agora.A2A10}

// textAsJSON puts the text of an MCP result's content into the result as JSON.
func textAsJSON(t *testing.T, message json.RawMessage) json.RawMessage {
	m := vectors.As[map[string]any](t, message)
	if result, ok := m["result"].(map[string]any); ok {
		for _, part := range result["content"].([]any) {
			part := part.(map[string]any)
			part["text"] = vectors.As[any](t, []byte(part["text"].(string)))
		}
	}
	out, err := json.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func vectorWireDecode(t *testing.T, raw json.RawMessage) { decodes(t, vectors.As[wired](t, raw)) }

// decodes checks what a message says, or that it is refused.
func decodes(t *testing.T, v wired) {
	t.Helper()
	var round string
	var value any
	var err error
	switch {
	case v.Type == "result":
		var r *agora.Resolution
		if r, err = agora.DecodeMCPResult(v.Message); r != nil {
			value = r
		} else {
			value = map[string]any{"acknowledged": true}
		}
	case v.Form == "mcp":
		var id json.RawMessage
		var c agora.Content
		id, round, c, err = agora.DecodeMCP(v.Message)
		value = c
		if want := vectors.As[struct{ ID json.RawMessage }](t, v.Message).ID; err == nil && string(id) != string(want) {
			t.Fatalf("its id is %s, want %s", id, want)
		}
	default:
		var c agora.Content
		round, c, err = agora.DecodeA2A(versions[v.Form], v.Message)
		value = c
	}
	if err == nil && v.Type != "result" && reflect.TypeOf(value) != reflect.TypeOf(contentOf(t, v.Type, json.RawMessage("{}"))) {
		err = fmt.Errorf("the message is a %T", value)
	}
	if string(v.Expect) == `"error"` {
		if err == nil {
			t.Fatalf("read %+v of %q, want an error", value, round)
		}
		return
	}
	if err != nil {
		t.Fatal(err)
	}
	want := vectors.As[wired](t, v.Expect)
	same(t, "what the message says", value, want.Value)
	if round != want.RoundID && v.Type != "result" {
		t.Fatalf("it is about round %q, want %q", round, want.RoundID)
	}
}
