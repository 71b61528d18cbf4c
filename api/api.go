package api

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// Finality says how much an answer can be relied on.
type Finality string

const (
	// Ordered: a Raft majority has the entry. Crash-safe while all voters are
	// honest; a reset may revoke it.
	Ordered Finality = "ordered"
	// Attested: a quorum of the voters has signed the log that holds it. Nobody
	// can take it back, and anybody can check the proof.
	Attested Finality = "attested"
)

// ParseFinality reads the parameter wait of a request; an empty text is the
// fallback. It refuses with malformed.
func ParseFinality(text string, fallback Finality) (Finality, error) {
	switch f := Finality(text); f {
	case "":
		return fallback, nil
	case Ordered, Attested:
		return f, nil
	}
	return "", machine.Refuse(machine.CodeMalformed, "use wait=ordered or wait=attested, or leave it out", "the parameter wait is %.40q", text)
}

type finalityKey struct{}

// WithFinality returns a context under which [Backend.Submit], [Backend.Query] and
// [Backend.Asks] wait for this finality. Without it they wait for [Attested].
func WithFinality(ctx context.Context, f Finality) context.Context {
	return context.WithValue(ctx, finalityKey{}, f)
}

// FinalityOf is the finality that a context asks for.
func FinalityOf(ctx context.Context) Finality {
	if ctx.Value(finalityKey{}) == Ordered {
		return Ordered
	}
	return Attested
}

// Codes of refusals that say the node cannot serve now. The same request may
// succeed at another node or later; a write may be repeated with the same id.
const (
	CodeNoLeader    = "no_leader"      // the cluster has no Raft leader
	CodeNotLeader   = "not_leader"     // the node that was asked to lead does not
	CodeNotReady    = "not_ready"      // this node is starting or catching up
	CodeTimeout     = "timeout"        // no answer in time: a write may or may not have been ordered
	CodeUnknown     = "unavailable"    // the outcome of a write is not known: it may or may not have been ordered
	CodeUnreachable = "unreachable"    // the node that would answer cannot be reached
	CodeBusy        = "busy"           // too many requests or streams at once
	CodeManyWaits   = "too_many_waits" // too many writes wait at this node
	CodeHalted      = "halted"         // the node has stopped applying after an error of its own
	CodeStopping    = "stopping"       // the node is shutting down
	CodeSlowReader  = "slow_reader"    // a stream's reader fell too far behind
	CodeDiskFull    = "disk_full"      // no room on the node's disk, or on that of any node that could order the write
	CodeInternal    = "internal"       // the node's own trouble
)

// CodeBeyondLog refuses an event stream that would resume past the end of the
// cluster's log. No other node will answer differently.
const CodeBeyondLog = "beyond_log"

// codeCorrupt is node.CodeCorrupt: the node's stored state is damaged.
const codeCorrupt = "data_corrupt"

// Unavailable reports whether a code says that the node cannot serve now.
func Unavailable(code string) bool {
	switch code {
	case CodeNoLeader, CodeNotReady, CodeNotLeader, CodeTimeout, CodeUnknown, CodeUnreachable, CodeManyWaits, CodeHalted, CodeBusy, CodeStopping, CodeDiskFull, codeCorrupt:
		return true
	}
	return false
}

