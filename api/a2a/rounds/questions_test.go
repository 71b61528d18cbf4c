package rounds

import (
	"testing"
	"time"
)

func TestAnOldQuestionExpiresAndIsForgotten(t *testing.T) {
	t.Parallel()
	qs := questions{byToken: map[string][]question{}}
	add := func(token, id string, age time.Duration) {
		t.Helper()
		if q, err := qs.add(token, question{id: id, task: "round", actionID: "same", state: asked, at: time.Now().Add(-age)}); err != nil || q.id != id {
			t.Fatalf("%s: got %s, %v", id, q.id, err)
		}
	}
	add("gone", "a", 3*questionLife)
	add("kim", "b", questionLife+time.Second)
	if q, _ := qs.latest("kim", "round"); q.state != expired || qs.byToken["gone"] != nil {
		t.Errorf("the question is %s, and an unused token keeps %v", q.state, qs.byToken["gone"])
	}
	add("kim", "c", 0)
	if q, _ := qs.latest("kim", "round"); q.id != "c" || q.state != asked {
		t.Errorf("the latest question is %s, %s", q.id, q.state)
	}
}
