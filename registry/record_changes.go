package registry

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of the pending changes of records.
const (
	changeDays        = 7    // until one expires
	maxChanges        = 16   // that one principal or operator has proposed
	maxManagedChanges = 64   // that the agents and humans of one operator have proposed together
	maxChangeSeats    = 1000 // principals that are asked about one
)

// seatWork is the cost of finding, checking and asking one member, in microseconds.
const seatWork = 100

// Why a pending change has ended without being made.
const (
	endedExpired   = "expired"
	endedWithdrawn = "withdrawn"
	endedAbandoned = "abandoned" // its proposer and all who have agreed to it are revoked
	endedOutdated  = "outdated"  // the record that guards it, or the owners, have changed
)

// DomainChange is a pending change of a record, and the data of registry.domain_proposed.
type DomainChange struct {
	Domain  string        `json:"domain" doc:"The pattern of the record."`
	SHA256  string        `json:"sha256" doc:"Of the proposed record. It identifies the change."`
	By      string        `json:"by" doc:"The proposer."`
	Expires machine.Stamp `json:"expires_ms"`
	Agreed  []string      `json:"agreed" doc:"Those who have sent this text and count."`
	Awaits  []string      `json:"awaits,omitempty" doc:"Those whose agreement would help. Not all of them may be needed."`

	Declined []string `json:"declined,omitempty" doc:"Those of awaits who have declined. They can still agree. From state-machine version 5."`

	Passkey  bool              `json:"passkey,omitempty" doc:"The members' agreement needs a passkey. The owners' needs none."`
	Passkeys map[string]string `json:"passkeys,omitempty" doc:"The kid of the passkey that is pinned for each member. Holders have none."`
}

// WithdrawDomain is the body of registry.withdraw_domain, and its result.
type WithdrawDomain struct {
	_ struct{} `atMostOne:"change,reset" atLeastOne:"change,reset"`

	Change string `json:"change,omitempty" is:"sha256" doc:"A pending change. Its proposer ends it. Anybody else who is asked takes back their agreement, and is not asked again."`
	Reset  string `json:"reset,omitempty" is:"domain-pattern" doc:"A claim whose reset is pending. Only an owner that the new claim names can call it off."`

	Passkey *machine.Assertion `json:"passkey,omitempty" doc:"An assertion by your passkey. Required if the rule for changes pins one for you."`
}

// changeEnded is the data of registry.domain_change_ended.
type changeEnded struct {
	Domain string `json:"domain"`
	SHA256 string `json:"sha256"`
	Why    string `json:"why"`
}

// pendingChange keeps who decides from the entry that proposed it. It ends when that would differ.
type pendingChange struct {
	Domain   string        `json:"domain"`
	SHA256   string        `json:"sha256"`
	By       string        `json:"by"`
	Operator string        `json:"operator"` // of By, whose limit it counts toward
	Expires  machine.Stamp `json:"expires_ms"`

	Guard        string           `json:"guard"` // the pattern whose record and owners decide
	Opening      approval.Opening `json:"opening"`
	Owners       []string         `json:"owners"`
	OwnersNeeded int              `json:"owners_needed,omitempty"`
	Joining      []string         `json:"joining,omitempty"` // new owners, who must all consent

	Sent map[string]string `json:"sent"` // the key with which each principal has agreed

	Passkeys map[string]string `json:"passkeys,omitempty"` // and the passkey, where one was used
}

func (s state) pendingChange(sha256 string) (*pendingChange, error) {
	return machine.Load[pendingChange](s.tx, prefixChange+sha256)
}

// openedChange refuses with not_found unless the change is pending.
func (s *step) openedChange(sha256 string) (*pendingChange, error) {
	c, err := s.pendingChange(sha256)
	if err == nil && (c == nil || c.Expires <= s.Now) {
		err = machine.Refuse(machine.CodeNotFound, "registry.domain shows what is pending", "no change %s is pending", sha256)
	}
	return c, err
}

func (s *step) pendingChanges(match func(*pendingChange) bool) (found []*pendingChange, err error) {
	err = machine.Each(s.tx, prefixChange, "", func(sha256 string, text []byte) (bool, error) {
		s.Work.Spend(len(text) / decodedPerMicro)
		c, err := s.pendingChange(sha256)
		if err == nil && match(c) {
			found = append(found, c)
		}
		return err == nil, err
	})
	return found, err
}

