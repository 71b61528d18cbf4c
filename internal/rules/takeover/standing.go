package takeover

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// A standing approval begins as an offer. Before a gate proposes a call, it sends gate.use with
// the scopes that "calls like this" would have. An approver accepts them with gate.allow, and then
// answers as usual. If the call is approved and all its approvers have accepted, the approval stands.

const (
	recordWork = 200     // µs to read one and compare it with a call
	loggedCall = 4 << 10 // bytes of the largest call that its use logs in full
	pageSize   = 100
)

// Standing is a standing approval, or the offer of one. It is the data of gate.allowed.
type Standing struct {
	Gate    string           `json:"gate" doc:"The requester, who alone can use it."`
	Subject string           `json:"subject" doc:"The decision that gives it."`
	Server  string           `json:"server"`
	Tool    string           `json:"tool"`
	Scopes  []toolcall.Scope `json:"scopes"`
	Parts   []toolcall.Scope `json:"parts,omitempty" doc:"What the call does. Only in an offer, from state-machine version 4."`
	Run     string           `json:"run,omitempty" doc:"The only run of the agent or gate that it applies to. In an offer: the run to which it can be limited."`
	Terms   approval.Terms   `json:"terms" doc:"Who decides. It applies only under rules with the same terms."`
	By      []string         `json:"approved_by,omitempty" doc:"Absent in an offer."`
	Expires machine.Stamp    `json:"expires_ms"`
	Uses    uint64           `json:"uses"`

	Owner string `json:"owner,omitempty" doc:"The requester's owner. Only once it is given, from state-machine version 4."`

	Project string `json:"project,omitempty" doc:"Where it was offered, as the requester says. It applies in any project. From state-machine version 4."`

	Rule *machine.AppliedRule `json:"rule,omitempty" doc:"The domain's rule that permits it, if there is one. It ends when the domain's record changes."`

	Narrower []toolcall.Narrowing `json:"narrower,omitempty" doc:"Only from gate.standing, for an offer with parts: what an approver can accept in its place, the widest first."`
	Withheld bool                 `json:"withheld,omitempty" doc:"The call is classified, and you only manage its requester. The scopes are left out."`
}

// standingRecord is a [Standing] as it is stored.
type standingRecord struct {
	Standing
	Call       string            `json:"call"`               // names the offer until its call is proposed
	Protocol   string            `json:"protocol,omitempty"` // of Subject, since decisions of two protocols can have the same id
	Concerned  []string          `json:"concerned,omitempty"`
	Restricted bool              `json:"restricted,omitempty"`
	Needed     uint64            `json:"needed,omitempty"`
	Accepted   map[string]accept `json:"accepted,omitempty"`  // by principal
	Opening    *approval.Opening `json:"opening,omitempty"`   // of its decision
	Governance governance        `json:"governance,omitzero"` // of its domain at that opening
	Useful     uint64            `json:"useful,omitempty"`    // the entry that has last offered, given or used it
	Requests   bool              `json:"requests,omitempty"`  // the permit of a request has named it
}

type accept struct {
	KID   string `json:"kid"`
	ForMS int64  `json:"for_ms"`
	Run   string `json:"run,omitempty"`
	Less  bool   `json:"less,omitempty"` // than the whole offer: the scopes are under byChoice
}

