package room

import (
	"context"
	"testing"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

// laggingHost learns of a secret's end just when the room is read.
type laggingHost struct {
	Host
	refusal error
}

func (h *laggingHost) Destination(context.Context, a2a.Redemption) (a2a.Created, error) {
	return a2a.Created{}, h.refusal
}

func (h *laggingHost) read(func(host.Reader) error) error {
	h.refusal = machine.Refuse(host.CodeBadInvitation, "", "replaced")
	return nil
}

func TestASecretThatEndsWhileTheRoomIsReadAdmitsNobody(t *testing.T) {
	lagging := new(laggingHost)
	h := routes{Service: New(Config{Host: lagging, Read: lagging.read, CatchUp: context.Context.Err})}
	if _, err := h.behind(t.Context(), request{}, a2a.Redemption{Invitation: "old"}); codeOf(err) != machine.CodeNotFound {
		t.Errorf("got %v", err)
	}
}