func (c *pendingChange) seated() []string {
	if c.Opening.Panel == nil {
		return nil
	}
	return c.Opening.Panel.Members()
}

// asked lists everybody who has a say, and the proposer and the owners, who are only told unless they are needed.
func (c *pendingChange) asked() []string {
	return union(c.seated(), c.Owners, c.Joining, []string{c.By})
}

// agree notes the actor's agreement in the pending change to a record, which it opens if there is none.
func (s *step) agree(o *ownership, r *authority.Record, assertion *machine.Assertion) (*pendingChange, error) {
	sha256, err := canon.HexHash(r)
	if err != nil {
		return nil, err
	}
	c, err := s.pendingChange(sha256)
	if err == nil && c != nil && c.Expires <= s.Now {
		c, err = nil, s.endChange(c, endedExpired)
	}
	say := true
	if err == nil && c == nil {
		c, say, err = s.openChange(o, r, sha256)
	} else if err == nil {
		err = s.checkSay(c)
	}
	if err != nil || !say {
		return c, err
	}
	c.Sent[s.Actor] = s.KID
	return c, s.notePasskey(c, assertion)
}

// notePasskey keeps the passkey of the actor's agreement, and refuses a member without the one that the
// rule asks for. An operator that is also a member may agree without it, and then counts as an owner only.
func (s *step) notePasskey(c *pendingChange, assertion *machine.Assertion) error {
	kid, err := authority.Asserted(s.Step, assertion)
	if err != nil || !c.Opening.AsksPasskey() {
		return err
	}
	if kid == "" && scratch.Is(s.World) { // people review a change before they touch their passkey
		kid, err = s.acceptedPasskey(c, s.Actor)
		if err != nil {
			return err
		}
	}
	if kid == "" && slices.Contains(union(c.Owners, c.Joining), s.Actor) {
		return nil
	}
	if c.Passkeys == nil {
		c.Passkeys = map[string]string{}
	}
	c.Passkeys[s.Actor] = kid
	return authority.CheckPasskey(s.World, c.Opening.Seq, s.Actor, c.Opening.Panel.Seats[s.Actor].Pin, kid)
}

// checkSay admits an owner, a future owner other than the proposer, and a member whose key the rule accepts.
func (s *step) checkSay(c *pendingChange) error {
	if err := s.checkDomainSigner(); err != nil {
		return err
	}
	s.Work.Spend(seatWork * len(c.seated()))
	if slices.Contains(c.Owners, s.Actor) || slices.Contains(c.Joining, s.Actor) && c.By != s.Actor {
		return nil
	}
	if c.Opening.AsksPasskey() && slices.Contains(c.Opening.Panel.WithoutPasskey, s.Actor) {
		return machine.Refuse(passkey.CodeRequired, "add one on the console's Devices page, or have an owner propose the change",
			"a change of %s needs a passkey, and %s has none that it accepts", c.Guard, s.Actor)
	}
	if !slices.Contains(c.seated(), s.Actor) {
		return s.noSay(c.Guard)
	}
	counts, err := c.Opening.Panel.Accepts(s.World, s.Actor, s.KID)
	if err == nil && !counts {
		err = machine.Refuse(authority.CodeWrongKey, "sign with a key of the pinned origin; a holder must still have its grant",
			"the record of %s does not accept this key of %s", c.Guard, s.Actor)
	}
	return err
}

func (s *step) noSay(pattern string) error {
	return machine.Refuse(machine.CodeNotAuthorized,
		"have an owner, or a member of its change rule, send it; an owner's device with the scope people can propose it",
		"%s has no say in the record of %s", s.Actor, pattern)
}

