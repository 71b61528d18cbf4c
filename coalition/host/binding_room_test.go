package host_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
)

func TestARoomTakesTheFirstSixTemplatesOnceAndAnotherCoalitionAll(t *testing.T) {
	w, _ := roomWorld(t)
	var templates []string
	for i := range 8 {
		templates = append(templates, fmt.Sprintf(`{"id": "t%d", "title": "Job %[1]d", "description": "Detail %[1]d"}`, i))
	}
	w.Must("op", host.KindInstallPack, host.InstallPack{Pack: json.RawMessage(`{"name": "fair", "version": "1.0.0",
		"roles": [{"id": "lead", "may": ["charter", "offer", "decide"]}], "task_templates": [` + strings.Join(templates, ",") + `]}`)})
	for _, c := range []struct {
		who  string
		room bool
		want int
	}{{"p1", true, 6}, {"p2", false, 8}} {
		charter := fairCharter("1.0.0", "lead")
		charter["deciders"] = []string{c.who}
		var made host.Created
		decode(t, w.Must(w.nodes[0], host.KindCreate, host.Create{Charter: text(charter), Invitations: []host.Invited{{Participant: c.who, Key: x(secret(t, "invitation of "+c.who))}}}), &made)
		w.signAll()
		id := made.Coalition
		if c.room {
			w.Must(w.nodes[0], host.KindOpenRoom, host.OpenRoom{Coalition: id, Settings: json.RawMessage("{}"), SeatKey: canonHash("key"), Secrets: "encrypted"})
		}
		w.joinAs(id, c.who, "lead")
		w.must(id, c.who, w.consent(id, coalition.SubjectCharter, id, 1))
		w.signAll()
		w.Must(w.nodes[0], host.KindOriginate, host.Originate{Coalition: id, Type: coalition.TypeCharter, Payload: text(charter)})
		w.signAll()
		w.must(id, c.who, w.consent(id, coalition.SubjectCharter, id, 2))
		w.signAll()

		var metadata struct {
			Needs map[string]struct{ Detail string }
		}
		shown, err := w.read().PackMetadata(id, c.who)
		if err != nil || json.Unmarshal(shown, &metadata) != nil {
			t.Fatalf("%s: %v", shown, err)
		}
		var got, want []string
		err = w.read().Log(id, coalition.HostParticipant, 0, func(d host.Delivery) (bool, error) {
			if n, is := d.Message.Body().(coalition.Need); is {
				got = append(got, n.Description+", "+metadata.Needs[n.NeedID].Detail)
			}
			return true, nil
		})
		for i := range c.want {
			want = append(want, fmt.Sprintf("Job %d, Detail %[1]d", i))
		}
		if err != nil || !slices.Equal(got, want) || len(metadata.Needs) != c.want {
			t.Errorf("room %t: the needs are %q, and the feed describes %d: %v", c.room, got, len(metadata.Needs), err)
		}
	}
}
