package hosting

import (
	"bytes"
	"testing"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
)

func TestNodesThatKnowNoMoreThanTheyMustPassAllTests(t *testing.T) {
	t.Parallel()
	l := newLab(t, 3, nil)
	for id, err := range l.failures() {
		t.Errorf("%s: %v", id, err)
	}
	if err := l.nodes[0].read(func(r host.Reader) error {
		rooms, _, err := r.Open("", 1)
		if err == nil {
			var waiting []host.Queue
			if waiting, err = r.Undelivered(rooms[0], l.nodes[0].id); len(waiting) != 0 {
				t.Error("agents at addresses that lead nowhere are to be called")
			}
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	// Any node hands out the whole log, in several readings.
	var rooms []string
	if err := l.nodes[0].read(func(r host.Reader) (err error) {
		rooms, _, err = r.Open("", 2)
		return err
	}); err != nil || len(rooms) != 1 {
		t.Fatal(rooms, err)
	}
	for i, who := range []string{"p1", "p2", coalition.HostParticipant} {
		log := growing{grow: func() {
			if _, err := l.nodes[i].Originate(t.Context(), rooms[0], a2a.Event{Type: coalition.TypeTool, Payload: []byte(tool)}); err != nil {
				t.Error(err)
			}
		}}
		if err := l.nodes[i].Export(t.Context(), a2a.Caller{CoalitionID: rooms[0], Participant: who}, &log); err != nil {
			t.Fatal(err)
		}
		size := log.Len()
		if head, err := coalition.CheckExport(&log.Buffer, coalition.Check{}); err != nil || head.Size < 100 || size <= exportSize {
			t.Errorf("%s: %d entries in %d bytes: %v", who, head.Size, size, err)
		}
	}
}

const tool = `{"seat":"host","agent":"gardener","tool":"model:plan","args":"","result":"","status":"done","ms":0,"refs":[]}`

// growing is a reader whose log goes on while it is written.
type growing struct {
	bytes.Buffer
	grow func()
}

func (g *growing) Write(p []byte) (int, error) {
	g.grow()
	return g.Buffer.Write(p)
}