// UseBody is the body of gate.use.
type UseBody struct {
	Call      json.RawMessage  `json:"call" doc:"The tool call, as it would be proposed."`
	Terms     string           `json:"terms_sha256" is:"sha256" doc:"Hash of the kind and the body of that proposal, without the call."`
	Run       string           `json:"run,omitempty" is:"line" maxLength:"128" doc:"Names this run of the agent or gate."`
	Parts     []toolcall.Scope `json:"parts" minItems:"1" maxItems:"16" doc:"What the call does, as the requester has parsed it."`
	Scopes    []toolcall.Scope `json:"scopes" minItems:"1" maxItems:"16" doc:"What the approvers are offered if no standing approval covers the parts."`
	Hold      string           `json:"hold,omitempty" is:"sha256" doc:"With takeover, the key of gate.hold. A call that is held continues its own decision."`
	TimeoutMS int64            `json:"timeout_ms" minimum:"1000" maximum:"604800000" doc:"How long the offer lasts."`

	InsteadOf string `json:"instead_of,omitempty" is:"line" minLength:"26" maxLength:"257" since:"4" doc:"Your open Agora round or ACP proposal on exactly this call. If standing approvals cover the call and nobody has objected, the use ends that decision and replaces it. No offer is stored."`
	Attempt   string `json:"attempt,omitempty" is:"ulid" since:"4" doc:"With instead_of and takeover: the attempt that waits. The use consumes its hold."`

	Project string `json:"project,omitempty" maxLength:"256" since:"4" doc:"The agent's project, for the activity log."`

	Request *machine.RequestName `json:"request,omitempty" since:"4" doc:"As in agora.propose. If standing approvals cover the call, the use decides this request, and gate.start then lets it run."`
}

// Match is what standing approvals are compared with.
type Match struct {
	Server string           `json:"server"`
	Tool   string           `json:"tool"`
	Terms  string           `json:"terms_sha256" is:"sha256"`
	Run    string           `json:"run,omitempty" is:"line" maxLength:"128"`
	Parts  []toolcall.Scope `json:"parts" minItems:"1" maxItems:"16"`
}

// UseResult is the response of gate.use.
type UseResult struct {
	Standing []Standing `json:"standing,omitempty" doc:"The standing approvals that together cover the call. Without them, propose it."`
	Since    uint64     `json:"since" doc:"An index of the decision log before gate.used, which has the subject of the first."`
}

// used is the data of gate.used.
type used struct {
	Approval *machine.Approval `json:"approval"`
	Call     json.RawMessage   `json:"call,omitempty"`
	Parts    []toolcall.Scope  `json:"parts"`

	InsteadOf string `json:"instead_of,omitempty"`

	// From state-machine version 4.
	Owner   string `json:"owner,omitempty"`
	Run     string `json:"run,omitempty"`
	Project string `json:"project,omitempty"`
	Tool    string `json:"tool,omitempty"`
	Domain  string `json:"domain,omitempty"`
}

// StandingBody is the body of gate.revoke.
type StandingBody struct {
	Gate    string `json:"gate" is:"principal" doc:"Who proposed the call."`
	Subject string `json:"subject" is:"line" minLength:"26" maxLength:"257" doc:"The round or proposal that decides it."`
}

// AllowBody is the body of gate.allow.
type AllowBody struct {
	StandingBody
	Scopes []toolcall.Scope `json:"scopes" minItems:"1" maxItems:"16" doc:"The offered scopes, as the approver has seen them. From state-machine version 4, any scopes that each lie within an offered one."`
	ForMS  int64            `json:"for_ms" minimum:"1000" maximum:"2592000000" doc:"How long it lasts after the approval; at most 30 days."`
	Run    string           `json:"run,omitempty" is:"line" maxLength:"128" doc:"The offer's run, to limit it to that run."`
}

// StandingParams are the parameters of gate.standing.
type StandingParams struct {
	Gate    string `json:"gate,omitempty" is:"principal" doc:"Show only those of this requester. With subject: show only this one, also if it is still an offer."`
	Subject string `json:"subject,omitempty" is:"line" minLength:"26" maxLength:"257"`
	After   string `json:"after,omitempty" is:"line" maxLength:"512" doc:"Pagination cursor: the next field of the previous page."`

	Releasing *Match `json:"releasing,omitempty" doc:"Show only yours that together cover this call, so that gate.use can release it. There are none below state-machine version 4."`
}

// StandingList is the response of gate.standing.
type StandingList struct {
	Standing []Standing `json:"standing"`
	Next     string     `json:"next,omitempty"`
}

