package coalitions

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/phrase"
	"github.com/deliberd/deliberd/machine"
)

type decideArgs struct {
	CoalitionID string            `json:"coalition_id" is:"id26"`
	Subject     coalition.Subject `json:"subject" doc:"From pending_questions."`
	Choice      string            `json:"choice,omitempty" minLength:"1" maxLength:"128" doc:"For a tension, the option to put to your user; otherwise the subject's id, which is the default."`
	Consent     bool              `json:"consent,omitempty" doc:"Ignored: only your user's own answer is recorded."`
}

type decided struct {
	accepted
	Subject coalition.Subject `json:"subject"`
	Choice  string            `json:"choice"`
	Consent bool              `json:"consent"`
	// Signed lists every subject that the answer was signed for.
	Signed []coalition.Subject `json:"signed,omitempty"`
}

func (d decided) summary() string {
	word := "no"
	if d.Consent {
		word = "yes"
	}
	return fmt.Sprintf("Your user said %s to %s %s, revision %d. The answer is signed and recorded.", word, d.Subject.Kind, d.Subject.ID, d.Subject.Revision)
}

func (c *call) decide(ctx context.Context, in decideArgs) (decided, error) {
	return c.consent(ctx, in.CoalitionID, in.Subject, cmp.Or(in.Choice, in.Subject.ID))
}

func (c *call) acceptCharter(ctx context.Context, in coalitionArgs) (decided, error) {
	return c.consent(ctx, in.CoalitionID, coalition.Subject{Kind: coalition.SubjectCharter, ID: in.CoalitionID}, in.CoalitionID)
}

type approveArgs struct {
	CoalitionID  string `json:"coalition_id" is:"id26"`
	CommitmentID string `json:"commitment_id" is:"id26" doc:"What commit returned."`
}

func (c *call) approve(ctx context.Context, in approveArgs) (committed, error) {
	d, err := c.consent(ctx, in.CoalitionID, coalition.Subject{Kind: coalition.SubjectCommitment, ID: in.CommitmentID}, in.CommitmentID)
	if d.Consent {
		return committed{d.accepted, in.CommitmentID, "approved"}, err
	}
	return committed{d.accepted, in.CommitmentID, "refused"}, err
}

// consent asks the person, and has the owner key sign the answer for the question that
// was shown. A subject without a revision stands for the current one. The caller's
// other calls go on while the person thinks.
func (c *call) consent(ctx context.Context, coalitionID string, subject coalition.Subject, choice string) (decided, error) {
	var shown member.Question
	var s *seat
	var folder string
	asked := c.req.Params.RequestState != ""
	reply, err := c.asker.AskForm(ctx, c.req, c.credential, func() (form elicit.Form, err error) {
		if s, err = c.surveyed(ctx, coalitionID); err != nil {
			return form, err
		}
		if shown, err = s.question(subject, choice); err != nil {
			return form, err
		}
		folder, asked = c.account.config(s.slot).Dir, true
		return c.consentForm(s, shown), nil
	})
	out := decided{Subject: shown.Subject, Choice: choice, Consent: reply.Yes}
	if s != nil && !asked && is(err, coalition.NotAuthorized) {
		if e := s.reading.Agreed(shown.Subject.ID); e != nil {
			out.accepted, out.Consent = accepted{e.ID, e.Seq, e.Body}, true
			return out, nil
		}
	}
	if folder != "" {
		err = advise(err, elicit.CodeUnsupported, fmt.Sprintf("ask your user to decide at a terminal, with deliberd coalition accept, decide or approve and --in %q", folder))
	}
	if err != nil {
		return decided{}, err
	}
	covered := []member.Question{shown}
	if reply.Yes {
		covered = s.reading.Covered(shown)
	}
	sent, err := c.sendAll(ctx, coalitionID, func(ctx context.Context, now *seat) ([]message, error) {
		return c.account.signAll(ctx, now, covered, reply.Yes)
	})
	if err != nil {
		return decided{}, err
	}
	for i, q := range covered {
		out.Signed = append(out.Signed, q.Subject)
		if q.Subject == shown.Subject {
			out.accepted = sent[i]
		}
	}
	return out, c.applyBox(ctx, s, reply)
}

func (a Account) signAll(ctx context.Context, s *seat, shown []member.Question, yes bool) (all []message, _ error) {
	for _, q := range shown {
		m, err := a.sign(ctx, s, q, yes)
		if err != nil {
			return nil, err
		}
		all = append(all, m)
	}
	return all, nil
}

// sign is the only place where an owner key signs a decision.
func (a Account) sign(ctx context.Context, s *seat, shown member.Question, yes bool) (message, error) {
	if _, err := s.question(shown.Subject, shown.Choice); err != nil { // another call may have come between
		return message{}, err
	}
	key, err := a.ownerKey(s.slot)
	if err != nil {
		return message{}, err
	}
	answer := member.No
	if yes {
		answer = member.Yes
	}
	d, err := member.NewOwner(key, replies(answer)).Decide(ctx, shown)
	return message{body: d, tasks: shown.Tasks}, err
}