// Backend is what a node offers its doors. Every method is safe for
// concurrent use and returns when its context ends.
type Backend interface {
	// Submit orders one signed action, given as canonical JSON, and waits until
	// its answer or refusal is attested: see [WithFinality]. It adds no proof.
	// A repeated id with the same text gets the first answer.
	Submit(ctx context.Context, action []byte) (Answer, error)
	// Query answers one read for an authenticated principal, from attested state. It is
	// linearizable unless stale. An unknown name is refused with unknown_kind.
	Query(ctx context.Context, name, principal string, params json.RawMessage, stale bool) (json.RawMessage, error)
	// Attest waits until the log that holds an answer is attested and adds the
	// proof. When ctx ends first the answer stays as it is.
	Attest(ctx context.Context, actor string, answer Answer) Answer
	// Prove proves what an authenticated principal wants; of a leaf that he may
	// not read he gets the hash. It waits until the log is attested so far.
	Prove(ctx context.Context, principal string, want Wanted) (*proof.Proof, error)
	// Asks lists what the principal is asked now, by deadline, then subject.
	Asks(ctx context.Context, principal string, stale bool) ([]machine.Ask, error)
	// Kinds lists the kinds of action of all machines.
	Kinds() []machine.Kind
	// Queries lists the queries of all machines.
	Queries() []machine.Query
	// Subscribe opens the event records whose Index is above since, once they
	// are as final as wanted, as an authenticated reader may see them: of what he
	// may not read he gets records of type [Withheld]. By default records come
	// attested. An ordered stream also has records of type [Revoked]. A node
	// that is up to date refuses a since above the log's size with beyond_log.
	Subscribe(ctx context.Context, reader string, since uint64, wanted Finality) (Stream, error)
	// Pulse is the event of PULSE (OS-010) that follows from a record, alike at every
	// node; nil where none does. Its reader has seen the record.
	Pulse(rec Record) (*cloudevent.Event, error)
	// Authenticate calls verify with the key that kid names, if it is or was
	// one of the actor's. It refuses with bad_signature if there is no such key
	// or verify errs, and with revoked if the actor holds the key no more. It
	// may accept from this node's state, but says bad_signature only once it has caught up.
	Authenticate(ctx context.Context, actor, kid string, verify func(sign.PublicKey) error) error
	// Operator names who answers for a principal, an operator for itself. It may
	// answer from this node's state.
	Operator(ctx context.Context, principal string) (string, error)
	// Status describes this node and its view of the cluster.
	Status(ctx context.Context) (Status, error)
	// Trouble is why this node cannot do its work, as far as it knows without
	// asking anybody or touching its disk; nil when it knows of nothing.
	Trouble() *machine.Refusal
	// Peers lists the nodes that this node knows, ascending by id.
	Peers(ctx context.Context) ([]Peer, error)
	// Guilt lists the proofs against voters that this node holds, in the order
	// in which they came.
	Guilt(ctx context.Context) ([]Guilt, error)
}

// Answer is the outcome of an accepted action.
type Answer struct {
	Seq      uint64          `json:"seq"`       // entry that holds the action
	StampMS  machine.Stamp   `json:"stamp_ms"`  // replicated time of that entry
	ActionID string          `json:"action_id"` // the action's own id
	Repeated bool            `json:"-"`         // the answer to an action that had been answered before
	Result   json.RawMessage `json:"result"`    // what the machine answered
	Finality Finality        `json:"finality"`
	Proof    *proof.Proof    `json:"proof,omitempty"` // of an attested answer, if asked for: the entry's leaf, and the answer in it
}

// Wanted is what a caller wants proven: one leaf of the decision log, or the
// answer to one of the caller's own actions.
type Wanted struct {
	Leaf   *uint64 `json:"leaf,omitempty" doc:"Index of a leaf in the decision log, as in the index field of an event."`
	Action string  `json:"action,omitempty" is:"ulid" doc:"ID of one of your own actions."`
	Note   string  `json:"note,omitempty" doc:"Signed checkpoint to prove inclusion in; the latest by default."`
	Epoch  uint64  `json:"epoch,omitempty" minimum:"1" doc:"Latest epoch whose voters the caller knows. The proof links to it, or by default to the genesis."`

	// Type and Subject, with SinceMS or Seq, name an event whose leaf the caller does not know.
	Type    string        `json:"type,omitempty" doc:"Type of an event, such as agora.resolved."`
	Subject string        `json:"subject,omitempty" doc:"Subject of that event."`
	SinceMS machine.Stamp `json:"since_ms,omitempty" minimum:"0" doc:"Cluster time of that event, or shortly before it."`
	Seq     uint64        `json:"seq,omitempty" minimum:"1" doc:"Instead of since_ms: the entry that holds that event."`

	// CallSHA256 and Skip choose among events that have the same type, subject and time.
	CallSHA256 string  `json:"call_sha256,omitempty" is:"sha256" doc:"With since_ms: the first such event whose data, or whose record of approval, has this hash of a call."`
	Skip       *uint64 `json:"skip,omitempty" doc:"With since_ms: pass over this many such events."`
}

// Record is one event of the decision log.
type Record struct {
	Index   uint64          `json:"index"` // leaf number in the decision log; leaves that are not events leave gaps
	Seq     uint64          `json:"seq"`
	StampMS machine.Stamp   `json:"stamp_ms"`
	Type    string          `json:"type"`
	Subject string          `json:"subject"`
	To      []string        `json:"to,omitempty"` // principals concerned; none means everybody
	Data    json.RawMessage `json:"data"`
	Leaf    string          `json:"leaf,omitempty"` // of a withheld record: its RFC 6962 leaf hash, 64 hex digits
	// Finality is what was known when the record was sent.
	Finality Finality `json:"finality"`
	// Cursor is set while a reset can revoke the record. A stream that resumes from
	// it, instead of from Index, reports a revocation that happened in between.
	Cursor string `json:"cursor,omitempty"`
}

