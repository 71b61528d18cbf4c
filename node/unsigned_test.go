// A node that signs nothing must still serve its clients.

package node

import (
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/registry"
)

func TestAnUnsignedNodeAnswersWithoutAttestation(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t)}
	y.cfg.Unsigned = true
	var err error
	y.Node, err = Start(y.Ctx, y.cfg)
	y.Must(err)
	y.Register("ada")
	c := y.As(y.Who("op"))
	answer, err := c.Do(y.Ctx, string(registry.KindRevoke), registry.Revoke{ID: "ada", Reason: "left"})
	if y.Must(err); answer.Finality != api.Ordered {
		t.Errorf("the response is %s", answer.Finality)
	}
	y.Must(c.Query(y.Ctx, string(registry.QueryGet), object{"id": "ada"}, nil))
	for r, err := range c.Events(y.Ctx, 0, false) {
		if y.Must(err); r.Seq == answer.Seq {
			return
		}
	}
	t.Error("the stream lacks the action's event")
}
