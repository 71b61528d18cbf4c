package approval

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// CodeLateKey refuses an answer if one of its [Opening.Parties] has already answered for another principal.
const CodeLateKey = authority.CodeLateKey

// LateKey is the refusal with [CodeLateKey]. party has already answered, itself or through a key that
// it has installed.
func LateKey(party string) error {
	return machine.Refuse(CodeLateKey, "have the request made again: in a new decision, each of these keys counts",
		"%s and the keys that it has installed since this decision opened count once, and one of them has already answered", party).
		With("installer", party)
}

// Opening is what a decision keeps from the entry that opened it. Decisions that were opened
// before [feature.Authority] have none, and keep their rules.
type Opening struct {
	Seq   uint64           `json:"seq"`
	Panel *authority.Panel `json:"panel,omitempty"` // nil unless the domain has a rule
}

// Open is the opening of a decision that the current action opens. It is nil below [feature.Authority].
func Open(s *machine.Step) *Opening {
	if s.Version < feature.Authority {
		return nil
	}
	return &Opening{Seq: s.Seq}
}

// Entry is the entry that opened the decision, or 0 if it has no opening.
func (o *Opening) Entry() uint64 {
	if o == nil {
		return 0
	}
	return o.Seq
}

// Answer is a principal's yes.
type Answer struct {
	ID     string
	KID    string
	Signed json.RawMessage // the action as it was signed

	Passkey string // the kid of the passkey whose assertion it has, if any
}

// Stands is [Stands] for the answer's key and its passkey.
func (a Answer) Stands(w machine.World) (bool, error) {
	if stands, err := Stands(w, a.KID); err != nil || !stands || a.Passkey == "" {
		return stands, err
	}
	p, err := authority.LivePasskey(w, a.ID, a.Passkey)
	return p != nil, err
}

// AsksPasskey reports whether the decision, whose opening may be nil, counts only answers with a passkey.
func (o *Opening) AsksPasskey() bool { return o != nil && o.Panel != nil && o.Panel.Passkey }

// Parties are those who may have given an answer. The first is its principal.
type Parties []string

// Installers are the parties besides the principal.
func (p Parties) Installers() []string { return p[1:] }

// Among is the first of the parties that is one of the others, or "".
func (p Parties) Among(others []string) string {
	for _, party := range p {
		if slices.Contains(others, party) {
			return party
		}
	}
	return ""
}

// Parties lists who stands behind an answer: its principal and, if its key was installed after the
// opening, the operator and the people who did that for the operator. Answers that share a party count
// once, so that replacing other people's keys gains nobody anything, while replacing one lost key still works.
// Where every yes needs a passkey from before the opening, the key that carries it gains nobody anything.
func (o *Opening) Parties(w machine.World, id, kid string) (Parties, error) {
	parties := Parties{id}
	for o != nil && kid != "" && !o.AsksPasskey() {
		key, err := authority.Of(w).Provenance(kid)
		if err != nil || key.InstalledAt < o.Seq {
			return parties, err
		}
		for _, party := range []string{key.InstalledBy, key.Deputy} {
			if party != "" && !slices.Contains(parties, party) {
				parties = append(parties, party)
			}
		}
		kid = key.DeputyKID // whoever has linked that device since the opening may hold it
	}
	return parties, nil
}

// Approvers keeps the answers that count now, ascending by principal: those whose key has not
// ended, whose principal the panel accepts, or else [Counts], and which share no [Opening.Parties].
func (o *Opening) Approvers(w machine.World, requester, domain string, yes []Answer) ([]machine.Approver, error) {
	var out []machine.Approver
	var heard []string
	for _, a := range slices.SortedFunc(slices.Values(yes), func(a, b Answer) int { return cmp.Compare(a.ID, b.ID) }) {
		counts, err := o.counts(w, requester, domain, a)
		if err != nil {
			return nil, err
		}
		parties, err := o.Parties(w, a.ID, a.KID)
		if err != nil {
			return nil, err
		}
		if !counts || parties.Among(heard) != "" {
			continue
		}
		heard = append(heard, parties...)
		approver, err := Describe(w, a)
		if err != nil {
			return nil, err
		}
		out = append(out, approver)
	}
	return out, nil
}

