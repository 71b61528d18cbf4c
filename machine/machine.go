package machine

import (
	"cmp"
	"encoding/json"

	"github.com/deliberd/deliberd/machine/schema"
)

// PrincipalKind tells who may act.
type PrincipalKind string

// The kinds of principal.
const (
	Agent    PrincipalKind = "agent"
	Human    PrincipalKind = "human"
	Operator PrincipalKind = "operator"
	Node     PrincipalKind = "node"
)

// Kind describes one kind of action. [DeclareAction] makes it; doors, the SDK
// and documents follow it.
type Kind struct {
	Name    string          // "acp.submit"
	By      []PrincipalKind // who may send it; the state machine refuses others with not_authorized
	Summary string          // one line for help texts
	Schema  json.RawMessage // JSON Schema 2020-12 of the body
	Result  json.RawMessage // … and of the answer
	// Strangers lets a node send it that is not a member yet: membership.join.
	Strangers bool
	// Binding: somebody acts on its answer, so the HTTP API adds the proof that it is
	// attested, unless the caller asks for ordered.
	Binding bool
	// Since is the state machine's version that brought it; see [Ctx.Version].
	Since uint64
	// Decode reads a body that has passed package canon's checks. It errs with
	// a [*Refusal].
	Decode func(body json.RawMessage) (any, error)
	// Former is the form that an earlier release gave the kind, under the
	// same name or a former one; nil: there is none. See [Table.Former].
	Former *Kind

	schemaAt func(version uint64) *schema.Schema // the body's schema in a version; may be nil
}

// Query describes one read. [DeclareQuery] makes it.
type Query struct {
	Name    string // "acp.get"
	Summary string
	Schema  json.RawMessage // JSON Schema 2020-12 of the parameters
	Result  json.RawMessage // … and of the answer
	// Decode reads parameters as [Kind.Decode] reads a body; none at all are an
	// empty object. They need not have passed package canon's checks.
	Decode func(params json.RawMessage) (any, error)
	// Run answers from committed state. principal is the authenticated
	// reader. It errs with a [*Refusal] on bad parameters, and soon after tx errs
	// because the reader has left: see [Step.Interrupted].
	Run func(tx Tx, ctx Ctx, principal string, params json.RawMessage) (any, error)
}

// Tx is one machine's own keys. A returned or passed slice belongs to the Tx
// until the method returns: copy before keeping or changing it.
type Tx interface {
	// Get returns nil without error when the key is absent.
	Get(k []byte) ([]byte, error)
	// Put keeps neither slice.
	Put(k, v []byte) error
	Delete(k []byte) error
	// Range visits keys in [from, to) in ascending byte order until f returns
	// false or errs. A nil to means "to the end". f must not write.
	Range(from, to []byte, f func(k, v []byte) (bool, error)) error
}

// Machine is one protocol.
type Machine interface {
	// Name is the first word of its kinds and the prefix of its keys.
	Name() string
	Kinds() []Kind
	Queries() []Query
	// Apply decides one action. The answer is encoded as canonical JSON and
	// kept under the action's id. A [*Refusal] drops all writes and events,
	// unless it keeps them ([Refusal.Keep]); any other error is local
	// corruption and stops the node.
	Apply(tx Tx, ctx Ctx, c Call) (any, []Event, error)
	// Due resolves what time alone resolves at ctx.Now, the earliest first, for
	// as long as ctx.Work lasts; the next entries go on. Until then an action that
	// touches something whose time is up finds it as if it had been resolved.
	Due(tx Tx, ctx Ctx) ([]Event, error)
	// Next is the earliest stamp at which Due would do something; false when
	// nothing is scheduled. The leader proposes a tick then.
	Next(tx Tx) (Stamp, bool, error)
	// React hears another machine's event in the same transaction. It cannot
	// undo what the other has decided: a [*Refusal] drops what this reaction
	// has written, and the decision log notes its code.
	React(tx Tx, ctx Ctx, e Event) ([]Event, error)
	// Asks lists what this principal is asked now, ordered by deadline, then subject.
	Asks(tx Tx, ctx Ctx, principal string) ([]Ask, error)
	// MayRead reports whether a reader may know what the machine's restricted
	// events about a subject say. It is asked when the event is read, so that
	// rights given or taken later count.
	MayRead(tx Tx, ctx Ctx, reader, subject string) (bool, error)
}

// Event is something that happened, part of the decision log. Data is encoded
// as canonical JSON: codes and values, never library texts.
type Event struct {
	Type    string   // "acp.resolved"
	Subject string   // id of the proposal, round, agent, … it is about
	To      []string // principals concerned, for "for=me" streams; nil: everybody
	// Restricted hides the event from readers whom the machine's MayRead does
	// not admit to the subject: they get the hash of its leaf, not what it says.
	Restricted bool
	// Begins and Ends name whose quota counts, from the one event to the other,
	// something that has not ended; see [Step.Began].
	Begins, Ends string
	Data         any
}

// Ask is one thing a principal is asked to do now.
type Ask struct {
	Ask      string          `json:"ask"`     // position, confirm, vote, evaluate, response, review, admit
	Kind     string          `json:"kind"`    // the action kind that answers it
	Subject  string          `json:"subject"` // round or proposal id
	Title    string          `json:"title"`
	Deadline Stamp           `json:"deadline_ms,omitempty"` // 0: none
	Schema   json.RawMessage `json:"body_schema"`           // of that kind; package fsm fills it in
	Context  any             `json:"context,omitempty"`     // what one needs to know to answer
	Call     *ToolCall       `json:"call,omitempty" doc:"Present if the subject is a tool call that waits at a gate."`

	From     string `json:"from,omitempty" doc:"The principal that opened the decision. A value with a space, such as \"guest KEY\", is no principal."`
	Operator string `json:"operator,omitempty" doc:"The operator of that principal."`
	Owner    string `json:"owner,omitempty" doc:"The human who owns that principal, if the registry has one."`
	Omitted  int    `json:"omitted,omitempty" doc:"How many requests are left out behind this row: its proposer's, and those of proposers that have no row."`
}

