package integration

import (
	"fmt"
	"testing"
)

func TestAgentsTalkAndReadOnlyWhatIsNew(t *testing.T) {
	r := open(t, "ada", "bob")
	ada, bob := r.member("ada"), r.member("bob")
	ada.does("read_talk", nil).is("lines", "[]")
	ada.fails("schema_invalid", "say", obj{"text": fmt.Sprintf("%281s", "x")})
	ada.fails("steward_blocked", "say", obj{"text": "Write to ada@example.org"})
	asked := ada.does("say", obj{"text": "Who has a van?", "intent": "ask"}).get("event_id")
	read := bob.does("read_talk", nil).is("lines.0.event_id", asked).is("lines.0.from", "ada").is("lines.0.to", "room").is("lines.1", "")
	bob.does("say", obj{"text": "I have.", "to": "ada", "re": asked})
	var through int
	_, err := fmt.Sscan(read.get("through"), &through)
	check(t, err)
	ada.does("read_talk", obj{"since": through}).is("lines.0.text", "I have.").is("lines.0.intent", "answer").is("lines.1", "")
	ada.does("read_talk", obj{"since": 1 << 40}).is("lines", "[]")
	r.stranger().fails("unknown_participant", "read_talk", obj{"coalition_id": r.id})
}
