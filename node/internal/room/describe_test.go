package room

import (
	"testing"

	"github.com/deliberd/deliberd/coalition"
)

func TestOnlyTheRoomsOwnTalkIsAutomatic(t *testing.T) {
	r := &room{snapshot: &snapshot{id: "01J00000000000000000000000"}}
	for _, id := range []string{r.idOf("talk", 0, 1, "p1"), newID()} {
		r.events = append(r.events, &event{id: id, from: "p1", scope: everybody, body: coalition.Say{Text: "Hello"}})
	}
	if lines := r.lines(anybody); len(lines) != 2 || !lines[0].Automatic || lines[1].Automatic {
		t.Errorf("the model's line and a client's line are %+v", lines)
	}
}