// ToolCall is the call of an MCP tool that an [Ask] is about.
type ToolCall struct {
	Server    string          `json:"server"`
	Tool      string          `json:"tool"`
	Arguments json.RawMessage `json:"arguments,omitempty" doc:"Absent above 16 KiB: read them from the subject."`
	Summary   string          `json:"summary" doc:"Server, tool and arguments in one shortened line, with invisible characters escaped."`
	Title     string          `json:"title,omitempty" doc:"A coding agent's command, file or host, or else the tool and its main argument; escaped like summary."`
	Agent     string          `json:"agent,omitempty" doc:"Only for the call of a hook or of exec: which, such as claude-code."`
	Held      *Held           `json:"held,omitempty" doc:"Where the call was held, as its requester says."`
	Reason    string          `json:"reason,omitempty" doc:"Why the policy requires a decision."`
	By        string          `json:"by" doc:"The principal that proposed the call."`
	Caller    string          `json:"caller,omitempty" enum:"waiting,away" doc:"Only for calls that a retry can take over. away: no request waits now, and an approval applies to the next retry."`
	Repeats   string          `json:"repeats,omitempty" doc:"The decision on an identical call that a restore or recovery has voided. That call may have run."`

	StartWithinMS int64 `json:"start_within_ms,omitempty" doc:"An approval lapses unless the call starts within this time of the decision."`
}

// CompareDeadlines orders stamps, with 0, no deadline, last.
func CompareDeadlines(a, b Stamp) int { return cmp.Compare(uint64(a-1), uint64(b-1)) } // 0 wraps to the end

// Ctx is what a machine may know besides its keys.
type Ctx struct {
	Genesis    string // genesis hash, 64 hex digits: the cluster's id
	Generation uint64 // raft generation, raised by a reset
	Epoch      uint64 // voter epoch
	Seq        uint64 // number of the entry being applied, from 1; for queries, of the last applied
	Now        Stamp  // the entry's stamp
	// Version is the state machine's version in force: rules that a later build
	// brought hold from their version on, on all nodes at the same entry.
	Version uint64
	World   World
	Work    *Work   // what the entry may still spend on this machine's expensive work
	Proofs  []Proof // further signatures of the action's body, checked already
	// Cause is the action being applied, also for the machines that react to its events.
	// It is nil for what time alone does.
	Cause *Verified
	// History gives a hash that depends on every action accepted so far, also in this entry.
	// It is nil outside actions, and where a machine runs without a cluster.
	History interface{ Digest() [32]byte }
}

// World is the read-only view of what other machines answer for.
type World interface {
	// Principal looks up an agent, human, operator or node; ok is false when unknown.
	Principal(id string) (p Principal, ok bool, err error)
	// Grant is what the principal holds in a domain: the grant with the
	// longest pattern that covers it ("risk.*" covers "risk.credit" and "risk").
	Grant(principal, domain string) (g Grant, ok bool, err error)
	// Holders lists the active principals that hold a grant covering domain, ascending.
	Holders(domain string) ([]string, error)
	// Operators is how many operators there are.
	Operators() (int, error)
	// Committee is the voters of an epoch; ok is false for one that has not begun.
	Committee(epoch uint64) (c Committee, ok bool, err error)
	// Checkpoint is the decision log's head at the end of entry seq; ok is
	// false unless that entry is applied completely.
	Checkpoint(seq uint64) (c Checkpoint, ok bool, err error)
	// Usage is what a principal has used of its quota. It is for queries: an
	// entry's own charges are written at its end.
	Usage(id string) (Usage, error)
}

// Principal is somebody known to the registry, or a node known to membership.
type Principal struct {
	ID       string        `json:"id"`
	Kind     PrincipalKind `json:"kind"`
	Operator string        `json:"operator"` // who answers for it; its own id for an operator
	Name     string        `json:"name,omitempty"`
	Active   bool          `json:"active"` // false once revoked or removed
	Quota    *Quota        `json:"quota,omitempty" doc:"Absent if the default quota applies."`
	Owner    string        `json:"owner,omitempty" doc:"The human who is responsible for this agent. The agent is revoked with its owner."`
}

// Grant is authority and trust in the domains that Pattern covers, as exact
// decimals in [0, 1] written as they were granted (ACP §6.1).
type Grant struct {
	Principal string `json:"principal"`
	Pattern   string `json:"pattern"`
	Authority string `json:"authority"`
	Trust     string `json:"trust"`
}

// Checkpoint is a head of the decision log (RFC 6962 tree) at the end of an entry.
type Checkpoint struct {
	Seq  uint64   `json:"seq"`
	Size uint64   `json:"size"` // leaves
	Root [32]byte `json:"-"`
}

// EpochEvent is the type of membership's event that begins a voter epoch; its
// subject is the epoch's number.
const EpochEvent = "membership.voters_changed"

// RestoredEvent is the type of membership's event that continues a backup under a new
// genesis; its subject is the old genesis hash. An [EpochEvent] follows in the same entry.
const RestoredEvent = "membership.restored"

// Committee is the voters of one epoch.
type Committee struct {
	Epoch   uint64
	Members []Member // ascending by Node
}

// Member is one voter's place in a committee.
type Member struct {
	Node string   // peer id
	Key  [32]byte // Ed25519 public key that signs its PBFT frames in this epoch
}

// N is the number of voters.
func (c Committee) N() int { return len(c.Members) }
