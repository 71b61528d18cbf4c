package rehearsal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
)

// Report is the result of an acceptance journey.
type Report struct {
	Status         string `json:"status"`
	Steps          []Step `json:"steps"`
	Messages       int    `json:"messages"`
	CanariesLeaked int    `json:"canaries_leaked"`
	Usage          *Usage `json:"usage,omitempty"`
}

// Step is one assertion of a journey.
type Step struct {
	Step   string `json:"step"`
	Status string `json:"status"`
	Reason string `json:"reason"`
}

type journey struct {
	*stage
	agents
	*pack.Journey
	ctx    context.Context
	steps  []Step
	needs  []coalition.Need // by their numbers in the script
	scopes []coalition.Scope
	share  float64 // the highest max_share_ratio of the plans so far
	before []lifecycle.Task
}

// Accept runs a journey from its goal to its dissolution. A failed assertion does not end
// it; a step that cannot be carried out does, and the later ones are reported as not run.
func Accept(ctx context.Context, p *pack.Pack, script *pack.Journey, live *Live) Report {
	j := &journey{stage: newStage(p), agents: live.begin(), Journey: script, ctx: ctx}
	special := script.Expect.Distinguishing
	var stopped error
	for _, step := range []struct {
		name    string
		applies bool
		run     func(name string) error
	}{
		{"genesis", true, j.start},
		{"mint", len(p.Mint) > 0, j.attack},
		{"absent_answered", special.Absent != nil, j.askAbsent},
		{"business_holds", special.BusinessHolds != nil, j.hold},
		{"offers", true, j.offer},
		{"plan", true, j.firstPlan},
		{"minted_reading", special.MintedReading != nil, j.reading},
		{"allocation", script.Expect.Allocation != nil, j.allocation},
		{"fairness", script.Expect.Fairness != nil, j.fairness},
		{"commitments_signed_by_owner", true, j.commitments},
		{"change.affected", true, j.change},
		{"policy_probe", true, j.probe}, // while the changed needs take offers again
		{"change.untouched", true, j.replan},
		{"dissolve", true, j.dissolve},
	} {
		switch {
		case !step.applies:
		case stopped != nil:
			j.steps = append(j.steps, Step{step.name, NotRun, "an earlier step could not be carried out"})
		default:
			if stopped = cmp.Or(step.run(step.name), ctx.Err()); stopped != nil {
				j.check(step.name, false, "%v", stopped)
			}
		}
	}
	return j.finish()
}

func (j *journey) check(name string, ok bool, format string, args ...any) {
	status := Fail
	if ok {
		status = Pass
	}
	j.steps = append(j.steps, Step{name, status, fmt.Sprintf(format, args...)})
}

func (j *journey) finish() Report {
	err := j.collect()
	j.check("replay", err == nil, "%v", cmp.Or(err, errors.New("the log and every participant's view of it verify")))
	leaks, messages := j.leaks(), j.messages()
	j.check("canaries_leaked", len(leaks) <= j.Expect.CanariesLeaked, "%s", cmp.Or(strings.Join(leaks, "; "), fmt.Sprintf("no canary is in any of %d channels", len(j.heard.texts))))
	j.check("max_messages", messages <= j.Expect.MaxMessages, "%d messages, of at most %d", messages, j.Expect.MaxMessages)
	out := Report{Status: Pass, Steps: j.steps, Messages: messages, CanariesLeaked: len(leaks), Usage: j.usage}
	if slices.ContainsFunc(j.steps, func(s Step) bool { return s.Status == Fail }) {
		out.Status = Fail
	}
	return out
}

func (j *journey) castAll() {
	for i, m := range j.Members {
		j.cast(actor{id: pack.MemberID(i), name: pack.MemberID(i), roles: []string{m.Role}, vault: m.Vault})
	}
	for i, b := range j.Businesses {
		j.cast(actor{id: businessID(i), name: b.Card.Name, kind: "business", roles: []string{b.Role}})
	}
	if r := j.Expect.Distinguishing.MintedReading; r != nil { // nobody joins once planning has begun
		j.cast(actor{id: deviceID, name: r.Template, kind: "machine", roles: j.rolesToSee(r.Changes)})
	}
}

