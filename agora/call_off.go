package agora

import "github.com/deliberd/deliberd/internal/rules/toolcall"

// admitOwner makes the actor a vetoer of a tool call that their own agent has proposed, so that they can call it
// off. The same goes for whoever has asked for a push. It refuses anybody else with not_a_vetoer.
func (s *step) admitOwner(r *record) error {
	if r.Opening == nil { // a round from before version 4 keeps its rules
		return notAVetoer(s.Actor)
	}
	proposer, _, err := s.World.Principal(r.Proposal.ProposerID)
	if err != nil {
		return err
	}
	if r.Handover != nil && (proposer.ID == s.Actor || proposer.Owner == s.Actor) {
		return s.markHistory(r, []string{s.Actor})
	}
	if proposer.Owner != s.Actor {
		return notAVetoer(s.Actor)
	}
	if isCall, err := s.onToolCall(r); err != nil {
		return err
	} else if !isCall {
		return notAVetoer(s.Actor)
	}
	return s.markHistory(r, []string{s.Actor})
}

func (s *step) onToolCall(r *record) (bool, error) {
	action, err := s.Get([]byte(keyAction + r.id()))
	s.Work.Spend(len(action) / 50)
	_, isCall := toolcall.Read(action)
	return isCall, err
}

// addOwnersPin shows the passkey with which the proposer's owner calls off, if the rule pins one.
func (s *step) addOwnersPin(r *record, v *PanelView) error {
	rule, err := s.ruling(r)
	if err != nil || !v.Passkey {
		return err
	}
	proposer, _, err := s.World.Principal(r.Proposal.ProposerID)
	if pin := rule.Members[proposer.Owner]; pin != "" {
		if v.Passkeys == nil {
			v.Passkeys = map[string]string{}
		}
		v.Passkeys[proposer.Owner] = pin
	}
	return err
}
