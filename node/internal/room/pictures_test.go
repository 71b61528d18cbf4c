package room

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/packdir"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestANeedAsksForAPictureOnlyIfThatIsTheJob(t *testing.T) {
	t.Parallel()
	for title, want := range map[string]string{"A poster to hang up": "image", "Print the posters": "list", "Bring the money": "budget"} {
		if got := resultKind(title); got != want {
			t.Errorf("%s: got %s, want %s", title, got, want)
		}
	}
}

// The rooms here have no host and no seats, so a call of the model would panic.
func TestNoPictureIsDrawnThatIsStoredPrivateOrOneTooMany(t *testing.T) {
	t.Parallel()
	painter, budget := new(llm.Client), new(coalition.Budget)
	for name, c := range map[string]struct {
		model  *llm.Client
		budget *coalition.Budget
		scope  coalition.Scope
		stored int
	}{
		"room_image_model":   {nil, budget, everybody, 0},
		"has no image model": {painter, nil, everybody, 0},
		"not public":         {painter, budget, self, 0},
		"as many pictures":   {painter, budget, everybody, host.MaxPictures},
		"stored already":     {painter, budget, everybody, 1},
	} {
		tx, stored := machinetest.Mem{}, make([]host.Picture, c.stored)
		r := &room{snapshot: replayed(), cfg: &Config{ImageModel: c.model, Read: func(f func(host.Reader) error) error { return f(host.Reader{Tx: tx}) }}}
		n := r.needs[0]
		if r.charter.Budget, n.scope = c.budget, c.scope; c.stored == 1 {
			stored[0] = host.Picture{Key: r.idOf("picture", n.commitment), Hash: "earlier"}
		}
		_ = machine.Save(tx, "pictures/", stored)
		if data, err := r.picture(context.Background(), r.members[0], n); err != nil || (data.Hash == "earlier") != (c.stored == 1) || data.text() != "" {
			t.Errorf("%s: got %+v: %v", name, data, err)
		}
	}
}

func TestAPaidPictureIsStoredAgainAfterAnElection(t *testing.T) {
	t.Parallel()
	failures := []error{errors.New("no leader"), nil, machine.Refuse(machine.CodeOutOfRange, "", "too many")}
	r := &room{snapshot: replayed(), cfg: &Config{Act: func(context.Context, string, any) (_ json.RawMessage, err error) {
		err, failures = failures[0], failures[1:]
		return json.RawMessage(`{"hash":"h"}`), err
	}}}
	if kept, err := r.storePicture(t.Context(), "key", llm.Picture{}); err != nil || kept.Hash != "h" {
		t.Errorf("it has stored %+v: %v", kept, err)
	}
	if _, err := r.storePicture(t.Context(), "key", llm.Picture{}); codeOf(err) != machine.CodeOutOfRange {
		t.Errorf("one too many: %v", err)
	}
}

func TestAPromptIsScreenedByTheCoreAndThePack(t *testing.T) {
	t.Parallel()
	s := replayed()
	source, err := packdir.Load("testdata/outing")
	if err == nil {
		policy := `{"id":"no-fireworks","applies_to":["coalition.observe"],"when":{"any_text_matches":["fireworks"]},"then":"escalate","explain":"Ask first."}`
		s.pack, err = pack.Read(append([]byte(`{"policies":[`+policy+`],`), source.Text[1:]...))
	}
	if err != nil {
		t.Fatal(err)
	}
	for prompt, want := range map[string]string{"A poster": "", "A poster with mia@example.org": "no-contact-details-in-room", "A poster of fireworks": "no-fireworks"} {
		if got := s.screenPrompt(prompt, nil); got != want {
			t.Errorf("%s: got %q, want %q", prompt, got, want)
		}
	}
}

func TestAnImagesSourceFollowsFromItsHashAlone(t *testing.T) {
	t.Parallel()
	for i := range 200 {
		data := resultData{Hash: fmt.Sprintf("%x", sha256.Sum256([]byte{byte(i)})), Alt: "A kite", Width: 1024, Height: 1024}
		sent := document{Result: 1, Kind: kindImage, Components: data.tree(kindImage, "A poster"), Data: canon.MustMarshal(data)}.observe()
		if got := readDocument(sent, catalogOf(nil)); !strings.Contains(string(got.Data), `"image":{"src":"/v1/room/media/`+data.Hash+`"}`) || steward.Core().ReviewQuery(sent.Content, nil).Action != steward.Allow {
			t.Fatalf("%s is held, or shown as %s", sent.Content, got.Data)
		}
	}
	if got := string(withSource([]byte(`{"hash":"../log","image":{"src":"/v1/log"}}`))); got != `{"hash":"../log"}` {
		t.Errorf("the data model is %s", got)
	}
}

func TestOnlyPresentMembersViewARoom(t *testing.T) {
	t.Parallel()
	s := replayed(&event{from: "p2", body: coalition.Leave{}}, &event{from: "business-1", body: coalition.Join{}})
	s.tasks.enrolled = map[string]bool{"business-1": true}
	for participant, want := range map[string]bool{"p1": true, "p2": false, "p3": false, "business-1": false} {
		if got := s.viewer(participant) != nil; got != want {
			t.Errorf("%s: got %t", participant, got)
		}
	}
}

func TestAStoredPageIsNotServedAsOne(t *testing.T) {
	t.Parallel()
	w := httptest.NewRecorder()
	err := pictureFile{jpeg: []byte("<html>")}.write(w, httpapi.New(httpapi.Agent, nil))
	for name, want := range map[string]string{"Content-Type": "image/jpeg", "X-Content-Type-Options": "nosniff", "Content-Security-Policy": "default-src 'none'; sandbox", "Cache-Control": "no-store"} {
		if got := w.Header().Get(name); got != want || err != nil {
			t.Errorf("%s is %q: %v", name, got, err)
		}
	}
}
