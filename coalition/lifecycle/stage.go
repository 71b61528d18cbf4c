package lifecycle

import "github.com/deliberd/deliberd/coalition"

// Stage is where a Coalition stands. It rules messages about the Coalition;
// those about a task are ruled by the task's [Status].
type Stage string

// The stages, in order. Replanning leads back to Negotiate.
const (
	StageGerminate Stage = "Germinate" // required roles are not all held yet
	StageGather    Stage = "Gather"    // needs and offers come in; the last stage to join in
	StageNegotiate Stage = "Negotiate" // every task that is left is being planned
	StageDecide    Stage = "Decide"    // a plan or a tension waits for its deciders
	StageAct       Stage = "Act"       // something is decided and waits for commitments
	StageLive      Stage = "Live"      // every commitment asked for is approved
	StageDissolve  Stage = "Dissolve"  // the end
)

// checkStage is the first half of step 8. Types that only the host may send
// pass when a member sends them: that is refused as not_authorized.
func (s *state) checkStage(e *Event) error {
	host := e.From == coalition.HostParticipant
	var ok bool
	switch {
	case e.Type == coalition.TypeLeave, host && e.Type == coalition.TypeDissolve:
		ok = true
	case s.head.Stage == StageDissolve:
		ok = false
	case e.Type == coalition.TypeJoin:
		ok = s.head.Charter > 0 && (e.LateJoin || s.head.Stage == StageGerminate || s.head.Stage == StageGather)
	case e.Type == coalition.TypeDecide && !host:
		d, err := payload[coalition.Decide](e)
		if err != nil {
			return err
		}
		ok = d.Subject.Kind == coalition.SubjectCharter || s.head.Stage != StageGerminate
	default:
		ok = e.Type == coalition.TypeCharter || !sends(host, e.Type) || s.head.Stage != StageGerminate
	}
	if !ok {
		return refuse(coalition.StageMismatch, "the Coalition takes no %s in stage %s", e.Type, s.head.Stage)
	}
	return nil
}

// advance moves the stage on, or back, by what has become of the tasks.
func (s *state) advance() {
	n := s.head.Tasks
	left := n[StatusOpen] + n[StatusNegotiating] + n[StatusProposed] + n[StatusDecided] + n[StatusCommitted]
	switch {
	case s.head.Stage == StageDissolve:
	case left > 0 && left == n[StatusNegotiating]:
		s.head.Stage = StageNegotiate
	case s.head.Stage == StageAct && s.head.Assigned == 0 && n[StatusCommitted] > 0:
		s.head.Stage = StageLive
	}
}

func (s *state) dissolve(e *Event, _ coalition.Dissolve) error {
	if err := s.checkScope(e, nil); err != nil {
		return err
	}
	s.head.Stage = StageDissolve // what was not done reads as withdrawn from now on
	return nil
}

func (s *state) tool(e *Event, _ coalition.Tool) error { return s.checkScope(e, nil) }

func (s *state) observe(e *Event, _ coalition.Observe) error { return s.checkScope(e, nil) }
