package acp

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Workspace is the shared workspace of §3 in memory, for use without a
// cluster: the caller authenticates, keeps the clock and serializes calls.
// It takes only what [DecodeProposal] and [DecodeDecisionEvent] read back.
// The zero value is ready to use.
type Workspace struct {
	Grace   time.Duration // how long after expires_at later proposals still take responses (§15.5)
	Weigher Weigher       // nil: the formula of [Weight]; set it before the first response
	Parties []Party       // who resolves escalations; the first that covers the domain counts

	entries map[string]*entry
	order   []string            // proposal ids as submitted
	others  map[string]*subject // rounds and runs of other protocols, by ref
	linked  map[string][]string // ids of the entries that link to a ref
}

func (w *Workspace) init() {
	if w.entries == nil {
		w.entries, w.others, w.linked = map[string]*entry{}, map[string]*subject{}, map[string][]string{}
	}
}

type entry struct {
	proposal  Proposal
	state     State
	decisions []DecisionEvent
	size      int // bytes of the proposal on the wire, while it has no resolution

	responsible string
	sources     []string
	requires    []Requirement
	merged      ResponseSet
}

// maxSize leaves room for a resolution in the longest text that is read.
const maxSize = canon.MaxBytes - 8*maxDerived

// Submission is what an author gives (§4.3).
type Submission struct {
	ProposalID string // ULID
	Type       EntryType
	Domain     string
	Author     string
	Payload    json.RawMessage // an object; nil is {}
	Quorum     uint64          // number of responses, 1 or more
	Policy     QuorumPolicy    // nil: Count{Quorum}
	ExpiresAt  *Time           // nil: never

	Responsible string        // who should resolve an escalation, unless a [Party] covers the domain
	DerivedFrom []string      // ids of earlier entries that it builds on, 16 at most
	Requires    []Requirement // what its approval needs besides its quorum, 16 at most
}

// Submit posts a proposal. An observation or hypothesis resolves at once.
// Refusals: duplicate_proposal, invalid_quorum, invalid_id, invalid_time,
// invalid_object, malformed, and of its links not_found, out_of_range,
// dependency_cycle, invalid_requirement, requirement_failed.
func (w *Workspace) Submit(in Submission, now Time) error {
	if w.entries[in.ProposalID] != nil {
		return duplicateProposal(in.ProposalID)
	}
	if in.Payload == nil {
		in.Payload = json.RawMessage("{}")
	}
	p, size, err := readBack(Proposal{
		SchemaVersion: SchemaVersion, ProposalID: in.ProposalID, Type: in.Type, Domain: in.Domain, Author: in.Author,
		Payload: in.Payload, Status: Pending, Responses: []Response{}, Quorum: in.Quorum, CreatedAt: now, ExpiresAt: in.ExpiresAt,
	}, DecodeProposal)
	if err != nil {
		return err
	}
	if size > maxSize || len(in.Responsible) > maxName {
		return tooLong()
	}
	if in.Policy == nil {
		in.Policy = Count{Threshold: in.Quorum}
	}
	p.Payload = slices.Clone(in.Payload) // as it was written
	e := &entry{proposal: p, size: size, state: State{Author: p.Author, Status: Pending, Quorum: in.Policy, ExpiresAt: p.ExpiresAt}}
	e.state.Grace, e.responsible = max(0, w.Grace), in.Responsible
	if err := w.link(e, in); err != nil {
		return err
	}
	if in.Type != ProposalType {
		state := e.state
		state.AutoResolve(now)
		if err := w.decide(e, state, "", ""); err != nil {
			return err
		}
	}
	w.init()
	for _, to := range links(e.sources, w.dependencies(e)) {
		w.linked[to.ref()] = append(w.linked[to.ref()], in.ProposalID)
	}
	w.entries[in.ProposalID] = e
	w.order = append(w.order, in.ProposalID)
	return nil
}

func duplicateProposal(id string) *machine.Refusal {
	return machine.Refuse(CodeDuplicateProposal, "use a fresh ULID", "proposal %s exists", id)
}

func tooLong() error { return invalidObject("the proposal and its responses are too long to be read") }

// Respond posts a response; its weight and timestamp are set here. It resolves
// an expired proposal first, even when it then refuses the response.
// Refusals: not_found, out_of_range, invalid_number, invalid_time,
// invalid_object, invalid_response_type, not_pending, self_response,
// duplicate_response.
func (w *Workspace) Respond(proposalID string, r Response, now Time) error {
	e, err := w.find(proposalID, now)
	if err != nil {
		return err
	}
	r.SchemaVersion, r.Timestamp = SchemaVersion, now
	if r, err = weighed(w.Weigher, e.proposal.Domain, r); err != nil {
		return err
	}
	r, size, err := readBack(r, DecodeResponse)
	if err != nil {
		return err
	}
	again := slices.ContainsFunc(e.proposal.Responses, func(o Response) bool { return o.ParticipantID == r.ParticipantID })
	state := e.state
	if err := state.Admit(r.ParticipantID, again, r.ResponseType); err != nil {
		return err
	}
	if size += e.size + len(","); size > maxSize {
		return tooLong()
	}
	p := e.proposal
	p.Responses = append(p.Responses, r)
	state.Quorum = bind(state.Quorum, p)
	if state.Count(r.ResponseType, r.Weight, now) {
		if err := w.decide(e, state, "", ""); err != nil {
			return err
		}
	}
	e.proposal, e.state, e.size = p, state, size
	return nil
}

