// Package history is the record of one run: what clients asked and were told,
// and what the nodes held afterwards. Workloads write it, checkers read it.
// Times are durations since the run began, on the harness's monotonic clock.
package history

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"
)

// History is all that was observed in a run.
type History struct {
	Ops  []Op               `json:"ops"`  // in the order in which they returned
	Logs map[string][]Event `json:"logs"` // by node, read after the last operation, all up to the same event

	IDs      map[string]string `json:"ids"`     // the names of the nodes, by peer id
	Faults   []Fault           `json:"faults"`  // in the order in which they ended
	Samples  []Sample          `json:"samples"` // in the order of time
	Exits    []Exit            `json:"exits"`
	Recovery *Recovery         `json:"recovery"` // nil if the run was interrupted

	Demands Demands          `json:"demands,omitzero"`
	Usage   map[string]Usage `json:"usage,omitempty"` // by node

	Instances []Instance `json:"instances,omitempty"` // of PBFT, in the order in which they started
	Promises  []Promise  `json:"promises,omitempty"`  // by node, each in the order of time
}

// Demands are what a schedule requires of the cluster while its faults last. Zero is nothing.
type Demands struct {
	Progress   time.Duration `json:"progress_ns"`     // the longest time without a newly attested write
	Throughput float64       `json:"throughput"`      // the share of the fault-free rate, once that time has passed
	Limits     Usage         `json:"limits,omitzero"` // of each correct node

	Wait time.Duration `json:"wait_ns,omitempty"` // for the attested response to a correct node's oldest action
	Turn time.Duration `json:"turn_ns,omitempty"` // more for each action that is ahead at the same node

	Strict bool `json:"strict,omitempty"` // every fault has an effect, and a round is certified under attack
}

// Outcome is what a client knows of its operation.
type Outcome string

// The outcomes.
const (
	Acknowledged Outcome = "acknowledged"
	Refused      Outcome = "refused" // by a rule of the protocol; Op.Code says which
	Failed       Outcome = "failed"  // a read without answer, or a write that no node received
	Unknown      Outcome = "unknown" // a write that may take effect, at any time after its call
)

// Op is one request to one node.
type Op struct {
	Workload string        `json:"workload"`
	Client   int           `json:"client"`
	Node     string        `json:"node"`
	Method   string        `json:"method"`
	Key      string        `json:"key"` // the proposal, round or Coalition that it is about
	Actor    string        `json:"actor"`
	ActionID string        `json:"action_id,omitempty"` // empty for a read, and in Coalitions
	Choice   string        `json:"choice,omitempty"`    // of a response, a vote or a human's resolution
	Terms    Terms         `json:"terms,omitzero"`      // of an operation that opens its key
	Call     time.Duration `json:"call_ns"`
	Return   time.Duration `json:"return_ns"`
	Outcome  Outcome       `json:"outcome"`
	Code     string        `json:"code,omitempty"`     // of the error
	Seq      uint64        `json:"seq,omitempty"`      // the entry that holds an acknowledged write
	StampMS  int64         `json:"stamp_ms,omitempty"` // replicated time of that entry
	Standing Standing      `json:"standing,omitzero"`  // as the answer has it

	Revocable bool `json:"revocable,omitempty"` // the client asked for an ordered response
	Attested  bool `json:"attested,omitempty"`  // the response was marked so
	Certified bool `json:"certified,omitempty"` // the response had a PBFT certificate, which the client has verified

	Answer  string  `json:"answer,omitempty"`  // digest of an acknowledged action's result
	Invalid string  `json:"invalid,omitempty"` // why the signatures or proofs in the answer do not verify
	Final   bool    `json:"final,omitempty"`   // a read made after the logs were collected
	After   uint64  `json:"after,omitempty"`   // the index at which a consumer resumed
	Events  []Event `json:"events,omitempty"`  // what it was sent, also if the stream then broke
	Receipt Link    `json:"receipt,omitzero"`  // for a message to a Coalition; without hashes
	Chain   []Link  `json:"chain,omitempty"`   // a Coalition's log
	Proof   *Proof  `json:"proof,omitempty"`
}

// Link is an entry in the hash chain of a Coalition.
type Link struct {
	Seq     uint64 `json:"seq"`                // from 1
	EventID string `json:"event_id,omitempty"` // empty where the reader may not see the event
	Prev    string `json:"prev,omitempty"`
	Hash    string `json:"hash,omitempty"`
}

// Proof is an RFC 6962 inclusion proof of a leaf of the decision log.
type Proof struct {
	Index uint64   `json:"index"`
	Leaf  []byte   `json:"leaf"` // its hash
	Path  [][]byte `json:"path"`
	Head  Head     `json:"head"` // as the voters signed it
}

// Terms say when a proposal or a round ends.
type Terms struct {
	Quorum int   `json:"quorum"`
	LifeMS int64 `json:"life_ms,omitempty"` // 0: time does not end it
}

// Standing is how a proposal or a round stands.
type Standing struct {
	Votes   int    `json:"votes"`
	Outcome string `json:"outcome,omitempty"` // empty while it is open
}

// Event is a record of the decision log, as one node serves it.
type Event struct {
	Index    uint64 `json:"index"`
	Seq      uint64 `json:"seq"`
	StampMS  int64  `json:"stamp_ms,omitempty"`
	Type     string `json:"type"`
	Subject  string `json:"subject"`
	ActionID string `json:"action_id,omitempty"` // of the action that caused it
	Outcome  string `json:"outcome,omitempty"`   // of an event that decides its subject
	Digest   string `json:"digest"`              // of its time and data
	Link     Link   `json:"link,omitzero"`       // that it adds to a Coalition's chain: seq and hash
}

// Nodes lists the nodes whose logs were read, ascending.
func (h *History) Nodes() []string { return slices.Sorted(maps.Keys(h.Logs)) }

// Names gives the nodes' names for peer ids. An id of no node stands for itself.
func (h *History) Names(ids []string) (names []string) {
	for _, id := range ids {
		names = append(names, cmp.Or(h.IDs[id], id))
	}
	return names
}

// Ordered is the set of actions that left an event in some node's log.
func (h *History) Ordered() map[string]bool {
	ordered := map[string]bool{}
	for _, log := range h.Logs {
		for _, e := range log {
			if e.ActionID != "" {
				ordered[e.ActionID] = true
			}
		}
	}
	return ordered
}

// Frozen lists the rounds that a log has frozen, and those of them that it has not decided.
func Frozen(log []Event) (all, undecided []string) {
	waits := map[string]bool{}
	for _, e := range log {
		if e.Type == "deliberatic.frozen" && !waits[e.Subject] {
			all, waits[e.Subject] = append(all, e.Subject), true
		} else if e.Outcome != "" {
			delete(waits, e.Subject)
		}
	}
	return all, slices.Sorted(maps.Keys(waits))
}

// Recorder builds a history. It is safe for concurrent use.
type Recorder struct {
	began time.Time
	mu    sync.Mutex
	h     History
}

// NewRecorder begins a run now.
func NewRecorder() *Recorder {
	return &Recorder{began: time.Now(), h: History{Logs: map[string][]Event{}, IDs: map[string]string{}, Usage: map[string]Usage{}}}
}

// Now is the time since the run began.
func (r *Recorder) Now() time.Duration { return time.Since(r.began) }

// With calls f while nobody else reads or changes the history.
func (r *Recorder) With(f func(*History)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f(&r.h)
}

// History is the record itself, for use once nothing is recorded any more.
func (r *Recorder) History() *History { return &r.h }
