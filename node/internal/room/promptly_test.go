package room

import (
	"context"
	"errors"
	"testing"
)

func TestALaggingNodeCatchesUpBeforeItReadsAChange(t *testing.T) {
	t.Parallel()
	behind := errors.New("this node is behind")
	h := &routes{Service: New(Config{CatchUp: func(context.Context) error { return behind }})}
	for _, in := range []SayRequest{{Text: "Again", Needs: []string{"n"}}} {
		if _, err := h.sayPromptly(&caller{room: &room{cfg: &h.cfg}}, t.Context(), in); err != behind {
			t.Errorf("%+v: %v", in, err)
		}
	}
}
