package membership

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// Keys of the machine. Stamps and epochs are 20 decimal digits, so that keys
// sort by them.
//
//	genesis                  the genesis with its signatures
//	origin                   the first genesis, in a state that has been restored
//	epoch                    decimal: the current epoch
//	fsm_version              decimal: the version in force
//	upgrade                  id of the change that asks for a later one; before version 4
//	o/<operator>             Operator as it was added, until it retires; the registry has its current key
//	e/<epoch>                epochRecord, of every epoch there has been
//	n/<node>                 Node, removed ones too
//	i/<x>                    invitationRecord, also when it can no longer be used
//	c/<change>               changeRecord, while approvals are missing
//	d/<change>               empty: an id that a change has or had; from version 4
//	k/<x>                    empty: a key somebody has or had
//	s/<node>                 empty: a node that has asked for the switch to version 5; until that switch
//	x/<stamp>/i/<x>          empty: when an invitation expires
//	x/<stamp>/c/<change>     empty: when a pending change expires
//	x/<0>/m/<sha256>         empty: the state was converted from data format 1, and no entry has logged that yet
const (
	keyGenesis = "genesis"
	keyEpoch   = "epoch"
	keyVersion = "fsm_version"
	keyUpgrade = "upgrade"

	prefixOperator   = "o/"
	prefixEpoch      = "e/"
	prefixNode       = "n/"
	prefixInvitation = "i/"
	prefixChange     = "c/"
	prefixChangeID   = "d/"
	prefixKey        = "k/"
	prefixSwitch     = "s/"
	prefixExpiry     = "x/"
	prefixConverted  = "m/"
)

// Node is one node as the state holds it.
type Node struct {
	Node      string        `json:"node"`
	Operator  string        `json:"operator"`
	Role      Role          `json:"role"`
	PBFTKey   string        `json:"pbft_key"`
	AttestKey string        `json:"attest_key"` // in the next epoch; the record of the present one says which signs now
	Addrs     []string      `json:"addrs,omitempty"`
	Since     machine.Stamp `json:"since_ms"` // when it joined; 0: a founding voter
	Removed   machine.Stamp `json:"removed_ms,omitempty"`
	Removal   string        `json:"removal,omitempty"` // the pending change that would remove it
	Speaks    uint64        `json:"speaks,omitempty"`  // highest state machine version of its build, when it has said so
	// UnconfirmedFor is not stored: see [Attributed].
	UnconfirmedFor string `json:"unconfirmed_for,omitempty" doc:"The operator that the node was invited for, until that one confirms it; operator is then the inviter."`
}

func (n *Node) voter() Voter {
	return Voter{Node: n.Node, Operator: n.Operator, PBFTKey: n.PBFTKey, AttestKey: n.AttestKey}
}

type epochRecord struct {
	Epoch  uint64        `json:"epoch"`
	Seq    uint64        `json:"seq"` // entry that began it; 0: the genesis
	Since  machine.Stamp `json:"since_ms"`
	Voters []Voter       `json:"voters"` // ascending by node, without addrs
	// Recovery is the hash of the recovery record that began it, if one did.
	Recovery string `json:"recovery,omitempty"`
	// Certified is the entry whose head that record certifies.
	Certified uint64 `json:"certified,omitempty"`
	// EndsUnsigned: the entry that ended it may stay unsigned.
	EndsUnsigned bool `json:"ends_unsigned,omitempty"`
	// Version is the state-machine version under which the entry that began it was applied; 0 before version 4.
	Version uint64 `json:"fsm_version,omitempty"`
}

// InvitationState is where an invitation stands.
type InvitationState string

// The states of an invitation.
const (
	PendingApproval InvitationState = "pending_approval"
	Open            InvitationState = "open"
	Used            InvitationState = "used"
	Expired         InvitationState = "expired"
	Withdrawn       InvitationState = "withdrawn"
)

type invitationRecord struct {
	Key      string          `json:"key"`
	Role     Role            `json:"role"`
	Operator string          `json:"operator"` // will answer for the node
	By       string          `json:"by"`
	State    InvitationState `json:"state"`
	Expires  machine.Stamp   `json:"expires_ms"`
	Change   string          `json:"change"`
	Node     string          `json:"node,omitempty"`   // who used it
	Proven   bool            `json:"proven,omitempty"` // the inviter has shown that it holds the key
	// Confirmed: Operator has signed the key of Node with membership.confirm.
	Confirmed bool `json:"confirmed,omitempty"`
	// Replaces is the voter whose seat Node takes.
	Replaces string `json:"replaces,omitempty"`
}

// changeWhat tells what a pending change would do.
type changeWhat string

const (
	changeInvite  changeWhat = "invite"  // subject: the invitation's x
	changeRemove  changeWhat = "remove"  // subject: the node
	changeUpgrade changeWhat = "upgrade" // subject: the version
)

