// A released type is declared in this package, which the parts cannot import. So a part has a twin of it, and these
// conversions stop compiling if the two differ.

package raftpath

import (
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/catchup"
)

func (v nodeView) applyEntry(tx machine.Tx, prepared any) (apply.Outcome, error) {
	o, err := v.p.cfg.Applier.Apply(tx, prepared)
	return apply.Outcome(o), err
}

func (v nodeView) onProgress(progress catchup.Progress) {
	if v.p.cfg.OnProgress != nil {
		v.p.cfg.OnProgress(Progress(progress))
	}
}

// reportOutcomes calls a hook of [Config], which may be nil.
func reportOutcomes(hook func([]Outcome), outcomes []apply.Outcome) {
	if hook == nil {
		return
	}
	converted := make([]Outcome, len(outcomes))
	for i, o := range outcomes {
		converted[i] = Outcome(o)
	}
	hook(converted)
}
