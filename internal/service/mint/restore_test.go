package mint

import (
	"testing"

	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/machine"
)

func TestAThingIsRestoredOnlyWithItsOwnersApproval(t *testing.T) {
	t.Parallel()
	owner, slot := throwawayKey(), span("09:00-10:00")
	thing, err := New(mintconfig.Config{Template: mintconfig.Resource, Name: "Bench", Windows: []mintconfig.Window{{Start: 540, End: 660}}, Duration: 60, Limit: 2}, nil, owner.Public(), "ana")
	if err != nil {
		t.Fatal(err)
	}
	kept := State{Approval: signed(throwawayKey(), thing.Manifest.Approval()), Holds: []Hold{{ID: "h", Span: slot, Status: Held}}}
	if no, _ := machine.IsRefusal(thing.Restore(kept)); no == nil || no.Code != CodeNotApproved {
		t.Errorf("a stranger's approval gets %v", no)
	}
	kept.Approval = signed(owner, thing.Manifest.Approval())
	if err := thing.Restore(kept); err != nil {
		t.Fatal(err)
	}
	client, err := thing.Connect(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	_, err = client.Hold(t.Context(), slot, nil)
	if no, _ := machine.IsRefusal(err); no == nil || no.Code != CodeNoSlot {
		t.Errorf("holding a restored hold's slot gets %v", err)
	}
}
