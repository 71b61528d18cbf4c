// The core reports the progress of the log through hooks. They wake the features that wait for it.

package node

import (
	"strings"
	"sync/atomic"

	"github.com/deliberd/deliberd/api/a2a/rounds"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/node/hosting"
	"github.com/deliberd/deliberd/node/internal/room"
)

// watchers exists before the features do, because the core applies entries as soon as it is connected.
type watchers struct {
	isFinal func(seq uint64) bool

	rounds  rounds.Changes
	hosting atomic.Pointer[hosting.Service] // nil until it is mounted
	rooms   atomic.Pointer[room.Service]    // likewise

	touched atomic.Bool   // the batch that is being reported has changed a Coalition
	pending atomic.Uint64 // the last entry of such a batch, until it is final
}

func changesCoalition(r fsm.Record) bool { return strings.HasPrefix(r.Type, host.Name+".") }

func (w *watchers) ordered(r fsm.Record) {
	if changesCoalition(r) {
		w.touched.Store(true)
	}
	w.rounds.Notify(r.Subject)
}

func (w *watchers) applied(seq uint64) {
	if w.touched.Swap(false) {
		w.pending.Store(seq)
		w.wakeCoalitions()
	}
}

func (w *watchers) attested(r fsm.Record) {
	w.rounds.Notify(r.Subject)
	if r.Type != "coalition.accepted" {
		return
	}
	if served := w.hosting.Load(); served != nil {
		served.Changed(r.Subject)
	}
	if rooms := w.rooms.Load(); rooms != nil {
		rooms.Changed(r.Subject)
	}
}

// wakeCoalitions wakes the readers of Coalition logs while changes to those become final.
func (w *watchers) wakeCoalitions() {
	seq, served := w.pending.Load(), w.hosting.Load()
	if seq == 0 || served == nil {
		return
	}
	if w.isFinal(seq) {
		w.pending.CompareAndSwap(seq, 0)
	}
	served.Grew()
}
