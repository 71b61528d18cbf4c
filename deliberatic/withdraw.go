package deliberatic

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// WithdrawBody takes back an argument of one's own, a position or another.
type WithdrawBody struct {
	Round    string `json:"round" is:"ulid" doc:"The round's id."`
	Argument string `json:"argument" is:"ulid" doc:"Id of an argument of one's own."`
	Final    bool   `json:"final,omitempty" doc:"Also declare that you have nothing more to add in this phase."`
}

// Withdrawal is the data of deliberatic.withdrawn.
type Withdrawal struct {
	Round    string `json:"round"`
	Argument string `json:"argument"`
	Agent    string `json:"agent"`
}

// withdraw marks an argument as withdrawn: it stays on record and counts no
// more, see live. Its author may argue anew within what is left of his share.
func (s *step) withdraw(body WithdrawBody) (Answer, error) {
	if err := s.enter(body.Round, PhaseCollecting); err != nil {
		return Answer{}, err
	}
	arg, err := s.ownArgument(body.Argument)
	if err != nil {
		return Answer{}, err
	}
	if err := s.unsupported(arg); err != nil {
		return Answer{}, err
	}
	for _, e := range arg.edges() {
		target, err := s.argument(s.round.ID, e.To)
		if err != nil {
			return Answer{}, err
		}
		if err := s.Delete(s.said(target, e.Relation)); err != nil {
			return Answer{}, err
		}
	}
	if arg.Kind == PositionKind {
		if err := s.vacate(arg); err != nil {
			return Answer{}, err
		}
	}
	arg.Withdrawn = s.Now
	if err := s.amend(arg); err != nil {
		return Answer{}, err
	}
	s.emit("deliberatic.withdrawn", Withdrawal{Round: s.round.ID, Argument: arg.ID, Agent: s.Actor})
	if err := s.acted(s.Actor, body.Final); err != nil {
		return Answer{}, err
	}
	return s.answer(arg.ID)
}

// unsupported refuses to take back what others stand behind: they had no reason
// to say it themselves, and might have no time left to.
func (s *step) unsupported(arg *Argument) error {
	return machine.Each(s.Tx, s.saidBy("", arg, Support), "", func(author string, by []byte) (bool, error) {
		return false, machine.Refuse(CodeSupported, "let it stand and reject it if it is proposed, or ask them to withdraw their support", "%s supports %s with %s", author, arg.ID, by).With("support", string(by))
	})
}

// vacate lets somebody give the position's answer anew, and its author another one.
func (s *step) vacate(arg *Argument) error {
	m, err := s.member(s.round.ID, s.Actor)
	if err != nil {
		return err
	}
	m.Position, m.Withdrew = "", true
	if err := s.saveMember(m); err != nil {
		return err
	}
	s.state.Positions--
	return s.Delete(key('h', s.round.ID, arg.AnswerHash))
}

// said is the key of what the actor has said about an argument. About a position
// it is about the answer, whoever gives that: see live.
func (s *step) said(about *Argument, rel Relation) []byte { return s.saidBy(s.Actor, about, rel) }

func (s *step) saidBy(author string, about *Argument, rel Relation) []byte {
	return key('u', s.round.ID, cmp.Or(about.AnswerHash, about.ID), string(rel), author)
}

// live are the arguments that have not been withdrawn, with the edges between them.
// What was said about a withdrawn position holds for the one that gives the same
// answer now, so that nobody sheds challenges by stating it anew. Nobody speaks
// about his own position that way either.
func live(args []*Argument) []*Argument {
	if !slices.ContainsFunc(args, func(a *Argument) bool { return a.Withdrawn != 0 }) {
		return args
	}
	byID, byAnswer := map[string]*Argument{}, map[string]*Argument{}
	for _, a := range args {
		byID[a.ID] = a
		if a.canWin() {
			byAnswer[a.AnswerHash] = a
		}
	}
	var out []*Argument
	for _, a := range args {
		if a.Withdrawn != 0 {
			continue
		}
		now := func(to string) string {
			about := byID[to]
			if about == nil || about.Withdrawn == 0 {
				return to
			}
			if about = byAnswer[about.AnswerHash]; about == nil || about.Author == a.Author {
				return ""
			}
			return about.ID
		}
		standing := *a
		standing.Target, standing.Refs = now(a.Target), nil
		for _, ref := range a.Refs {
			if ref.To = now(ref.To); ref.To != "" {
				standing.Refs = append(standing.Refs, ref)
			}
		}
		out = append(out, &standing)
	}
	return out
}

// present finds an argument that has not been withdrawn.
func (s *step) present(id string) (*Argument, error) {
	arg, err := s.argument(s.round.ID, id)
	switch {
	case err != nil:
		return nil, err
	case arg == nil:
		return nil, machine.Refuse(CodeMissingArgument, "deliberatic.get lists the arguments", "there is no argument %q in round %s", id, s.round.ID).With("argument", id)
	case arg.Withdrawn != 0:
		return nil, machine.Refuse(CodeWithdrawn, "speak about what stands: deliberatic.get lists it", "argument %s has been withdrawn", id).With("argument", id)
	}
	return arg, nil
}
