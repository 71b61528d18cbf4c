package deliberatic

// The result of an action tells an author what its evidence weighs, and warns where that would surprise it.

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/semantics"
)

// tellWeight says what the argument weighs, and that it moves nothing if that is 0.
func (s *step) tellWeight(out *Answer) error {
	arg, err := s.argument(s.round.ID, out.Argument)
	if err != nil || arg.Withdrawn != 0 {
		return err
	}
	if s.round.Method == Merit { // its weight depends on findings and measurements that are still to come
		if slices.ContainsFunc(arg.Evidence, func(e Evidence) bool { return e.Value != nil && e.Source != OpinionSource }) {
			out.Note = "The values are on record, but under merit only checked quotations and measurements add weight."
		}
		return nil
	}
	w, err := s.round.weigh(arg.Evidence)
	nano := semantics.Nano(w)
	out.Weight = &nano
	votes := s.round.Influence == OneVote && arg.Kind != ChallengeKind // holding an answer is half a vote
	if nano == 0 && !votes && (out.Phase == PhaseCollecting || out.Phase == PhasePrepare) {
		out.Note = "It weighs nothing and so moves no strength by itself: bring evidence with a value, with deliberatic.evidence."
	}
	return err
}

// tellLowered says so if the argument weighs less than it did with its earlier evidence.
func (s *step) tellLowered(out Answer, earlier []Evidence) (Answer, error) {
	if s.Version < feature.LoweredWeights || usesVoices(s.round.Method) {
		return out, nil
	}
	before, err := s.round.weigh(earlier)
	if *out.Weight < semantics.Nano(before) {
		out.Note = fmt.Sprintf("This evidence has lowered the argument's weight from %.4g to %.4g, because the round's method "+
			"multiplies the items. Under the method merit, further evidence lowers no weight unless it is false.",
			before, float64(*out.Weight)/nanoPerUnit)
	}
	return out, err
}