// Escalate hands a proposal to a human; policy is the id of the policy that
// asks for it, or "". Refusals: not_found, illegal_transition, invalid_time, malformed.
func (w *Workspace) Escalate(proposalID, actor, policy string, now Time) error {
	e, err := w.find(proposalID, now)
	if err != nil {
		return err
	}
	reason := EscalatedByHand
	if policy != "" {
		reason = EscalatedByPolicy
	}
	state := e.state
	if err := state.Escalate(reason, now); err != nil {
		return err
	}
	return w.decide(e, state, actor, policy)
}

// Resolve is a human's decision. Refusals: not_found, illegal_transition,
// invalid_outcome, invalid_time, malformed, not_responsible, requirement_open,
// requirement_failed.
func (w *Workspace) Resolve(proposalID, human string, outcome Outcome, now Time) error {
	e, err := w.find(proposalID, now)
	if err != nil {
		return err
	}
	if err := partyOf(w.Parties, e.proposal.Domain).admit(human, "change Workspace.Parties"); err != nil {
		return err
	}
	state := e.state
	if err := state.Resolve(outcome, now); err != nil {
		return err
	}
	policy := e.decisions[len(e.decisions)-1].Policy
	return w.decide(e, state, human, policy)
}

// Sweep resolves every pending proposal that has expired at now (§8.3) and
// returns their ids, with those of the parents that this decides, in order of
// submission. Refusal: invalid_time.
func (w *Workspace) Sweep(now Time) ([]string, error) {
	var swept []string
	pending := slices.DeleteFunc(slices.Clone(w.order), func(id string) bool { return w.entries[id].state.Status != Pending })
	for _, id := range pending { // children come before their parents
		e := w.entries[id]
		if err := w.settle(e, now); err != nil {
			return swept, err
		}
		if e.state.Status != Pending {
			swept = append(swept, id)
		}
	}
	return swept, nil
}

// Proposal returns a copy of the wire object as it stands.
func (w *Workspace) Proposal(id string) (Proposal, bool) {
	e := w.entries[id]
	if e == nil {
		return Proposal{}, false
	}
	p := e.proposal
	p.Status, p.Resolution = e.state.Status, e.state.Resolution
	return p.clone(), true
}

func (p Proposal) clone() Proposal {
	p.Payload, p.Responses = slices.Clone(p.Payload), slices.Clone(p.Responses)
	p.ExpiresAt, p.Resolution = copied(p.ExpiresAt), copied(p.Resolution)
	for i, r := range p.Responses {
		p.Responses[i].Reason = copied(r.Reason)
	}
	return p
}

func copied[T any](p *T) *T {
	if p == nil {
		return nil
	}
	v := *p
	return &v
}

// Decisions returns the proposal's Decision Events, oldest first: one for the
// terminal state and one more when a human has resolved an escalation.
func (w *Workspace) Decisions(id string) []DecisionEvent {
	e := w.entries[id]
	if e == nil {
		return nil
	}
	all := slices.Clone(e.decisions)
	for i, d := range all {
		all[i].DerivedFrom, all[i].Requires = slices.Clone(d.DerivedFrom), slices.Clone(d.Requires)
		for j, r := range d.Requires {
			all[i].Requires[j].Answer = slices.Clone(r.Answer)
		}
	}
	return all
}

// find returns an entry after resolving it if it is late.
func (w *Workspace) find(id string, now Time) (*entry, error) {
	e := w.entries[id]
	if e == nil {
		return nil, notFound(id)
	}
	if !e.state.Late(now) {
		return e, nil
	}
	return e, w.settle(e, now)
}

func notFound(id string) error {
	return machine.Refuse(machine.CodeNotFound, "look it up with acp.list", "no proposal %.64q", id)
}

func (w *Workspace) settle(e *entry, now Time) error {
	state := e.state
	if !state.Settle(now) {
		return nil
	}
	return w.decide(e, state, "", "")
}

// decide is record, followed by all that this decides in turn.
func (w *Workspace) decide(e *entry, state State, actor, policy string) error {
	if err := w.record(e, state, actor, policy); err != nil {
		return err
	}
	return w.release(ref(ACP, e.proposal.ProposalID), state.Resolution.DecidedAt)
}

// record takes over a state that has a new resolution, and records its
// Decision Event.
func (w *Workspace) record(e *entry, state State, actor, policy string) error {
	d := state.Decision(e.proposal.ProposalID, e.proposal.Domain, len(e.decisions))
	d.Actor, d.Policy, d.DerivedFrom, d.Requires = actor, policy, e.sources, w.dependencies(e)
	if state.Status == Escalated {
		d.Responsible = cmp.Or(partyOf(w.Parties, d.Domain).Name, e.responsible)
	}
	if n := len(e.decisions); n > 0 {
		d.Supersedes, d.Responsible = e.decisions[n-1].EventID, e.decisions[n-1].Responsible
	}
	d, _, err := readBack(d, DecodeDecisionEvent)
	if err != nil {
		return err
	}
	e.state, e.decisions = state, append(e.decisions, d)
	return nil
}

// readBack is what a reader of the wire makes of an object, and its length
// there; it errs where a reader refuses it.
func readBack[T any](v T, decode func([]byte) (T, error)) (T, int, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return v, 0, invalidObject("%v", err)
	}
	v, err = decode(text)
	return v, len(text), err
}
