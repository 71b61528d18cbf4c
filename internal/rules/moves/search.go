package moves

// A search tries each candidate with its samples, and with the reader's passkeys if the handler asks for one.

import (
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// Work in microseconds. Each choice of each kind has its own allowance, so no flood of arguments can hide a vote.
const (
	allowance = 100_000
	trialWork = 200 // besides what the handler counts
)

// keyCodes are the refusals that another key or a passkey could avoid.
var keyCodes = []string{passkey.CodeRequired, authority.CodeWrongKey, authority.CodeLateKey}

type search struct {
	judge    scratch.Judge
	passkeys []authority.Passkey
	spent    map[string]int // by [Candidate.account]
	list     List
}

// Accepted lists the candidates that would be accepted from the reader of a query.
func Accepted(step *machine.Step, kid string, candidates ...Candidate) (List, error) {
	judge, err := scratch.JudgeOver(step.World, step.Actor, kid)
	if err != nil {
		return List{}, err
	}
	passkeys, err := authority.PasskeysOf(step.World, step.Actor)
	if err != nil {
		return List{}, err
	}
	s := search{judge: judge, passkeys: passkeys, spent: map[string]int{}, list: List{Moves: []Move{}}}
	for _, c := range candidates {
		if err := s.consider(c); err != nil {
			return List{}, err
		}
	}
	return s.list, nil
}

func (c Candidate) account() string { return c.move.Kind + " " + c.move.Choice }

// consider adds a candidate to the moves, to the blocked kinds, or to neither.
func (s *search) consider(c Candidate) error {
	a := attempt{search: s, Candidate: c}
	for _, sample := range c.samples {
		if s.spent[c.account()] >= allowance {
			s.list.Partial = true
			return nil
		}
		accepted, err := a.trySample(sample)
		if err != nil {
			return err
		}
		if accepted {
			a.move.Needs = slices.Sorted(maps.Keys(sample))
			s.list.Moves = append(s.list.Moves, a.move)
			return nil
		}
	}
	listed := slices.ContainsFunc(s.list.Blocked, func(b Blocked) bool { return b.Kind == c.move.Kind })
	if r := a.keyRefusal; r != nil && !listed {
		s.list.Blocked = append(s.list.Blocked, Blocked{c.move.Kind, r.Code, r.Message, r.Fix})
	}
	return nil
}

// attempt is what the trials of one candidate have shown.
type attempt struct {
	*search
	Candidate
	keyRefusal *machine.Refusal // the latest with one of keyCodes
}

func (a *attempt) trySample(sample Fields) (bool, error) {
	body := maps.Clone(a.body)
	maps.Copy(body, sample)
	if accepted, err := a.try(body); accepted || err != nil || a.keyRefusal == nil {
		return accepted, err
	}
	for _, p := range a.passkeys {
		body["passkey"] = machine.Assertion{KID: p.KID, AuthenticatorData: Text, ClientData: Text, Signature: Text}
		accepted, err := a.try(body)
		if err != nil {
			return false, err
		}
		if accepted {
			a.move.Passkeys = append(a.move.Passkeys, p.KID)
		}
	}
	return len(a.move.Passkeys) > 0, nil
}

func (a *attempt) try(body Fields) (accepted bool, _ error) {
	effect, err := a.judge.Try(a.move.Kind, body)
	a.spent[a.account()] += trialWork + effect.Work
	refusal, refused := machine.IsRefusal(err)
	if !refused {
		a.move.Ends, a.move.Idle = effect.Ends, !effect.Changes
		return err == nil, err
	}
	if slices.Contains(keyCodes, refusal.Code) {
		a.keyRefusal = refusal
	}
	return refusal.Code == a.excusing, nil
}
