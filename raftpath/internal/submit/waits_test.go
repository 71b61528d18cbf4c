package submit

import (
	"bytes"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
)

// These tests check that waiting actions are answered and shared in turn.

// wordsOf takes each word of an entry for an action.
type wordsOf struct{ apply.Inspector }

func (wordsOf) Actions(entry []byte) [][]byte { return bytes.Fields(entry) }

func TestAnActionThatItsEntryDefersGoesOnWaiting(t *testing.T) {
	var s Waits
	ran, deferred := s.Add([]byte("ran"), &Sender{}), s.Add([]byte("deferred"), &Sender{})
	entry := []byte("ran deferred")
	s.AnswerAll(wordsOf{}, 0, []apply.Outcome{{Seq: 1, Answers: [][]byte{[]byte("done"), []byte("busy")},
		Deferred: []int{1}}}, [][]byte{entry})
	if len(ran.applied) != 1 || len(deferred.applied) != 0 {
		t.Errorf("they have %d and %d answers", len(ran.applied), len(deferred.applied))
	}
}

func TestOperatorsAndTheirActorsTakeTurnsInSharing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Waits
		for _, action := range []string{"x/a 1", "x/a 2", "x/b 1", "y/c 1", "y/c 2", "y/d 1", "y/c 3"} {
			s.Add([]byte(action), &Sender{action[:1], action[2:3]})
			time.Sleep(time.Second)
		}
		s.Add([]byte("of another node"), nil)
		var got []string
		for action := s.ToShare(0, 2*time.Second); action != nil; action = s.ToShare(0, 2*time.Second) {
			got = append(got, string(action))
		}
		if want := []string{"x/a 1", "y/c 1", "x/b 1", "y/d 1", "x/a 2", "y/c 2"}; !slices.Equal(got, want) {
			t.Errorf("%q are shared, want %q", got, want)
		}
	})
}