// openChange does nothing expensive for an actor who may not propose. Without a say, the proposal is no agreement.
func (s *step) openChange(o *ownership, r *authority.Record, sha256 string) (_ *pendingChange, say bool, _ error) {
	guard, err := s.record(o.Pattern, o.Owners)
	if err != nil {
		return nil, false, err
	}
	s.Work.Spend(guard.work)
	if guard.Record != nil && guard.Version.SHA256 == sha256 && !o.stale(guard.Record) && slices.Equal(o.Owners, union(r.Owners)) {
		return nil, false, machine.Refuse(machine.CodeAlreadyExists, "nothing needs to be sent", "%s already has this record", r.Domain)
	}
	proposer, err := s.registered(s.Actor)
	if err != nil {
		return nil, false, err
	}
	c := &pendingChange{Domain: r.Domain, SHA256: sha256, By: s.Actor, Operator: proposer.Operator, Expires: s.Now + changeDays*dayMS,
		Guard: o.Pattern, Opening: approval.Opening{Seq: s.Seq}, Owners: o.Owners, Joining: joining(o, r), Sent: map[string]string{}}
	proposes, err := s.proposesFor(o.Owners)
	if err != nil {
		return nil, false, err
	}
	var rule *authority.Rule
	if c.OwnersNeeded, rule = guard.Record.Guard(len(o.Owners)); rule != nil && c.OwnersNeeded <= len(o.Owners) {
		if named, err := rule.Names(s.World, s.Actor); err != nil || !named && !proposes && !o.admits(s.Actor) {
			return nil, false, cmp.Or(err, s.noSay(o.Pattern))
		}
		c.Opening.Panel, err = authority.Convene(s.World, rule, "")
	}
	if _, unmet := machine.IsRefusal(err); unmet || c.OwnersNeeded > len(o.Owners) {
		return nil, false, machine.Refuse(authority.CodeRuleUnmet, "reset it by claiming "+o.Claim+" again with membership.claim",
			"too few of those who must agree to a change of %s are left", o.Pattern)
	}
	if err != nil {
		return nil, false, err
	}
	if say, err = s.checkPart(c); err != nil {
		return nil, false, err
	}
	if err := s.makeRoom(c); err != nil {
		return nil, false, err
	}
	return c, say, errors.Join(s.save(prefixDraft+sha256, r), s.post(prefixChange+sha256, c.Expires, c.asked()))
}

// makeRoom checks the bounds of a new change. No member can use up another's room, or their operator's.
func (s *step) makeRoom(c *pendingChange) error {
	if n := len(c.seated()); n > maxChangeSeats {
		return machine.Refuse(machine.CodeOutOfRange, "remove grants in the holders' domain",
			"%d principals would be asked, and the limit is %d", n, maxChangeSeats)
	}
	others, err := s.pendingChanges(func(other *pendingChange) bool { return other.Operator == c.Operator })
	if err != nil {
		return err
	}
	var own, managed int
	for _, other := range others {
		if ended, err := s.endIfAbandoned(other); err != nil {
			return err
		} else if ended {
			continue
		}
		if other.By == c.By {
			own++
		}
		if other.By != c.Operator {
			managed++
		}
	}
	switch {
	case own >= maxChanges:
		return machine.Refuse(CodeTooManyDomains, "withdraw one with registry.withdraw_domain, or wait until it expires",
			"%s has %d pending changes, which is the limit", c.By, own)
	case managed >= maxManagedChanges && c.By != c.Operator:
		return machine.Refuse(CodeTooManyDomains, "have an owner propose it, or a proposer withdraw one with registry.withdraw_domain",
			"the principals of %s have %d pending changes, which is the limit", c.Operator, managed)
	}
	return nil
}

// endIfAbandoned ends a change if its proposer and all who have agreed to it are revoked.
func (s *step) endIfAbandoned(c *pendingChange) (bool, error) {
	for _, id := range append(slices.Sorted(maps.Keys(c.Sent)), c.By) {
		if p, err := s.registered(id); err != nil || p.Revoked == nil {
			return false, err
		}
	}
	return true, s.endChange(c, endedAbandoned)
}

// standing counts the agreements whose keys still stand, and reports whether they are enough.
func (s *step) standing(c *pendingChange) (out DomainChange, met bool, err error) {
	members, met, err := s.agreedMembers(c)
	if err != nil {
		return out, false, err
	}
	var awaits []string
	if !met {
		awaits = without(c.seated(), members)
	}
	owners, err1 := s.agreedOperators(c, c.Owners)
	joined, err2 := s.agreedOperators(c, c.Joining)
	if c.OwnersNeeded == 0 {
		owners = nil
	} else if len(owners) < c.OwnersNeeded {
		met, awaits = false, union(awaits, without(c.Owners, owners))
	}
	out = DomainChange{Domain: c.Domain, SHA256: c.SHA256, By: c.By, Expires: c.Expires,
		Agreed: append([]string{}, union(members, owners, joined)...), Awaits: union(awaits, without(c.Joining, joined)),
		Passkey: c.Opening.AsksPasskey(), Passkeys: c.Opening.Panel.PinnedPasskeys()}
	declined, err3 := s.declined(c, out.Awaits)
	out.Declined = declined
	return out, met && len(joined) == len(c.Joining), errors.Join(err1, err2, err3)
}