// use approves a call that the actor's standing approvals cover, and otherwise stores its offer.
func (s *step) use(b UseBody) (UseResult, error) {
	call, ok := toolcall.Read(b.Call)
	if !ok || len(call.ID) != 26 || !fits(b.Scopes) || len(call.Server+call.Tool) > 1024 {
		return UseResult{}, machine.Refuse(machine.CodeMalformed, "propose the call without an offer", "the call is not a tool call with a ULID, or its names or scopes are too long")
	}
	if err := s.Work.Busy(); err != nil {
		return UseResult{}, err
	}
	if h, err := s.byKey(s.Actor, b.Hold); err != nil || h != nil && (s.Now < h.Expires || h.State == Void) {
		return UseResult{}, err
	}
	request, covers, err := s.requestToCover(b)
	if err != nil || !covers {
		return UseResult{}, err
	}
	all, err := s.standingOf(s.Actor)
	if err != nil {
		return UseResult{}, err
	}
	s.chargeFor(all)
	if all, err = s.dropLapsed(all); err != nil {
		return UseResult{}, err
	}
	covering, err := s.covering(all, Match{call.Server, call.Tool, b.Terms, b.Run, b.Parts})
	switch {
	case err != nil:
		return UseResult{}, err
	case covering != nil:
		return s.useAll(covering, request, b)
	case b.InsteadOf != "":
		return UseResult{}, nil
	}
	offer := &standingRecord{Call: call.ID, Standing: Standing{Gate: s.Actor, Scopes: b.Scopes, Run: b.Run, Expires: s.Now + machine.Stamp(b.TimeoutMS) + consumeGrace}}
	if slices.ContainsFunc(all, func(r *standingRecord) bool { return r.name() == offer.name() }) {
		return UseResult{}, nil
	}
	if room, err := s.makeRoom(all); err != nil || !room {
		return UseResult{}, err
	}
	offer.Parts, offer.Project = s.partsToKeep(b.Parts), b.Project
	s.noteUseful(offer)
	return UseResult{}, s.insertStanding(offer)
}

// covering is nil unless some of the records together cover a call.
func (s *step) covering(all []*standingRecord, m Match) ([]*standingRecord, error) {
	groups := map[string][]*standingRecord{} // by approvers, so that the same principals have approved every part
	for _, r := range all {
		if r.By == nil || r.Expires <= s.Now || !r.AppliesTo(m) ||
			!slices.ContainsFunc(m.Parts, func(part toolcall.Scope) bool { return toolcall.Covered([]toolcall.Scope{part}, r.Scopes) }) {
			continue
		}
		if stands, err := s.stands(r); err != nil {
			return nil, err
		} else if !stands {
			continue
		}
		by := string(canon.MustMarshal(r.By))
		if groups[by] = append(groups[by], r); len(groups[by]) <= toolcall.MaxScopes && toolcall.Covered(m.Parts, scopesOf(groups[by])) {
			return groups[by], nil
		}
	}
	return nil, nil
}

// AppliesTo reports whether a standing approval is for a call's tool, terms and run, whatever its parts.
func (s Standing) AppliesTo(m Match) bool {
	return s.Server == m.Server && s.Tool == m.Tool && s.Terms.SHA256 == m.Terms && (s.Run == "" || s.Run == m.Run)
}

func scopesOf(records []*standingRecord) (scopes []toolcall.Scope) {
	for _, r := range records {
		scopes = append(scopes, r.Scopes...)
	}
	return scopes
}

