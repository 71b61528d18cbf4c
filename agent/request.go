package agent

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/service/modelargument"
	"github.com/deliberd/deliberd/machine"
)

// Handler answers one request with the JSON text of {"kind": KIND, "body": {…}} or of
// {"decline": REASON}, or with {"reply": TEXT} to pass on a language model's reply. It is
// called for several subjects at once, and must return when ctx ends: then its time is up, or
// the ask is over.
type Handler func(ctx context.Context, r Request) ([]byte, error)

// Request is an ask of the inbox with all that one needs to answer it.
type Request struct {
	Agent    string          `json:"agent"` // who is asked
	Ask      string          `json:"ask"`   // this and the next six: see [machine.Ask]
	Kind     string          `json:"kind"`
	Subject  string          `json:"subject"`
	Title    string          `json:"title"`
	Deadline machine.Stamp   `json:"deadline_ms,omitempty"`
	From     string          `json:"from,omitempty"` // who asks
	Context  any             `json:"context,omitempty"`
	Details  json.RawMessage `json:"details,omitempty"` // the whole round, proposal or constitution, as the agent may read it
	Actions  []Action        `json:"actions"`           // what an answer may be; Kind is the first
	Retry    *Retry          `json:"retry,omitempty"`   // in the second attempt
}

// Action is one kind of action that answers a request.
type Action struct {
	Kind    string          `json:"kind"`
	Summary string          `json:"summary"`
	Schema  json.RawMessage `json:"body_schema"`
	// Fixed are members of the body that are filled in. An answer may repeat them, not change them.
	Fixed map[string]string `json:"fixed"`
}

// Retry tells why the first attempt failed.
type Retry struct {
	Answer string        `json:"answer"` // its first 4,096 characters
	Error  *client.Error `json:"error"`
}

// form says how the asks of one kind are put to a handler.
type form struct {
	query   string   // reads the details; empty: there are none
	subject string   // the member that names the subject, in the query and in bodies
	others  []string // further kinds that answer the ask
}

func roundForm(others ...string) form { return form{string(deliberatic.QueryGet), "round", others} }

func collectingForm(more ...string) form {
	return roundForm(append(more, string(deliberatic.KindSupport), string(deliberatic.KindChallenge),
		string(deliberatic.KindEvidence), string(deliberatic.KindRelate), string(deliberatic.KindWithdraw))...)
}

var agoraForm = form{query: string(agora.QueryGet), subject: "roundId"}

// forms has a line for each kind that agents and humans are asked for.
var forms = map[string]form{
	string(deliberatic.KindPosition): collectingForm(string(deliberatic.KindDone)),
	string(deliberatic.KindDone):     collectingForm(),
	string(deliberatic.KindResolve):  roundForm(),
	string(deliberatic.KindEvidence): roundForm(string(deliberatic.KindConfirm), string(deliberatic.KindDone)),
	string(deliberatic.KindConfirm):  roundForm(),
	string(deliberatic.KindReview):   roundForm(),
	string(deliberatic.KindAmend):    {query: string(deliberatic.QueryConstitution)},
	string(acp.KindRespond):          {string(acp.QueryGet), "proposal_id", []string{string(acp.KindEscalate)}},
	string(acp.KindResolve):          {query: string(acp.QueryGet), subject: "proposal_id"},
	string(agora.KindVote):           agoraForm,
	string(agora.KindVeto):           agoraForm,
	string(agora.KindEvaluate):       agoraForm,
	string(bounce.KindPass):          {query: string(bounce.QueryGet), subject: "run"},
	string(host.KindRespond):         {subject: "coalition"},
}

// witnessKinds are left to whoever has the document, has run the test or knows the outcome. A handler could only guess.
var witnessKinds = []string{string(deliberatic.KindCheck), string(deliberatic.KindMeasure), string(deliberatic.KindOutcome)}

// round is the round that a request is about; zero if there is none.
func (r Request) round() (v deliberatic.View) {
	if forms[r.Kind].query == string(deliberatic.QueryGet) {
		_ = json.Unmarshal(r.Details, &v)
	}
	return v
}

// mayDeclareEmergency reports whether the rule of the request's round lets the agent end it alone.
func (r Request) mayDeclareEmergency() bool {
	var details struct{ Panel agora.PanelView }
	_ = json.Unmarshal(r.Details, &details) // other subjects have no panel
	return slices.Contains(details.Panel.Emergency, r.Agent)
}

// onMerit reports whether only checked evidence counts in a round.
func onMerit(v deliberatic.View) bool { return v.Round != nil && v.Round.Method == deliberatic.Merit }

// facts are those that the round's constitution wants with a position.
func (r Request) facts() modelargument.Facts {
	var c deliberatic.AskContext
	text, _ := json.Marshal(r.Context) // it was decoded from JSON
	_ = json.Unmarshal(text, &c)       // other protocols want none
	return c.Facts
}

// fromContext names the members of a body that are taken from the ask's context: a
// confirmation is bound to the outcome that the handler has seen.
var fromContext = map[string][]string{
	string(deliberatic.KindConfirm): {"winner", "outcome_hash"},
	string(host.KindRespond):        {"knock"},
	string(bounce.KindPass):         {"previous"},
}

// kinds are this build's declarations. A node has no say in what may be signed.
var kinds = sync.OnceValue(func() map[string]machine.Kind {
	all := map[string]machine.Kind{}
	for _, m := range standard.Machines() {
		for _, k := range m.Kinds() {
			all[k.Name] = k
		}
	}
	return all
})

// params names an ask's subject.
func (f form) params(ask client.Ask) map[string]string {
	if f.subject == "" {
		return map[string]string{}
	}
	return map[string]string{f.subject: ask.Subject}
}

func (f form) actions(ask client.Ask) (all []Action) {
	for _, name := range append([]string{ask.Kind}, f.others...) {
		fixed := f.params(ask)
		for _, member := range fromContext[name] {
			fixed[member] = contextText(ask, member)
		}
		all = append(all, Action{Kind: name, Summary: kinds()[name].Summary, Schema: shownSchemas()[name], Fixed: fixed})
	}
	return all
}

func contextText(ask client.Ask, member string) string {
	members, _ := ask.Context.(map[string]any)
	text, _ := members[member].(string)
	return text
}
