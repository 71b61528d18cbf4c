package timeline

import (
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// Reader is a principal with the key of its request, in one state.
type Reader struct {
	activity.Reader
	fsm      *fsm.FSM
	tx       machine.Tx
	ctx      machine.Ctx
	overseen map[string]bool
}

// NewReader looks up what the key adds to the principal's rights. kid may be empty.
func NewReader(f *fsm.FSM, tx machine.Tx, principal, kid string) (*Reader, error) {
	_, ctx, err := f.View(tx, registry.Name)
	if err != nil {
		return nil, err
	}
	who, err := activity.ReaderOf(ctx.World, principal, kid)
	return &Reader{Reader: who, fsm: f, tx: tx, ctx: ctx, overseen: map[string]bool{}}, err
}

// MayRead is [fsm.FSM.MayRead], and also admits the reader to the activity of those whom it oversees.
func (r *Reader) MayRead(rec fsm.Record) (bool, error) {
	if rec.Restricted {
		if may, err := r.oversees(r.Overseen(eventOf(rec))); may || err != nil {
			return may, err
		}
	}
	return r.fsm.MayRead(r.tx, r.ID, rec)
}

func (r *Reader) oversees(id string) (may bool, err error) {
	may, known := r.overseen[id]
	if !known && id != "" {
		may, err = r.Oversees(r.ctx.World, id)
		r.overseen[id] = may
	}
	return may, err
}