func (s *step) useAll(records []*standingRecord, request *requestRecord, b UseBody) (result UseResult, err error) {
	first := records[0]
	if b.InsteadOf != "" {
		if err := s.replace(b, first); err != nil {
			return result, err
		}
	}
	if err := s.coverRequest(request, first, b.Terms); err != nil {
		return result, err
	}
	if err := s.permitCovered(request, records); err != nil {
		return result, err
	}
	event := used{Parts: b.Parts, InsteadOf: b.InsteadOf}
	if event.Approval, err = s.conclude(first, approval.Request(s.Actor, b.Call, first.Needed)); err != nil {
		return result, err
	}
	if event.Owner, err = s.ownerOf(s.Actor); err != nil {
		return result, err
	}
	if s.Version >= feature.Activity {
		event.Run, event.Project, event.Tool, event.Domain = b.Run, b.Project, first.Tool, first.Terms.Domain
	}
	if s.logsCall(b.Call) {
		event.Call = b.Call
	}
	for _, r := range records {
		r.Uses++
		s.noteUseful(r)
		result.Standing, event.Approval.Standing = append(result.Standing, r.Standing), append(event.Approval.Standing, r.Subject)
		err = cmp.Or(err, s.insertStanding(r))
	}
	s.tell(first, approval.UsedEvent, event)
	since, unread := s.lastLeaf()
	result.Since = since
	return result, cmp.Or(err, unread)
}

// logsCall reports whether gate.used has the call itself, besides its hash.
func (s *step) logsCall(call json.RawMessage) bool {
	return len(call) <= loggedCall && (s.Version < feature.Activity || activity.Shallow(call))
}

func (s *step) tell(r *standingRecord, event string, data any) {
	s.Events = append(s.Events, machine.Event{Type: event, Subject: r.Subject, To: r.Concerned, Restricted: r.Restricted, Data: data})
}

// bindOffer gives an offer the server, tool and terms of the action that has proposed its call.
func (s *step) bindOffer(a machine.Action, e machine.Event) error {
	call, terms, ok := approval.Split(a.Kind, a.Body)
	if !ok {
		return nil
	}
	r, err := s.standing(a.Actor, call.ID)
	if r == nil || r.Subject != "" || len(call.Server+call.Tool) > 1024 {
		return err
	}
	namesake, err := s.standing(a.Actor, e.Subject) // requesters choose the ids of calls and decisions
	if namesake != nil {
		err = s.removeStanding(namesake)
	}
	if err := cmp.Or(err, s.removeStanding(r)); err != nil {
		return err
	}
	r.Protocol = archive.Protocol(e.Type)
	r.Subject, r.Server, r.Tool, r.Terms, r.Restricted = e.Subject, call.Server, call.Tool, terms, e.Restricted
	r.concern(append([]string{r.Gate}, e.To...))
	if permitted, err := s.submitToRule(r); err != nil || !permitted {
		return err
	}
	return s.insertStanding(r)
}

func (r *standingRecord) concern(ids []string) {
	r.Concerned = slices.Compact(slices.Sorted(slices.Values(append(r.Concerned, ids...))))
}

// follow hears that the decision of an offer has been escalated or has ended.
func (s *step) follow(e machine.Event) error {
	r, err := standingFrom(s.Tx, e.Subject, e.Type)
	if r == nil || r.By != nil {
		return err
	}
	r.concern(e.To)
	data, err := canon.Marshal(e.Data)
	ended := approval.Read(e.Type, data)
	if err != nil || ended == nil {
		return cmp.Or(err, s.insertStanding(r))
	}
	r.By, r.Needed = ended.By, max(ended.Needed, r.Terms.Quorum)
	stands, err := s.stands(r)
	accepted, unread := s.acceptedByApprovers(r, ended)
	if err := cmp.Or(err, unread); err != nil || !stands || !accepted || !ended.Approved {
		return cmp.Or(err, s.removeStanding(r))
	}
	r.Scopes, err = s.signedByAll(r)
	if err := cmp.Or(err, s.removeStanding(r)); err != nil || len(r.Scopes) == 0 {
		return err
	}
	r.forgetChoices()
	r.forgetOtherSeats()
	s.noteUseful(r)
	lasts := r.Accepted[r.By[0]].ForMS
	r.Run = ""
	for _, id := range r.By { // the narrowest answer holds
		lasts, r.Run = min(lasts, r.Accepted[id].ForMS), cmp.Or(r.Run, r.Accepted[id].Run)
	}
	r.Expires = s.Now + machine.Stamp(lasts)
	if r.Owner, err = s.ownerOf(r.Gate); err != nil {
		return err
	}
	s.tell(r, approval.AllowedEvent, r.Standing)
	return s.insertStanding(r)
}

