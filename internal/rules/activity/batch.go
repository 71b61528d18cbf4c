// Package activity says what agents and operators have done. It has the batches in which a laptop reports
// its calls, and turns events of the decision log into the items of a timeline.
//
// A batch is its agent's own statement. The cluster adds who sent it and when, and whether rows are missing.
package activity

import (
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// The methods. The first two belong to the machine "gate"; a node answers the third from its log.
const (
	KindLog       machine.ActionOf[Batch, Receipt]         = "gate.log"
	QueryAgents   machine.QueryOf[AgentsParams, AgentList] = "gate.agents"
	QueryActivity machine.QueryOf[Params, Page]            = "log.activity"
)

// The bounds of a batch. Sizes are bytes of canonical JSON.
const (
	MaxRows      = 200
	MaxBytes     = 128 << 10 // of the body
	MaxArguments = 4 << 10   // of one row's arguments
	MaxDepth     = 32        // of the nesting in them, and in the call that a standing approval's use logs
)

// Shallow reports whether JSON nests at most [MaxDepth] deep, which leaves room for the event and the proof around it.
func Shallow(text json.RawMessage) bool {
	const around = canon.MaxDepth - MaxDepth
	return canon.Check([]byte(strings.Repeat("[", around)+string(text)+strings.Repeat("]", around))) == nil
}

// CodeAlreadyLogged refuses a batch whose first row the cluster has passed. Its details "next" and
// "previous" are the First and Previous of the batch that continues the source.
const CodeAlreadyLogged = "already_logged"

// The results of a call. Decisions have the last four, and more.
const (
	Allowed  = "allowed"
	Deferred = "deferred" // to the agent's own checks
	Denied   = "denied"
	Failed   = "failed"
	Approved = "approved"
	Standing = "standing" // a standing approval has covered it
	Rejected = "rejected"
	TimedOut = "timed-out"
)

// Row is one call, as its agent reports it.
type Row struct {
	TimeMS    int64           `json:"time_ms" minimum:"0" maximum:"253402300799999" doc:"By the agent's clock."`
	Call      string          `json:"call" is:"ulid"`
	Run       string          `json:"run,omitempty" is:"line" maxLength:"128"`
	Project   string          `json:"project,omitempty" is:"line" maxLength:"256"`
	Agent     string          `json:"agent,omitempty" is:"line" maxLength:"64" doc:"The coding agent, such as claude-code."`
	Server    string          `json:"server" is:"line" maxLength:"128"`
	Tool      string          `json:"tool" is:"line" maxLength:"128"`
	Program   string          `json:"program,omitempty" is:"line" maxLength:"256" doc:"The programs of a shell line, without their operands."`
	Rule      string          `json:"rule,omitempty" is:"line" maxLength:"256"`
	Result    string          `json:"result" enum:"allowed,deferred,denied,approved,standing,rejected,timed-out,failed"`
	Subject   string          `json:"subject,omitempty" is:"line" maxLength:"257" doc:"The decision or standing approval that the agent names. Only that one's own item proves it."`
	Arguments json.RawMessage `json:"arguments,omitempty" doc:"Only if the policy asks for them; at most 4 KiB."`
}

// Policy names the policy that a laptop says it uses.
type Policy struct {
	Domain  string `json:"domain,omitempty" is:"domain-pattern" doc:"Of the record that holds it; absent for a file."`
	Version uint64 `json:"version,omitempty"`
	SHA256  string `json:"sha256" is:"sha256"`
}

// Batch is the body of gate.log.
type Batch struct {
	Source   string `json:"source" is:"line" minLength:"1" maxLength:"64" doc:"A random id of one audit file."`
	First    uint64 `json:"first" minimum:"1" maximum:"1000000000000" doc:"The number of the first row in that source, from 1."`
	Previous string `json:"previous,omitempty" is:"sha256" doc:"SHA-256 of the canonical JSON of the source's previous batch."`
	Policy   Policy `json:"policy"`
	Rows     []Row  `json:"rows" minItems:"1" maxItems:"200"`
}

// Hash is the Previous of the batch that follows.
func (b Batch) Hash() (string, error) { return canon.HexHash(b) }

// Receipt is the response of gate.log.
type Receipt struct {
	Next     uint64 `json:"next" doc:"The first of the source's next batch."`
	Previous string `json:"previous" doc:"The previous of that batch."`
	Gap      *Gap   `json:"gap,omitempty"`
}

// Gap says how a batch fails to continue its agent's earlier ones.
type Gap struct {
	Cause   string `json:"cause" enum:"skipped,chain,source" doc:"skipped: row numbers are left out. chain: previous is not the last batch's hash. source: the agent has begun another audit file."`
	Missing uint64 `json:"missing,omitempty" doc:"How many rows are left out."`
}

// The causes of a gap.
const (
	GapSkipped = "skipped"
	GapChain   = "chain"
	GapSource  = "source"
)

// AgentsParams are the parameters of gate.agents.
type AgentsParams struct {
	Owner string `json:"owner,omitempty" is:"principal" doc:"Show only this person's agents."`
}

// AgentList is the response of gate.agents.
type AgentList struct {
	Agents []Agent `json:"agents"`
}

// Agent is what the cluster knows of an agent's reports.
type Agent struct {
	ID      string        `json:"id"`
	Owner   string        `json:"owner,omitempty"`
	LastMS  machine.Stamp `json:"last_ms" doc:"Cluster time of its last batch."`
	Policy  Policy        `json:"policy" doc:"As its last batch names it."`
	Calls   uint64        `json:"calls" doc:"Rows that it has sent."`
	Missing uint64        `json:"missing" doc:"Rows that it has skipped."`
}