// Revoked is the type of a record, in ordered streams only, that voids all earlier
// records with a higher Index. Its data is {"from": Index+1}, and the stream continues
// with that leaf. It is not a leaf of the log, and concerns everybody.
const Revoked = "revoked"

// Withheld is the type of a record that its reader may not read. It says where
// the record stands and what its leaf hashes to, so that the log can still be
// checked; it concerns nobody.
const Withheld = "withheld"

// Concerns reports whether the record is addressed to the principal, by name
// or because it is addressed to everybody.
func (r Record) Concerns(principal string) bool {
	if r.To == nil {
		return r.Type != Withheld
	}
	return slices.Contains(r.To, principal)
}

// Stream hands out records in the order of their Index. It is for one reader.
type Stream interface {
	// Next waits for the next record. It returns the context's error when
	// that ends first, after which the stream is still good, and a
	// [*machine.Refusal] (slow_reader, stopping, beyond_log) when the stream is over.
	Next(ctx context.Context) (Record, error)
	// Close frees the stream; it is safe to call twice.
	Close()
}

// Status is one node's view of itself and the cluster.
type Status struct {
	NodeID             string       `json:"node_id"`
	ClusterID          string       `json:"cluster_id"` // genesis hash, 64 hex digits
	Role               string       `json:"role"`       // leader, follower, candidate, observer, joining, removed
	Leader             string       `json:"leader"`     // node id; empty when there is none
	Term               uint64       `json:"term"`
	Generation         uint64       `json:"generation"`
	Epoch              uint64       `json:"epoch"`
	AppliedIndex       uint64       `json:"applied_index"`
	Voters             []string     `json:"voters"`              // node ids, ascending
	ByzantineTolerance int          `json:"byzantine_tolerance"` // f = ⌊(n−1)/3⌋
	DecisionLog        DecisionLog  `json:"decision_log"`
	Attested           *AttestedLog `json:"attested,omitempty"` // the highest attested head; left out while there is none
	Diverged           []string     `json:"diverged,omitempty"` // voters that have signed another log than this node's, ascending
	Ready              bool         `json:"ready"`              // has a leader, is caught up, and takes writes
	Unready            string       `json:"unready,omitempty"`  // why it is not
	Guilty             []string     `json:"guilty,omitempty"`   // node ids against which this node holds proof, ascending
	Version            string       `json:"version,omitempty"`
	Copied             []Copy       `json:"copied,omitempty"`          // nodes whose identity two processes use, by id
	CutOff             []CutOff     `json:"cut_off,omitempty"`         // peers that exceeded their budget, by id
	DiskFree           *uint64      `json:"disk_free_bytes,omitempty"` // of the data folder's disk; left out when not known
	DiskFull           bool         `json:"disk_full,omitempty"`       // too little is free to take work
	ClockAheadMS       int64        `json:"clock_ahead_ms,omitempty"`  // this node's clock against the median of the voters'
	Damaged            string       `json:"damaged,omitempty"`         // damage that leaves the node serving, but not voting in Raft
	Problems           []Problem    `json:"problems,omitempty"`        // what keeps the node or the cluster from its duties
	// Warnings are what deserves attention although the node and the cluster do their duties.
	Warnings []Problem `json:"warnings,omitempty"`
	// BrokenLinks are the pairs of running members without a direct connection, of which at least one is a voter.
	BrokenLinks []Link `json:"broken_links,omitempty"`
	// MayFail is how many more voters may fail now, in the worst case, while a quorum still responds, signs, has
	// free space and reaches each other. It is negative without a quorum.
	MayFail *int `json:"may_fail,omitempty"`
	// Unconfirmed are the voters that count as their inviters', by id.
	Unconfirmed []UnconfirmedVoter `json:"unconfirmed,omitempty"`
}

// Link is a pair of members, by node ID.
type Link struct {
	A   string `json:"a"` // the lower ID
	B   string `json:"b"`
	Via string `json:"via,omitempty"` // the member that relays between them, if any does
}

// UnconfirmedVoter is a voter that one operator has invited for another, which has not signed its key.
type UnconfirmedVoter struct {
	NodeID      string `json:"node_id"`
	Operator    string `json:"operator"` // that has yet to confirm it
	InvitedBy   string `json:"invited_by"`
	InviterRuns int    `json:"inviter_runs"` // voters that the inviter owns or may run, this one included
}