// declined keeps those who have taken a change out of their inbox.
func (s *step) declined(c *pendingChange, ids []string) (declined []string, _ error) {
	if s.Version < feature.ChangeQuorums {
		return nil, nil
	}
	for _, id := range ids {
		asked := false
		err := machine.Each(s.tx, askedKey(id, prefixChange+c.SHA256), "", func(string, []byte) (bool, error) {
			asked = true // the value is empty, so only the key tells
			return false, nil
		})
		if err != nil {
			return nil, err
		}
		if !asked {
			declined = append(declined, id)
		}
	}
	return declined, nil
}

// agreedMembers counts the members of the change rule. Without a rule, it is met.
func (s *step) agreedMembers(c *pendingChange) (ids []string, met bool, err error) {
	if c.Opening.Panel == nil {
		return nil, true, nil
	}
	var answers []approval.Answer
	for _, id := range c.seated() {
		if kid, sent := c.Sent[id]; sent {
			answers = append(answers, approval.Answer{ID: id, KID: kid, Passkey: c.Passkeys[id]})
		}
	}
	approvers, err := c.Opening.Approvers(s.World, "", "", answers)
	if err != nil {
		return nil, false, err
	}
	ids = approval.IDs(approvers)
	met, err = c.Opening.Panel.Met(s.World, ids)
	return ids, met, err
}

// agreedOperators keeps the operators that have agreed with the key that they still hold.
func (s state) agreedOperators(c *pendingChange, operators []string) (agreed []string, err error) {
	for _, id := range operators {
		primary, err := rosterView{s}.Primary(id)
		if err != nil {
			return nil, err
		}
		if primary != "" && c.Sent[id] == primary {
			agreed = append(agreed, id)
		}
	}
	return agreed, nil
}

func without(all, some []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(id string) bool { return slices.Contains(some, id) })
}

func (s *step) withdrawDomain(b WithdrawDomain) (WithdrawDomain, error) {
	kid, err := authority.Asserted(s.Step, b.Passkey)
	if b.Passkey = nil; err != nil {
		return b, err
	}
	if b.Reset != "" {
		if err := s.checkDomainSigner(); err != nil {
			return b, err
		}
		return b, s.callOffReset(b.Reset)
	}
	c, err := s.openedChange(b.Change)
	if err != nil {
		return b, err
	}
	if _, err := s.checkPart(c); err != nil {
		return b, err
	}
	if err := s.checkWithdrawer(c, kid); err != nil {
		return b, err
	}
	if s.Actor == c.By {
		return b, s.endChange(c, endedWithdrawn)
	}
	delete(c.Sent, s.Actor)
	delete(c.Passkeys, s.Actor)
	s.Emit("registry.domain_declined", c.Domain, map[string]string{"domain": c.Domain, "sha256": c.SHA256, "by": s.Actor}, c.asked()...)
	return b, errors.Join(s.save(prefixChange+c.SHA256, c), s.tx.Delete(askedKey(s.Actor, prefixChange+c.SHA256)))
}

// checkWithdrawer asks a member for their pinned passkey, or whoever installs a device for them could stop the change.
func (s *step) checkWithdrawer(c *pendingChange, kid string) error {
	pin := c.Opening.Panel.PinnedPasskeys()[s.Actor]
	if pin == "" || slices.Contains(union(c.Owners, c.Joining), s.Actor) {
		return nil
	}
	return authority.CheckPasskey(s.World, c.Opening.Seq, s.Actor, pin, kid)
}

func (s *step) endChanges(why string, match func(*pendingChange) bool) error {
	found, err := s.pendingChanges(match)
	for i := 0; err == nil && i < len(found); i++ {
		err = s.endChange(found[i], why)
	}
	return err
}

func (s *step) endChange(c *pendingChange, why string) error {
	s.Emit("registry.domain_change_ended", c.Domain, changeEnded{c.Domain, c.SHA256, why}, c.asked()...)
	return s.forgetChange(c)
}

func (s state) forgetChange(c *pendingChange) error {
	return errors.Join(
		s.tx.Delete([]byte(prefixChange+c.SHA256)),
		s.tx.Delete([]byte(prefixDraft+c.SHA256)),
		s.unpost(prefixChange+c.SHA256, c.Expires, c.asked()))
}
