package agora_test

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
)

func TestAMessageIsReadByTheExactNamesOfItsMembers(t *testing.T) {
	for text, want := range map[string]agora.Vote{
		`{"agentId":"a","choice":"yes","Choice":"no","AGENTID":"b"}`: {AgentID: "a", Choice: agora.Yes},
		`{"agentId":"a","choice":"no","via":"mail"}`:                 {AgentID: "a", Choice: agora.No},
		`{"agentId":"a","choice":"aye"}`:                             {AgentID: "a", Choice: "aye"}, // the round refuses it
	} {
		_, c, err := agora.DecodeA2A(agora.A2A10, []byte(`{"contextId":"r","parts":[{"data":`+text+`}],"metadata":{"agoraType":"vote"}}`))
		if err != nil || c != want {
			t.Errorf("%s: %+v, %v", text, c, err)
		}
	}
}

func TestWhatIsNoAgoraMessageIsRefused(t *testing.T) {
	const vote = `{"agentId":"a","choice":"yes"}`
	for _, text := range []string{
		``, `null`, `[]`, `{}`, `{"contextId":"r","parts":null}`,
		`{"contextId":"r","parts":[{"kind":"data","data":` + vote + `}]}`,
		`{"contextId":"r","parts":[{"kind":"data","data":` + vote + `}],"metadata":{"agoraType":"ballot"}}`,
		`{"parts":[{"kind":"data","data":` + vote + `}],"metadata":{"agoraType":"vote"}}`,
		`{"contextId":"r","parts":[{"kind":"data","data":"yes"}],"metadata":{"agoraType":"vote"}}`,
		`{"contextId":"r","parts":[{"kind":"data","data":null}],"metadata":{"agoraType":"vote"}}`,
		`{"contextId":"r","parts":[{"kind":"data","data":{"agentId":1}}],"metadata":{"agoraType":"vote"}}`,
		`{"contextId":"r","parts":[{"kind":"data","data":{"id":"r","voters":["a"]}}],"metadata":{"agoraType":"propose"}}`,
		`{"contextId":"r","contextId":"s","parts":[{"kind":"data","data":` + vote + `}],"metadata":{"agoraType":"vote"}}`,
	} {
		for _, version := range []agora.A2AVersion{agora.A2A03, agora.A2A10} {
			if round, c, err := agora.DecodeA2A(version, []byte(text)); refusal(err) != machine.CodeMalformed {
				t.Errorf("A2A %s, %s: %q %+v, %v", version, text, round, c, err)
			}
		}
	}
	if _, _, err := agora.DecodeA2A(agora.A2A03, []byte(`{"contextId":"r","parts":[{"data":`+vote+`}],"metadata":{"agoraType":"vote"}}`)); err == nil {
		t.Error("a part without its kind is data in A2A 0.3")
	}
	for _, text := range []string{
		``, `{}`, `{"method":"tools/list"}`, `{"method":"tools/call"}`, `{"method":"tools/call","params":{"name":"agora.vote"}}`,
		`{"method":"tools/call","params":{"name":"vote","arguments":{"roundId":"r","agentId":"a","choice":"yes"}}}`,
		`{"method":"tools/call","params":{"name":"agora.vote","arguments":{"agentId":"a","choice":"yes"}}}`,
		`{"method":"tools/call","params":{"name":"agora.propose","arguments":{"id":"r","voters":["a"],"quorum":null}}}`,
		`{"method":"tools/call","params":{"name":"agora.resolution","arguments":{"roundId":"r","outcome":"approved","resolvedAt":1}}}`,
		`{"method":"notifications/agora/resolution","params":{"resolution":{"outcome":"approved","resolvedAt":1}}}`,
	} {
		if _, round, c, err := agora.DecodeMCP([]byte(text)); refusal(err) != machine.CodeMalformed {
			t.Errorf("MCP, %s: %q %+v, %v", text, round, c, err)
		}
	}
	for _, text := range []string{``, `{}`, `{"error":{"code":-32602}}`, `{"result":{}}`, `{"result":{"content":[{"type":"text","text":"done"}]}}`, `{"result":{"structuredContent":{"ok":true}}}`} {
		if r, err := agora.DecodeMCPResult([]byte(text)); refusal(err) != machine.CodeMalformed {
			t.Errorf("a result, %s: %+v, %v", text, r, err)
		}
	}
}

