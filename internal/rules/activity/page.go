package activity

import (
	"encoding/json"

	"github.com/deliberd/deliberd/machine"
)

// The kinds of item.
const (
	KindCall     = "call" // a row: its agent's statement
	KindDecision = "decision"
	KindStanding = "standing"
	KindAdmin    = "admin"
	KindGap      = "gap"
)

// Event is a leaf of the decision log. A leaf's text decodes into it.
type Event struct {
	Index   uint64          `json:"index"`
	Stamp   machine.Stamp   `json:"stamp_ms"`
	Type    string          `json:"type"`
	Subject string          `json:"subject"`
	Data    json.RawMessage `json:"data"`
}

// Item is one line of the timeline.
type Item struct {
	Kind     string        `json:"kind" enum:"call,decision,standing,admin,gap" doc:"A call is its agent's own statement. The cluster vouches for the other kinds."`
	TimeMS   machine.Stamp `json:"time_ms" doc:"Cluster time. For a call, the agent's time, but no later than logged_ms."`
	LoggedMS machine.Stamp `json:"logged_ms,omitempty" doc:"Only for a call: the cluster time of its batch."`
	Index    uint64        `json:"index" doc:"The event's place in the decision log."`
	Row      int           `json:"row,omitempty" doc:"Only for a call: its place in the batch, from 1."`
	Type     string        `json:"type" doc:"The event's type."`
	Subject  string        `json:"subject" doc:"The event's subject. For a call or a gap it is the agent's day, AGENT@YYYY-MM-DD."`
	Actor    string        `json:"actor" doc:"The requester, or who has made a change. Empty if time alone has, or if the log does not say."`
	Owner    string        `json:"owner,omitempty" doc:"The person responsible for the actor."`
	Title    string        `json:"title" doc:"One line, with invisible characters escaped."`
	Result   string        `json:"result,omitempty" doc:"A row's result; for a decision also emergency, withdrawn, decided or accepted (a server has consumed its approval); for a standing approval given, standing (a use) or ended."`
	Run      string        `json:"run,omitempty"`
	Project  string        `json:"project,omitempty"`
	Domain   string        `json:"domain,omitempty"`
	Call     *Row          `json:"call,omitempty"`
	Policy   *Policy       `json:"policy,omitempty"`
	By       []string      `json:"by,omitempty" doc:"Who has approved, rejected or ended it. Never taken from a row."`
	Missing  uint64        `json:"missing,omitempty" doc:"Only for a gap: how many rows are left out."`
	Grounds
}

// Hearsay reports whether an item is an agent's word on what others have decided. Its result must not look like a decision's.
func (it Item) Hearsay() bool {
	return it.Kind == KindCall && (it.Result == Approved || it.Result == Standing || it.Result == Rejected)
}

// Filter selects items. Its zero value selects all.
type Filter struct {
	SinceMS machine.Stamp `json:"since_ms,omitempty" minimum:"0" doc:"From this time. A call matches by time_ms or by logged_ms."`
	UntilMS machine.Stamp `json:"until_ms,omitempty" minimum:"0" doc:"Before this time."`
	Actor   string        `json:"actor,omitempty" is:"principal"`
	Owner   string        `json:"owner,omitempty" is:"principal" doc:"A person: what they and their agents have done."`
	Domain  string        `json:"domain,omitempty" is:"line" maxLength:"256"`
	Project string        `json:"project,omitempty" is:"line" maxLength:"256"`
	Run     string        `json:"run,omitempty" is:"line" maxLength:"128"`
	Result  string        `json:"result,omitempty" enum:"allowed,deferred,denied,approved,standing,rejected,timed-out,failed,emergency,withdrawn,decided,accepted,given,ended"`
	Kind    string        `json:"kind,omitempty" enum:"call,decision,standing,admin,gap"`
	Search  string        `json:"search,omitempty" is:"line" maxLength:"256" doc:"Text in the title or the subject, in either case."`
}

// Params are the parameters of log.activity.
type Params struct {
	Filter
	Limit  *int   `json:"limit,omitempty" minimum:"1" maximum:"1000" doc:"Most items on the page; 100 by default."`
	Cursor string `json:"cursor,omitempty" is:"line" maxLength:"64" doc:"The next field of the previous page."`
	Proofs bool   `json:"proofs,omitempty" doc:"Add the proof of each event on the page."`
}

// Page is the response of log.activity.
type Page struct {
	Items      []Item        `json:"items" doc:"In the order of the log, newest first."`
	Next       string        `json:"next,omitempty" doc:"The cursor of the next page. A short or empty page can have one."`
	Proofs     []Proven      `json:"proofs,omitempty"`
	ArchivedMS machine.Stamp `json:"archived_ms,omitempty" doc:"Present if the range reaches into what is archived: calls and decisions up to this time are left out."`
}

// Proven is the proof of one event.
type Proven struct {
	Index uint64          `json:"index"`
	Proof json.RawMessage `json:"proof" doc:"As node.proof returns it."`
}
