package membership

import (
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// Upgrade is the body of membership.upgrade.
type Upgrade struct {
	Version uint64   `json:"version" minimum:"2" doc:"the state machine's version to go over to"`
	Without []string `json:"without,omitempty" is:"peer" maxItems:"100" uniqueItems:"true" doc:"Voters not to wait for. They stop until they run a build that supports the version."`
}

// UpgradeAnswer is the answer of membership.upgrade.
type UpgradeAnswer struct {
	Version  uint64 `json:"version"`
	Change   string `json:"change"`             // what to approve while it is not done
	Replaces string `json:"replaces,omitempty"` // the request that waited until now, which is void
	Standing
	Done bool `json:"done"` // the version holds from the next entry on
}

// Upgraded is the data of membership.upgraded: from the next entry on the state
// machine has this version.
type Upgraded struct {
	Version uint64   `json:"version"`
	Without []string `json:"without,omitempty"`
	// Converted is the SHA-256 of the state that a migration from data format 1 produced.
	Converted string `json:"converted_sha256,omitempty"`
}

// upgrade asks for a later version of the state machine. It holds once enough
// operators approve and every voter's build speaks it, but for those that the
// operators go on without. Asked again it replaces what was asked before: from
// [feature.Backers] only what the actor has asked for, so that it cannot void the others' approvals.
func (s *step) upgrade(b Upgrade) (UpgradeAnswer, error) {
	operator, err := s.upgrader()
	if err != nil {
		return UpgradeAnswer{}, err
	}
	if now, err := FSMVersion(s.Tx); err != nil {
		return UpgradeAnswer{}, err
	} else if b.Version <= now {
		return UpgradeAnswer{}, machine.Refuse(CodeVersionInForce, "ask for a later version", "the state machine has version %d", now).With("version", now)
	}
	if err := s.checkSpoken(b.Version); err != nil {
		return UpgradeAnswer{}, err
	}
	if err := s.checkWithout(b.Without); err != nil {
		return UpgradeAnswer{}, err
	}
	c, replaced, err := s.requestUpgrade(operator, b)
	if err != nil {
		return UpgradeAnswer{}, err
	}
	a, err := s.weigh(c)
	if err != nil {
		return UpgradeAnswer{}, err
	}
	answer := UpgradeAnswer{Version: b.Version, Change: c.Change, Replaces: replaced, Standing: a.Standing, Done: a.Done}
	if a.Done {
		return answer, s.upgradeTo(c)
	}
	s.Emit("membership.upgrade_proposed", c.Subject, answer)
	return answer, nil
}

// upgrader is the operator that asks for an upgrade. A device with the scope upgrade asks for its
// operator, but only while that operator's voter is the only one.
func (s *step) upgrader() (string, error) {
	operator, err := roster.Deputy(s.World, s.KID, Name+".upgrade")
	if err != nil {
		return "", err
	}
	if operator == "" {
		return s.Actor, s.checkOperator(s.Actor)
	}
	e, err := s.current()
	if err == nil && (len(e.Voters) != 1 || e.Voters[0].Operator != operator) {
		err = machine.Refuse(roster.CodeOutOfScope, "run `deliberd upgrade` with the operator's primary key",
			"a device may upgrade only a cluster whose one voter belongs to %s", operator)
	}
	return operator, err
}

// requestUpgrade stores an operator's request. From [feature.Backers] it joins the same request of others.
func (s *step) requestUpgrade(operator string, b Upgrade) (c *changeRecord, replaced string, err error) {
	pending, err := s.pendingUpgrades()
	if err != nil {
		return nil, "", err
	}
	subject := strconv.FormatUint(b.Version, 10)
	for _, p := range pending {
		same := p.Subject == subject && slices.Equal(p.Without, b.Without) && p.Expires > s.Now
		switch shared := s.sharedUpgrade(p, operator); {
		case !shared:
			replaced, err = p.Change, s.dropUpgrade(p)
		case same:
			c = p
		case slices.Contains(p.Approvals, operator):
			err = s.leave(p, operator)
		}
		if err != nil {
			return nil, "", err
		}
	}
	if c == nil {
		c = &changeRecord{What: changeUpgrade, Subject: subject, Without: b.Without, Expires: s.Now + MaxExpiryMS}
		if err := s.openUpgrade(c); err != nil {
			return nil, "", err
		}
	}
	c.countYes(operator)
	return c, replaced, s.saveChange(c)
}

// sharedUpgrade reports whether a request outlasts an operator's part in it.
func (s *step) sharedUpgrade(c *changeRecord, operator string) bool {
	return s.Version >= feature.Backers && slices.ContainsFunc(c.Approvals, func(id string) bool { return id != operator })
}

// openUpgrade gives a new request its id and its expiry.
func (s *step) openUpgrade(c *changeRecord) (err error) {
	if c.Change, err = s.newChangeID(); err != nil {
		return err
	}
	if err := s.schedule(c.Expires, prefixChange, c.Change); err != nil || s.Version >= feature.Backers {
		return err
	}
	return s.tx.Put([]byte(keyUpgrade), []byte(c.Change))
}

// Withdraw is the body of membership.withdraw.
type Withdraw struct {
	Version uint64 `json:"version" minimum:"2" doc:"the version that was asked for"`
}

// withdraw takes back an upgrade that waits, for an operator who has asked for it
// or approved it. From [feature.Backers] the other operators' approvals stay.
func (s *step) withdraw(b Withdraw) (data ExpiredData, err error) {
	pending, err := s.pendingUpgrades()
	if err != nil {
		return data, err
	}
	pending = slices.DeleteFunc(pending, func(c *changeRecord) bool { return c.Subject != strconv.FormatUint(b.Version, 10) })
	if len(pending) == 0 {
		return data, machine.Refuse(machine.CodeNotFound, "membership.changes lists what waits", "no upgrade to version %d waits", b.Version)
	}
	for _, c := range pending {
		if !slices.Contains(c.Approvals, s.Actor) {
			continue
		}
		data = c.ended()
		if data.Remains = s.sharedUpgrade(c, s.Actor); data.Remains {
			err = s.leave(c, s.Actor)
		} else {
			s.Emit("membership.withdrawn", c.Subject, data)
			err = s.dropUpgrade(c)
		}
		if err != nil {
			return data, err
		}
	}
	if data.Change == "" {
		err = machine.Refuse(machine.CodeNotAuthorized, "ask "+strings.Join(pending[0].Approvals, " or "), "%s has not asked for version %d", s.Actor, b.Version)
	}
	return data, err
}

// checkSpoken wants a version that at least one voter's build speaks: the
// others are waited for.
func (s *step) checkSpoken(version uint64) error {
	e, err := s.current()
	if err != nil {
		return err
	}
	highest := uint64(FSMVersion1)
	for _, v := range e.Voters {
		n, err := s.node(v.Node)
		if err != nil {
			return err
		}
		if n == nil {
			return missing("node", v.Node)
		}
		highest = max(highest, n.FSMVersion())
	}
	if version > highest {
		return machine.Refuse(CodeVersionUnknown, "install a build that speaks it on the voters first, one after the other; they announce it when they start",
			"no voter's build speaks version %d; the latest that one speaks is %d", version, highest).With("latest", highest)
	}
	return nil
}

// checkWithout wants current voters, and enough others to go on.
func (s *step) checkWithout(ids []string) error {
	e, err := s.current()
	if err != nil {
		return err
	}
	for _, id := range ids {
		if !slices.ContainsFunc(e.Voters, func(v Voter) bool { return v.Node == id }) {
			return machine.Refuse(machine.CodeNotFound, "membership.members lists the voters", "%s is no voter", id)
		}
	}
	if left, q := len(e.Voters)-len(ids), Quorum(len(e.Voters)); left < q {
		return machine.Refuse(CodeTooFewLeft, "install the new build on more voters first", "%d voters would go on, %d are needed", left, q)
	}
	return nil
}

// behind lists the voters that an upgrade waits for: whose builds do not speak
// its version.
func (s state) behind(c *changeRecord) ([]string, error) {
	version, err := strconv.ParseUint(c.Subject, 10, 64)
	if err != nil {
		return nil, missing("version of change", c.Change)
	}
	e, err := s.current()
	if err != nil {
		return nil, err
	}
	out := []string{}
	for _, v := range e.Voters {
		n, err := s.node(v.Node)
		if err != nil {
			return nil, err
		}
		if n == nil {
			return nil, missing("node", v.Node)
		}
		if n.FSMVersion() < version && !slices.Contains(c.Without, v.Node) {
			out = append(out, v.Node)
		}
	}
	return out, nil
}

// FSMVersion is the highest version of the state machine that the node's build
// speaks, as far as it has said.
func (n *Node) FSMVersion() uint64 { return max(n.Speaks, FSMVersion1) }

// upgradeTo brings the version into force that a change asks for.
func (s *step) upgradeTo(c *changeRecord) error {
	version, err := strconv.ParseUint(c.Subject, 10, 64)
	if err != nil {
		return missing("version of change", c.Change)
	}
	return s.raiseVersion(Upgraded{Version: version, Without: c.Without})
}

// raiseVersion logs a new version, which holds from the next entry on, and ends all requests for an upgrade.
func (s *step) raiseVersion(to Upgraded) error {
	if err := s.dropUpgrades(); err != nil {
		return err
	}
	s.Emit("membership.upgraded", strconv.FormatUint(to.Version, 10), to)
	return s.putUint(keyVersion, to.Version)
}

// pendingUpgrades lists the requests that wait. Before [feature.Backers] there is at most one.
func (s state) pendingUpgrades() ([]*changeRecord, error) {
	return s.pendingWhere(func(c *changeRecord) bool { return c.What == changeUpgrade })
}

func (s state) dropUpgrades() error {
	pending, err := s.pendingUpgrades()
	for i := 0; err == nil && i < len(pending); i++ {
		err = s.dropUpgrade(pending[i])
	}
	return err
}

func (s state) dropUpgrade(c *changeRecord) error {
	if err := s.unschedule(c.Expires, prefixChange, c.Change); err != nil {
		return err
	}
	if err := s.tx.Delete([]byte(keyUpgrade)); err != nil {
		return err
	}
	return s.dropChange(c.Change)
}