func TestAResolutionIsSentAsTheRoundGivesIt(t *testing.T) {
	r := open(t)
	end := r.Evaluate(9000)
	message, err := agora.EncodeA2A(agora.A2A10, "m1", "r", end)
	if err != nil {
		t.Fatal(err)
	}
	if round, got, err := agora.DecodeA2A(agora.A2A10, message); err != nil || round != "r" || !reflect.DeepEqual(got, *end) {
		t.Fatalf("%q %+v, %v", round, got, err)
	}
	if message, err = agora.EncodeMCPResult(json.RawMessage(`7`), end); err != nil {
		t.Fatal(err)
	}
	if got, err := agora.DecodeMCPResult(message); err != nil || !reflect.DeepEqual(got, end) {
		t.Fatalf("%+v, %v", got, err)
	}
	onlyText := []byte(`{"id":7,"result":{"content":[{"type":"text","text":"{\"outcome\":\"timed-out\",\"resolvedAt\":9000}"}]}}`)
	if got, err := agora.DecodeMCPResult(onlyText); err != nil || got.Outcome != agora.TimedOut {
		t.Fatalf("%+v, %v", got, err)
	}
}

// FuzzMessages sends what has been read, and reads the same again.
func FuzzMessages(f *testing.F) {
	f.Add(`{"contextId":"r","parts":[{"kind":"data","data":{"agentId":"a","choice":"yes"}}],"metadata":{"agoraType":"vote"}}`)
	f.Add(`{"contextId":"r","parts":[{"data":{"id":"r","voters":["a"],"quorum":{"type":"count","value":1}}}],"metadata":{"agoraType":"propose"}}`)
	f.Add(`{"id":3,"method":"tools/call","params":{"name":"agora.veto","arguments":{"roundId":"r","agentId":"s","reason":"no"}}}`)
	f.Add(`{"method":"notifications/agora/resolution","params":{"roundId":"r","resolution":{"outcome":"vetoed","veto":{"agentId":"s"},"resolvedAt":1}}}`)
	f.Add(`{"method":"tools/call","params":{"name":"agora.propose","arguments":{"id":"r"}}}`)
	f.Fuzz(func(t *testing.T, text string) {
		for _, version := range []agora.A2AVersion{agora.A2A03, agora.A2A10} {
			round, c, err := agora.DecodeA2A(version, []byte(text))
			if err != nil {
				continue
			}
			again, err := agora.EncodeA2A(version, "m", round, c)
			if err != nil {
				t.Fatal(err)
			}
			if r, d, err := agora.DecodeA2A(version, again); err != nil || r != round || !equal(t, c, d) {
				t.Fatalf("%q %+v, then %q %+v, %v", round, c, r, d, err)
			}
		}
		id, round, c, err := agora.DecodeMCP([]byte(text))
		if err != nil {
			return
		}
		again, err := agora.EncodeMCP(id, round, c)
		if err != nil {
			t.Fatal(err)
		}
		if _, r, d, err := agora.DecodeMCP(again); err != nil || r != round || !equal(t, c, d) {
			t.Fatalf("%q %+v, then %q %+v, %v", round, c, r, d, err)
		}
	})
}

// equal compares contents as they are written: an action may be spelled anew.
func equal(t *testing.T, a, b agora.Content) bool {
	x, err := json.Marshal(a)
	y, err2 := json.Marshal(b)
	if err != nil || err2 != nil {
		t.Fatal(err, err2)
	}
	return string(x) == string(y)
}

// FuzzMCPResult wants a result refused as malformed, or read the same after it was sent on.
func FuzzMCPResult(f *testing.F) {
	f.Add(`{"result":{"structuredContent":{"acknowledged":true}}}`)
	f.Add(`{"result":{"structuredContent":{"outcome":"approved","resolvedAt":1,"tally":{"yesWeight":1e17,"noWeight":1e21,"votesCast":2}}}}`)
	f.Add(`{"result":{"content":[{"type":"text","text":"{\"outcome\":\"vetoed\",\"veto\":{\"agentId\":\"s\"}}"}]}}`)
	f.Fuzz(func(t *testing.T, text string) {
		r, err := agora.DecodeMCPResult([]byte(text))
		if err != nil && refusal(err) != machine.CodeMalformed {
			t.Fatal(err)
		}
		if err != nil || len(text) > 1<<16 { // escaped and written twice, a longer one may exceed the bound of a message
			return
		}
		again, err := agora.EncodeMCPResult(json.RawMessage(`1`), r)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := agora.DecodeMCPResult(again); err != nil || !reflect.DeepEqual(got, r) {
			t.Fatalf("%+v, then %+v, %v", r, got, err)
		}
	})
}
