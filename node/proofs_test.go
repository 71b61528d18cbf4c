package node

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
)

func TestAnAnswerIsProvenInItsOwnEntryUnderTheWantedNote(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t)}
	y.start()
	prove := func(answer api.Answer, note string) string {
		t.Helper()
		p, err := y.As(y.Operator).Prove(y.Ctx, api.Wanted{Action: answer.ActionID, Note: note})
		if err != nil {
			t.Fatal(err)
		}
		var entry fsm.Record
		if err := json.Unmarshal(p.Leaf.Text, &entry); err != nil || entry.Seq != answer.Seq {
			t.Fatalf("the proof shows entry %d, want %d (%v)", entry.Seq, answer.Seq, err)
		}
		return p.Leaf.Note
	}
	var answers []api.Answer
	var notes []string
	var before attest.Head
	for i := range 10 { // more entries than the cache holds
		answers = append(answers, y.Do("op", "agora.propose", object{"id": fmt.Sprint("r", i), "action": object{}, "voters": []string{"op"}, "quorum": object{"type": "count", "value": 1}}))
		notes = append(notes, prove(answers[0], ""))
		_, head, err := attest.ReadHead(notes[i])
		if err != nil || head.Size <= before.Size {
			t.Fatalf("the note after write %d is not the latest (%v)", i, err)
		}
		before = head
	}
	for i, answer := range answers {
		if prove(answer, ""); prove(answer, notes[i]) != notes[i] {
			t.Errorf("answer %d is not proven under the given note", i)
		}
	}
}
