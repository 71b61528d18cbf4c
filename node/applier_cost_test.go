package node

import (
	"testing"

	"github.com/deliberd/deliberd/internal/base/sign"
)

func TestAnActionsBodyCannotMakeItPassForCheap(t *testing.T) {
	for kind, want := range map[string]bool{"agora.vote": true, "deliberatic.resolve": false} {
		text, err := sign.Action{Kind: kind, Body: []byte(`{"kind":"acp.respond"}`)}.Encode()
		if got := (applier{}).Cheap(text); err != nil || got != want {
			t.Errorf("%s: cheap is %t, %v", kind, got, err)
		}
	}
}
