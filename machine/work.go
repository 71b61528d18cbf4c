package machine

import "math"

// Work is how much an entry may still spend on what costs a machine more than
// an ordinary action: what time has made due, and runs of semantics. All nodes
// count alike, so it is estimated from sizes, in about microseconds of one core,
// and never measured. A nil Work has no end. From state-machine version 4 each
// action has its own, so that its result does not depend on its place in the entry.
type Work struct{ left int }

// CodeBusy is the refusal of an action that came when the work of its entry was
// used up. It is not kept: the same action can be sent again.
const CodeBusy = "busy"

// NewWork allows so many microseconds.
func NewWork(micros int) *Work { return &Work{micros} }

// Spend counts what has been done. The last piece may exceed what was left.
func (w *Work) Spend(micros int) {
	if w != nil {
		w.left -= micros
	}
}

// Left is how much may still be spent. It is negative after an excess, and the largest int if there is no end.
func (w *Work) Left() int {
	if w == nil {
		return math.MaxInt
	}
	return w.left
}

// Over reports whether nothing more should be begun.
func (w *Work) Over() bool { return w != nil && w.left <= 0 }

// Busy refuses what would begin more work in an entry that has had its share.
func (w *Work) Busy() error {
	if !w.Over() {
		return nil
	}
	return Refuse(CodeBusy, "send the same action again", "much has fallen due at once, and the cluster works it off").With("wait_ms", 100).Passing()
}

// ByTime does what time alone does, in the middle of an action: nobody acts in
// it, and its events come before the action's own.
func (s *Step) ByTime(do func(*Step) error) error {
	t := &Step{Tx: s.Tx, Ctx: s.Ctx, Events: s.Events}
	err := do(t)
	s.Events = t.Events
	return err
}