// Problem is something that keeps a node or its cluster from a duty.
type Problem struct {
	Code    string `json:"code"` // stable; docs/reference/operations.md lists them
	Message string `json:"message"`
	Fix     string `json:"fix"`
	Unready bool   `json:"unready"`        // clients should use another node
	Node    string `json:"node,omitempty"` // the node, perhaps this one, that cannot do a voter's part because of it
}

// Since is the position from which a stream has every event that is not attested
// yet. The end of DecisionLog is no such position, because a reset can revoke it.
func (s Status) Since() uint64 {
	size := s.DecisionLog.Size
	if s.Attested != nil {
		size = min(size, s.Attested.Size)
	}
	return max(size, 1) - 1
}

// Copy is a node under whose identity two processes run, or did until a moment ago.
type Copy struct {
	NodeID  string `json:"node_id"`
	SinceMS int64  `json:"since_ms"` // both were first heard, by this node's clock
	LastMS  int64  `json:"last_ms"`  // both were last heard
}

// CutOff is a peer that a node does not talk to for now, because it exceeded its budget.
type CutOff struct {
	NodeID  string `json:"node_id"`
	Reason  string `json:"reason"`
	UntilMS int64  `json:"until_ms"` // by this node's clock
}

// DecisionLog is a head of the decision log.
type DecisionLog struct {
	Size uint64 `json:"size"` // leaves
	Root string `json:"root"` // RFC 6962 root, 64 hex digits
}

// AttestedLog is a head of the decision log that a quorum has signed.
type AttestedLog struct {
	DecisionLog
	Epoch uint64 `json:"epoch"`  // whose voters signed
	LagMS int64  `json:"lag_ms"` // since when the log has gone on without a higher one; 0 when all of it is attested

	Generation uint64 `json:"generation"`           // in which they signed: 0 until the epoch's first reset
	Resets     uint64 `json:"resets"`               // that this node has seen since it started
	LastReset  *Reset `json:"last_reset,omitempty"` // the last of them
}

// Reset describes how the voters replaced a leader by starting a new generation.
type Reset struct {
	Ground string `json:"ground"`           // stall, fork, censorship, wrong_clock, slow_leader, silent, flooding, resigned, elections or unknown
	Leader string `json:"leader,omitempty"` // the node that was stopped, if known
	AtMS   int64  `json:"at_ms"`            // by this node's clock, since the Unix epoch
}

// Guilt is a proof against a voter, and who that is. One of the two is there.
type Guilt struct {
	NodeID string        `json:"node_id"`
	Proof  *pbft.Guilt   `json:"proof,omitempty"` // two votes in one slot: verifies against the voters of its instance's epoch
	Logs   *attest.Guilt `json:"logs,omitempty"`  // two logs: verifies against the epoch's voters with their attestation keys
}

// Peer is one node as seen from another.
type Peer struct {
	NodeID    string   `json:"node_id"`
	Operator  string   `json:"operator,omitempty"`
	Role      string   `json:"role"` // voter, observer, joining
	Leader    bool     `json:"leader"`
	Self      bool     `json:"self"`
	Connected bool     `json:"connected"`
	Addresses []string `json:"addresses"` // multiaddrs
	Answers   bool     `json:"answers"`   // it did when it was last asked, a few seconds ago
	// LastContactMS is when this node last heard anything of it, by this node's
	// clock; 0: not since this node started.
	LastContactMS int64 `json:"last_contact_ms,omitempty"`
	// Via is the member through which this node reaches it, if they have no direct connection.
	Via string `json:"via,omitempty"`
	// Says is what the node last said of itself: its word, checked by nobody.
	Says *Standing `json:"says,omitempty"`
	// Problems are those of [Status] that name this node.
	Problems []Problem `json:"problems,omitempty"`
	// UnconfirmedFor is the operator that the node was invited for, until that one confirms it.
	// Operator is then the inviter.
	UnconfirmedFor string `json:"unconfirmed_for,omitempty"`
}

// Standing is how a node stands, in its own words.
type Standing struct {
	Role         string  `json:"role"` // leader, follower, observer
	AppliedIndex uint64  `json:"applied_index"`
	Lag          uint64  `json:"lag"`                       // entries that it lacked of what the asking node knew to be committed
	DiskFree     *uint64 `json:"disk_free_bytes,omitempty"` // left out when it does not know
	DiskFull     bool    `json:"disk_full,omitempty"`
	Version      string  `json:"version,omitempty"`
	ClockAheadMS int64   `json:"clock_ahead_ms,omitempty"` // its clock against the asking node's
}