// concerns reports whether a record is in force, and the actor was asked about its call or manages its
// gate and may read it.
func (s *step) concerns(r *standingRecord) (bool, error) {
	gate, _, err := s.World.Principal(r.Gate)
	asked := slices.Contains(r.Concerned, s.Actor) || gate.Operator == s.Actor && !r.Restricted
	if err != nil || r.Subject == "" || r.Expires <= s.Now || !asked {
		return false, err
	}
	lapsed, err := s.lapsed(r)
	return !lapsed, err
}

func (s *step) named(b StandingBody) (*standingRecord, error) {
	r, err := s.standing(b.Gate, b.Subject)
	if r != nil {
		if concerns, err := s.concerns(r); concerns || err != nil {
			return r, err
		}
	}
	return nil, cmp.Or(err, s.noStanding(b))
}

func (s *step) noStanding(b StandingBody) error {
	return machine.Refuse(machine.CodeNotFound, "list yours with gate.standing",
		"%s has no standing approval or offer %s that concerns %s", b.Gate, b.Subject, s.Actor)
}

func (s *step) allow(b AllowBody) (Standing, error) {
	r, err := s.named(b.StandingBody)
	if err == nil {
		err = s.checkPin(r)
	}
	if err != nil {
		return Standing{}, err
	}
	narrower, offered := s.choice(r, b.Scopes)
	switch {
	case r.By != nil:
		return Standing{}, machine.Refuse(machine.CodeAlreadyExists, "revoke it with gate.revoke, and answer the next call", "the standing approval %s is already in force", b.Subject)
	case !offered || b.Run != "" && b.Run != r.Run:
		return Standing{}, machine.Refuse(machine.CodeMalformed, "read the offer with gate.standing", "%s does not offer these scopes or this run", b.Subject)
	case r.Accepted == nil:
		r.Accepted = map[string]accept{}
	}
	r.Accepted[s.Actor] = accept{s.KID, b.ForMS, b.Run, narrower != nil}
	return r.response(), cmp.Or(s.keepChoice(r, narrower), s.insertStanding(r))
}

func (s *step) revoke(b StandingBody) (Standing, error) {
	r, err := s.standing(b.Gate, b.Subject)
	var seen *Standing
	if r != nil {
		seen, err = s.seen(r)
	}
	if err != nil || seen == nil {
		return Standing{}, cmp.Or(err, s.noStanding(b))
	}
	response := *seen
	response.Parts = nil
	return response, cmp.Or(s.revokeCovered(r), s.endStanding(r, activity.RevokedEvent, s.Actor, ""))
}

func (s *step) list(p StandingParams) (StandingList, error) {
	if p.Releasing != nil {
		return s.releasing(*p.Releasing)
	}
	if p.Subject != "" {
		r, err := s.named(StandingBody{p.Gate, p.Subject})
		if err != nil {
			return StandingList{}, err
		}
		r.Narrower = toolcall.Narrowings(r.Parts, r.Scopes)
		return StandingList{Standing: []Standing{r.Standing}}, nil
	}
	list := StandingList{Standing: []Standing{}}
	after := p.After
	if p.Gate != "" {
		after = max(after, p.Gate+" ")
	}
	err := machine.EachRecord(s.Tx, byStanding, after, func(name string, r *standingRecord) (bool, error) {
		if p.Gate != "" && r.Gate != p.Gate {
			return false, nil
		}
		seen, err := s.seen(r)
		if seen != nil && r.By != nil {
			list.Standing = append(list.Standing, *seen)
		}
		if len(list.Standing) == pageSize {
			list.Next = name
		}
		return list.Next == "", err
	})
	return list, err
}
