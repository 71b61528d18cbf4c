package agora

import (
	"github.com/deliberd/deliberd/internal/rules/moves"
	"github.com/deliberd/deliberd/machine"
)

var _ = machine.DeclareQuery(table, "moves", moves.Summary, (*step).moves)

// moves tries every action in a round.
func (s *step) moves(p moves.Params) (moves.List, error) {
	r, err := s.findReadable(p.Subject)
	if refusal, refused := machine.IsRefusal(err); refused {
		return s.movesWithoutRound(p, refusal)
	}
	if err != nil {
		return moves.List{}, err
	}
	delegate, err := s.sampleDelegate(r)
	if err != nil {
		return moves.List{}, err
	}
	round, reason := moves.Fields{"roundId": r.id()}, moves.Fields{"reason": moves.Text}
	// A rule can ask for a reason, and a yes with a passkey must name the call.
	ballots := []moves.Fields{nil, reason, {"call_sha256": r.ActionHash}, {"call_sha256": r.ActionHash, "reason": moves.Text}}
	vote := func(choice Choice) moves.Candidate {
		return moves.Of(KindVote, moves.Fields{"roundId": r.id(), "choice": choice}).As(string(choice)).With(ballots...)
	}
	return moves.Accepted(s.Step, p.KID,
		vote(Yes), vote(No), vote(Abstain),
		moves.Of(KindVote, moves.Fields{"roundId": r.id(), "choice": Yes, "emergency": true}).As("emergency").With(ballots...),
		moves.Of(KindVeto, round).With(reason),
		moves.Of(KindDelegate, round).With(moves.Fields{"to": delegate}),
		moves.Of(KindRevoke, round),
		moves.Of(KindEvaluate, round),
		moves.Of(KindAcknowledge, round))
}

// movesWithoutRound is for an emergency, which outlives its round and also reaches members who may not read that.
func (s *step) movesWithoutRound(p moves.Params, unread *machine.Refusal) (moves.List, error) {
	list, err := moves.Accepted(s.Step, p.KID, moves.Of(KindAcknowledge, moves.Fields{"roundId": p.Subject}))
	if err == nil && len(list.Moves)+len(list.Blocked) == 0 {
		return list, unread
	}
	return list, err
}

// sampleDelegate is another voter who has not delegated. Without one, every chain of delegations leads to the reader.
func (s *step) sampleDelegate(r *record) (delegate string, _ error) {
	err := machine.EachRecord(s.Tx, keyVoter+r.id()+nul, "", func(id string, seat *voter) (bool, error) {
		if id != s.Actor && seat.Delegate == "" {
			delegate = id
		}
		return delegate == "", nil
	})
	return delegate, err
}