func replies(answer member.Reply) member.Ask {
	return func(context.Context, member.Question) (member.Reply, error) { return answer, nil }
}

// asked is the question about a subject, at its current revision.
func (s *seat) asked(id string) (member.Question, bool) {
	for _, q := range s.view.Questions {
		if q.Subject.ID == id {
			return q, true
		}
	}
	return member.Question{}, false
}

func (s *seat) charterAccepted() bool {
	q, _ := s.asked(s.Coalition())
	return q.Answer == "yes"
}

// aboutTask is the question whether the owner takes a task that a plan has given it. The
// member may have missed revisions, so a higher one is left for the host to judge.
func (s *seat) aboutTask(subject coalition.Subject) (member.Question, bool) {
	t := s.view.Task(subject.ID)
	if t == nil || t.Assignee != s.Participant() {
		return member.Question{}, false
	}
	subject.Revision = max(subject.Revision, t.Revision)
	return member.Question{
		CoalitionID: s.Coalition(), Participant: s.Participant(), Subject: subject, About: "to do: " + t.What, Tasks: []string{t.ID},
		Terms: s.view.Terms(coalition.Assignment{TaskID: t.ID, Assignee: t.Assignee}), Waits: []string{t.Assignee}, Closed: t.Status != "decided",
	}, true
}

// question is what to put to the person. It spares them what the host is sure to refuse;
// the host judges all the same.
func (s *seat) question(subject coalition.Subject, choice string) (member.Question, error) {
	q, ok := s.asked(subject.ID)
	if subject.Kind == coalition.SubjectTask {
		q, ok = s.aboutTask(subject)
	}
	q.Choice = choice
	deadline, undated := coalition.ParseTime(q.Deadline)
	switch {
	case s.view.Ended != "":
		return q, refuse(coalition.StageMismatch, "the Coalition has ended")
	case !ok || q.Subject.Kind != subject.Kind:
		return q, refuse(coalition.NotADecider, "you have no %s with this id to decide about", subject.Kind)
	case subject.Revision != 0 && subject.Revision != q.Subject.Revision:
		return q, refuse(coalition.StaleSubject, "the %s is at revision %d, not %d", subject.Kind, q.Subject.Revision, subject.Revision)
	case q.Answer != "":
		return q, machine.Refuse(string(coalition.NotAuthorized), "go on: the answer stands until there is a new revision", "your user has said %s to this %s already", q.Answer, subject.Kind)
	case undated == nil && deadline.Before(time.Now()):
		return q, refuse(coalition.DeadlineExceeded, "the decision was due at %s", q.Deadline)
	case q.Closed:
		return q, refuse(coalition.StaleSubject, "the %s has been settled or superseded", subject.Kind)
	case !slices.Contains(q.Waits, s.Participant()):
		return q, refuse(coalition.NotADecider, "this %s is for others to decide", subject.Kind)
	case !slices.Contains(choices(q), choice):
		return q, refuse(coalition.NotAuthorized, "choice must be one of %q", choices(q))
	}
	return q, nil
}

func choices(q member.Question) (all []string) {
	if q.Subject.Kind != coalition.SubjectTension {
		return []string{q.Subject.ID}
	}
	for _, o := range q.Options {
		all = append(all, o.OptionID)
	}
	return all
}

// prompt is what the person reads. None of it is the model's, no term is cut short, and
// what others wrote cannot begin a line.
func (s *seat) prompt(q member.Question) string {
	lines := []string{
		fmt.Sprintf("Do you, %q, consent to this %s?", q.Participant, strings.ReplaceAll(string(q.Subject.Kind), "_", " ")),
		"", "About: " + q.About,
	}
	terms := q.Terms
	for _, o := range q.Options {
		if o.OptionID == q.Choice {
			lines = append(lines, fmt.Sprintf("You would choose %q: %s", o.OptionID, o.Summary))
			plan, _ := s.asked(o.OptionID) // an option may decide a plan
			terms = slices.Concat(terms, plan.Terms)
		}
	}
	for _, term := range terms {
		lines = append(lines, "- "+term)
	}
	if q.Deadline != "" {
		lines = append(lines, "Answer by "+phrase.Instant(q.Deadline))
	}
	lines = append(lines, "",
		fmt.Sprintf("This is %s %s, revision %d, in Coalition %s (%.200q).", q.Subject.Kind, q.Subject.ID, q.Subject.Revision, q.CoalitionID, s.view.Charter.Goal),
		"A yes or a no is signed in your name and is final for this revision. Decline or cancel to decide later.")
	for i, line := range lines {
		lines[i] = member.Printable(line, math.MaxInt)
	}
	return strings.Join(lines, "\n")
}