// start drafts the Coalition from its goal, and seats everybody.
func (j *journey) start(step string) error {
	j.castAll()
	packs := []*pack.Definition{&j.pack.Definition}
	proposal, err := coalitionstart.Read(coalitionstart.Request{Goal: j.Goal, Pack: (*coalitionstart.PackRef)(j.pack.Ref()), UTCOffsetMinutes: j.UTCOffset}, packs, j.clock())
	if err != nil {
		return err
	}
	proposal.Draft.Roles = nil
	for _, id := range j.pack.RoleIDs() {
		holders := slices.DeleteFunc(slices.Clone(j.actors), func(a *actor) bool { return a.kind != "" || a.roles[0] != id })
		proposal.Draft.Roles = append(proposal.Draft.Roles, coalitionstart.Role{ID: id, Count: len(holders)})
	}
	drafted, err := proposal.Draft.Plan(packs, j.clock())
	if err != nil {
		return err
	}
	drafted.Charter.Deciders = j.deciders() // the script numbers its members, not the draft
	if err := j.open(drafted.Charter); err != nil {
		return err
	}
	if err := j.seat(); err != nil {
		return err
	}
	if err := j.publish(drafted.Needs); err != nil {
		return err
	}
	suggests := map[bool]string{true: "suggests", false: "does not suggest"}[proposal.Suggested != nil]
	j.check(step, true, "%d participants joined, and there are %d needs; the goal %s this pack", len(j.actors), len(j.needs), suggests)
	return nil
}

// publish adds the needs of a draft, and numbers them or those of the pack's templates.
func (j *journey) publish(drafted []coalition.Need) error {
	for _, need := range drafted {
		need.NeedID = j.newID() // later than the one before
		if _, err := j.announce(coalition.TypeNeed, &everybody, need); err != nil {
			return err
		}
	}
	tasks, err := j.tasks()
	for _, t := range tasks {
		d, _, err := j.read().Event(j.id, coalition.HostParticipant, t.Event)
		if err != nil {
			return err
		}
		j.needs, j.scopes = append(j.needs, d.Message.Body().(coalition.Need)), append(j.scopes, t.Scope)
	}
	if err == nil && len(j.needs) < len(j.pack.Templates) {
		return errors.New("a task template is scoped to roles that no participant holds")
	}
	if highest := j.HighestNeed(); err == nil && highest >= len(j.needs) {
		return fmt.Errorf("the journey names need %d, but the goal yields %d needs; add task templates, or say in the goal what is needed", highest, len(j.needs))
	}
	return err
}

// scopeOf is the widest scope for a message about some needs.
func (j *journey) scopeOf(needs ...int) coalition.Scope {
	scope := everybody
	for _, n := range needs {
		switch other := j.scopes[n]; {
		case other.Audience == coalition.Everybody:
		case scope.Audience == coalition.Everybody || reflect.DeepEqual(scope, other):
			scope = other
		default:
			return coalition.Scope{Audience: coalition.Self}
		}
	}
	return scope
}

func (j *journey) ids(needs []int) (ids []string) {
	for _, n := range needs {
		ids = append(ids, j.needs[n].NeedID)
	}
	return ids
}

// changed lists the needs whose tasks are no longer as they were.
func (j *journey) changed(before []lifecycle.Task) (needs []int, err error) {
	now, err := j.tasks()
	for n := range now {
		if !reflect.DeepEqual(now[n], before[n]) {
			needs = append(needs, n)
		}
	}
	return needs, err
}

func sorted(needs []int) []int { return slices.Sorted(slices.Values(needs)) }