func (o *Opening) counts(w machine.World, requester, domain string, a Answer) (bool, error) {
	if stands, err := a.Stands(w); err != nil || !stands {
		return false, err
	}
	if o.AsksPasskey() {
		err := authority.CheckPasskey(w, o.Seq, a.ID, o.Panel.Seats[a.ID].Pin, a.Passkey)
		if _, refused := machine.IsRefusal(err); refused {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
	if o != nil && o.Panel != nil {
		return o.Panel.Accepts(w, a.ID, a.KID)
	}
	return Counts(w, requester, domain, a.ID)
}

// Describe is what the record of approval says about an answer.
func Describe(w machine.World, a Answer) (machine.Approver, error) {
	who, _, err := w.Principal(a.ID)
	if err != nil {
		return machine.Approver{}, err
	}
	key, err := authority.Of(w).Provenance(a.KID)
	if err != nil {
		return machine.Approver{}, err
	}
	approver := machine.Approver{
		ID: a.ID, Operator: who.Operator, KID: a.KID, Origin: key.Origin, InstalledBy: key.InstalledBy, Answer: a.Signed,
	}
	p, err := authority.LivePasskey(w, a.ID, a.Passkey)
	if p != nil {
		approver.Passkey = &p.Passkey
	}
	return approver, err
}

// IDs lists the principals of approvers.
func IDs(approvers []machine.Approver) []string {
	ids := make([]string, len(approvers))
	for i, a := range approvers {
		ids[i] = a.ID
	}
	return ids
}

// Conclude is [Conclude] for the result of [Opening.Approvers]. It also requires that the panel is met.
func (o *Opening) Conclude(w machine.World, request *machine.Approval, carried bool, approvers []machine.Approver) (*machine.Approval, error) {
	by := IDs(approvers)
	if o == nil {
		return Conclude(request, carried, by), nil
	}
	if carried && o.Panel != nil {
		var err error
		if carried, err = o.Panel.Met(w, by); err != nil {
			return nil, err
		}
	}
	a := Conclude(request, carried, by)
	a.Approvers = fit(approvers)
	if o.Panel == nil {
		return a, nil
	}
	var err error
	a.Rule, err = o.Panel.Applied(w, a.Rule, o.Seq, by)
	return a, err
}

// MaxApproverBytes bounds the approvers in a record, so that its event always fits into a proof.
const MaxApproverBytes = 256 << 10

// fit keeps as many approvers as [MaxApproverBytes] allows, in their order. The longest are left
// out first, so that nobody's long answer displaces another's.
func fit(approvers []machine.Approver) (kept []machine.Approver) {
	const framing = 80 // the names of the fields, and punctuation
	size := func(a machine.Approver) int {
		n := framing + len(a.ID) + len(a.Operator) + len(a.KID) + len(a.Origin) + len(a.InstalledBy) + len(a.Answer)
		if a.Passkey != nil {
			n += len(`,"passkey":`) + len(canon.MustMarshal(a.Passkey))
		}
		return n
	}
	room := MaxApproverBytes
	for _, a := range slices.SortedStableFunc(slices.Values(approvers), func(a, b machine.Approver) int { return size(a) - size(b) }) {
		if room -= size(a); room >= 0 {
			kept = append(kept, a)
		}
	}
	slices.SortFunc(kept, func(a, b machine.Approver) int { return cmp.Compare(a.ID, b.ID) })
	return kept
}

// NoAction is what an answer names if no action was shown, as in a round without a task.
const NoAction = "{}"

// CheckSeen refuses an answer that names another action than the decision's. Either hash may be
// empty, and request may be nil.
func CheckSeen(request *machine.Approval, callSHA256, contentSHA256 string) error {
	if callSHA256 == "" && contentSHA256 == "" {
		return nil
	}
	if request == nil || callSHA256 != "" && callSHA256 != request.CallSHA256 ||
		contentSHA256 != "" && contentSHA256 != request.ContentSHA256 {
		return machine.Refuse(CodeOtherCall, "read the request again, from a node that you trust", "the answer names another call than the one that is being decided")
	}
	return nil
}