type changeRecord struct {
	Change    string        `json:"change"`
	What      changeWhat    `json:"what"`
	Subject   string        `json:"subject"`
	Operator  string        `json:"operator"`          // whose approval is needed in any case; empty: nobody's
	Without   []string      `json:"without,omitempty"` // voters that an upgrade does not wait for
	Approvals []string      `json:"approvals"`
	Expires   machine.Stamp `json:"expires_ms"`
	// By and Body are set for the kinds of [declareChange] only.
	By   string          `json:"by,omitempty"`
	Body json.RawMessage `json:"body,omitempty"`
	// Consents lists further operators whose approval is needed in any case.
	Consents []string `json:"consents,omitempty"`
	// Backers have proposed the same after By, in this order.
	Backers []string `json:"backers,omitempty"`
	// Unsigned lists the approvers of a voter's removal who have asked for unsigned. Forced: the
	// latest approval has. See [changeRecord.counted].
	Unsigned []string `json:"unsigned,omitempty"`
	Forced   bool     `json:"forced,omitempty"`
	// Rejections lists the operators whose latest answer is no, ascending.
	Rejections []string `json:"rejections,omitempty"`
	// Epoch is the one in which the change was proposed; 0 until that has ended.
	Epoch uint64 `json:"epoch,omitempty"`
	// Operators lists those at the time of the proposal, if each operator has one vote on the change.
	Operators []string `json:"operators,omitempty"`
}

// needs reports whether a change is not made without an operator's approval, whatever voters it owns.
func (c *changeRecord) needs(operator string) bool {
	return operator == c.Operator || slices.Contains(c.Consents, operator)
}

// state reads and writes the machine's records. Its errors are corruption.
type state struct{ tx machine.Tx }

func (s state) save(key string, v any) error { return s.tx.Put([]byte(key), canon.MustMarshal(v)) }

func (s state) saveNode(n *Node) error { return s.save(prefixNode+n.Node, n) }

func (s state) node(id string) (*Node, error) { return machine.Load[Node](s.tx, prefixNode+id) }

func (s state) invitation(x string) (*invitationRecord, error) {
	return machine.Load[invitationRecord](s.tx, prefixInvitation+x)
}

func (s state) saveInvitation(i *invitationRecord) error { return s.save(prefixInvitation+i.Key, i) }

func (s state) change(id string) (*changeRecord, error) {
	return machine.Load[changeRecord](s.tx, prefixChange+id)
}

func (s state) saveChange(c *changeRecord) error { return s.save(prefixChange+c.Change, c) }

func (s state) dropChange(id string) error { return s.tx.Delete([]byte(prefixChange + id)) }

func (s state) uint(key string) (uint64, error) {
	raw, err := s.tx.Get([]byte(key))
	if err != nil {
		return 0, err
	}
	n, err := strconv.ParseUint(string(raw), 10, 64)
	if err != nil {
		return 0, ucd.Errorf("membership: record %q is damaged or missing", key)
	}
	return n, nil
}

func (s state) putUint(key string, n uint64) error {
	return s.tx.Put([]byte(key), strconv.AppendUint(nil, n, 10))
}

func epochKey(epoch uint64) string { return prefixEpoch + fmt.Sprintf("%020d", epoch) }

// current is the epoch that is under way.
func (s state) current() (*epochRecord, error) {
	n, err := s.uint(keyEpoch)
	if err != nil {
		return nil, err
	}
	e, err := machine.Load[epochRecord](s.tx, epochKey(n))
	if err == nil && e == nil {
		err = fmt.Errorf("membership: epoch %d is missing", n)
	}
	return e, err
}

func (s state) saveEpoch(e *epochRecord) error {
	if err := s.save(epochKey(e.Epoch), e); err != nil {
		return err
	}
	return s.putUint(keyEpoch, e.Epoch)
}

func (s state) keyTaken(k sign.PublicKey) (bool, error) {
	return machine.Has(s.tx, prefixKey+k.Class())
}

func (s state) takeKey(k sign.PublicKey) error {
	return s.tx.Put([]byte(prefixKey+k.Class()), []byte{})
}

func expiryKey(at machine.Stamp, kind, id string) []byte {
	return fmt.Appendf(nil, "%s%020d/%s%s", prefixExpiry, at, kind, id)
}

func (s state) schedule(at machine.Stamp, kind, id string) error {
	return s.tx.Put(expiryKey(at, kind, id), []byte{})
}

func (s state) unschedule(at machine.Stamp, kind, id string) error {
	return s.tx.Delete(expiryKey(at, kind, id))
}

// nextExpiry is the earliest stamp at which something expires.
func (s state) nextExpiry() (at machine.Stamp, ok bool, err error) {
	err = s.tx.Range([]byte(prefixExpiry), []byte("x0"), func(k, _ []byte) (bool, error) {
		at, _, err = splitExpiry(k)
		ok = err == nil
		return false, err
	})
	return at, ok, err
}

// splitExpiry reads an expiry key: when, and what as "i/<x>" or "c/<change>".
func splitExpiry(k []byte) (machine.Stamp, string, error) {
	stamp, what, ok := strings.Cut(strings.TrimPrefix(string(k), prefixExpiry), "/")
	at, err := strconv.ParseInt(stamp, 10, 64)
	if !ok || err != nil {
		return 0, "", ucd.Errorf("membership: key %q is damaged", k)
	}
	return machine.Stamp(at), what, nil
}