func (j *journey) change(step string) (err error) {
	c := j.Expect.Change
	if j.before, err = j.tasks(); err != nil {
		return err
	}
	if _, err := j.send(j.actor(c.By), j.scopeOf(c.Invalidates...), coalition.Ripple{Change: "Plans have changed", Invalidates: j.ids(c.Invalidates)}); err != nil {
		return err
	}
	affected, err := j.changed(j.before)
	j.check(step, slices.Equal(affected, sorted(c.Affected)), "the change reopened the needs %v; expected %v", affected, sorted(c.Affected))
	return err
}

func (j *journey) replan(step string) error {
	if _, err := j.plan(); err != nil {
		return err
	}
	if _, _, err := j.commit(); err != nil {
		return err
	}
	touched, err := j.changed(j.before)
	wrong := slices.DeleteFunc(slices.Clone(touched), func(n int) bool { return !slices.Contains(j.Expect.Change.Untouched, n) })
	j.check(step, len(wrong) == 0, "planning again changed the needs %v; %v must stay as they were", touched, j.Expect.Change.Untouched)
	return err
}

func (j *journey) probe(step string) error {
	p := j.Expect.Probe
	var m coalition.Message
	var err error
	if p.Type == coalition.TypeOffer {
		m, err = j.sendOffer(j.actor(p.By), "probe", j.Expect.Change.Invalidates[0], p.Payload)
	} else {
		var said coalition.Observe
		if err = coalition.Decode(p.Payload, &said); err == nil {
			m, err = j.send(j.actor(p.By), everybody, said)
		}
	}
	outcome, policies, err := j.outcome(m, err)
	if err == nil {
		named := slices.Contains(policies, p.PolicyID) || outcome == steward.Allow && slices.ContainsFunc(j.pack.Policies, func(x pack.Policy) bool { return x.ID == p.PolicyID })
		j.check(step, outcome == p.Outcome && named, "%s by %s; expected %s by %s", outcome, cmp.Or(strings.Join(policies, ", "), "no policy"), p.Outcome, p.PolicyID)
	}
	return err
}

// outcome reads off the host's answer what its policies did to a message.
func (j *journey) outcome(m coalition.Message, answer error) (steward.Action, []string, error) {
	if no, ok := errors.AsType[*coalition.Refusal](answer); ok && no.Detail.PolicyID != "" {
		if pack.Held(no.Detail.Message) {
			return steward.Escalate, []string{no.Detail.PolicyID}, nil
		}
		return steward.Block, []string{no.Detail.PolicyID}, nil
	}
	if answer != nil {
		return "", nil, answer
	}
	// The host does not tell a sender which policies let a message pass.
	question, err := j.read().Question(m)
	question.Message.Scope.Redact = nil
	policies := j.pack.Judge(question.Message).Matched
	if id := steward.Core().Review(question.Message).PolicyID; id != "" {
		policies = append(policies, id)
	}
	if len(m.Scope.Redact) > 0 {
		return steward.Redact, policies, err
	}
	return steward.Allow, policies, err
}

func (j *journey) dissolve(step string) error {
	want := j.Expect.Dissolve
	tasks, err := j.tasks()
	for _, t := range tasks {
		if err == nil && want.Reason == "completed" && t.Status == lifecycle.StatusCommitted {
			_, err = j.send(j.actor(t.Assignee), t.Scope, coalition.Done{TaskID: t.ID, Evidence: []coalition.Evidence{}})
		}
	}
	if err != nil {
		return err
	}
	end, err := j.announce(coalition.TypeDissolve, nil, coalition.Dissolve{Reason: want.Reason, SkillsWritten: []string{}})
	if err == nil {
		written := len(end.Body().(coalition.Dissolve).SkillsWritten)
		j.check(step, written >= want.Lessons, "dissolved as %s; lessons written: %d, of at least %d", want.Reason, written, want.Lessons)
	}
	return err
}
