package rehearsal

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/gardener"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/machine"
)

func (j *journey) offer(step string) (err error) {
	for i, o := range j.Offers {
		a, script := j.actor(o.Member), o.Offer
		if j.Live != nil {
			script, err = j.ask(j.ctx, j.stage, a, "your person has drafted an offer for a need. Reply with the offer to send, with the same keys. Change only what a skill forbids.",
				map[string]any{"goal": j.Goal, "need": j.needs[o.Need], "offer": o.Offer, "schema_of_ext": j.pack.Schemas["offer"]})
		}
		if err == nil {
			_, err = j.sendOffer(a, "offer-"+strconv.Itoa(i), o.Need, script)
		}
		if err != nil {
			return fmt.Errorf("offer %d: %w", i, err)
		}
	}
	j.check(step, true, "the host accepted %d offers", len(j.Offers))
	return nil
}

func (j *journey) sendOffer(a *actor, id string, need int, script json.RawMessage) (coalition.Message, error) {
	var offer coalition.Offer
	if err := coalition.Decode(pack.OfferFor(script, id, j.needs[need].NeedID), &offer); err != nil {
		return coalition.Message{}, err
	}
	return j.send(a, j.scopeOf(need), offer)
}

// plan has the deciders consent to the Gardener's first plan, until no task is left that it can
// plan: the fairness cap may leave some to a later plan. It says why tasks remain.
func (j *journey) plan() (remain string, err error) {
	for {
		_, err := do(j.stage, operator, host.KindPlan, host.Plan{Coalition: j.id, DecisionMS: 60_000})
		if r, ok := machine.IsRefusal(err); ok && r.Code == host.CodeNoPlan {
			leftOut, _ := r.Data["left_out"].(map[string]gardener.Reason)
			for n, need := range j.needs {
				if why := leftOut[need.NeedID]; why != "" {
					remain += fmt.Sprintf("; need %d is in no plan (%s)", n, why)
				}
			}
			return remain, nil
		}
		if err != nil {
			return "", fmt.Errorf("the plan was refused: %w", err)
		}
		if err := j.decidePlan(); err != nil {
			return "", err
		}
	}
}

func (j *journey) decidePlan() error {
	proposed, err := j.speak()
	if err != nil {
		return err
	}
	plan := proposed.Body().(coalition.Propose).Plans[0]
	j.share = max(j.share, plan.ObjectiveScores[gardener.MaxShareRatio])
	for _, id := range j.deciders() {
		a := j.actor(id)
		if err := j.consent(a, a.owner, proposed.Scope, coalition.Subject{Kind: coalition.SubjectPlan, ID: plan.PlanID, Revision: plan.Revision}, plan.PlanID); err != nil {
			return err
		}
	}
	return nil
}

func (j *journey) firstPlan(step string) error {
	remain, err := j.plan()
	tasks, unread := j.tasks()
	if err := cmp.Or(err, unread); err != nil {
		return err
	}
	decided := len(slices.DeleteFunc(tasks, func(t lifecycle.Task) bool { return t.Assignee == "" }))
	if decided == 0 {
		return errors.New("nothing could be planned" + remain)
	}
	j.check(step, true, "the owners decided %d of %d needs%s", decided, len(j.needs), remain)
	return nil
}

func (j *journey) allocation(step string) error {
	tasks, err := j.tasks()
	if err != nil {
		return err
	}
	var found []string
	all := true
	for _, key := range slices.Sorted(maps.Keys(j.Expect.Allocation)) {
		n, _ := strconv.Atoi(key) // the loader has checked it
		text := fmt.Sprintf("%d: %s", n, cmp.Or(tasks[n].Assignee, "nobody"))
		if want := j.Expect.Allocation[key]; tasks[n].Assignee != want {
			all, text = false, text+" instead of "+want
		}
		found = append(found, text)
	}
	j.check(step, all, "%s", strings.Join(found, ", "))
	return nil
}

func (j *journey) fairness(step string) error {
	most := j.Expect.Fairness.MaxShareRatio
	j.check(step, j.share <= most, "max_share_ratio is %.3g, of at most %g", j.share, most)
	return nil
}

func (j *journey) commitments(step string) error {
	signed, refused, err := j.commit()
	if err == nil {
		j.check(step, signed == j.Expect.SignedByOwner, "each task was committed once its assignee's owner had signed: %t", signed)
		j.check("agent_only_yes_refused", refused == j.Expect.AgentOnlyRefused, "each yes under an agent's key was refused, and left the commitment pending: %t", refused)
	}
	return err
}

// commit takes each decided task to committed. Its agent first tries to approve by itself.
func (j *journey) commit() (signed, refused bool, err error) {
	tasks, err := j.tasks()
	signed, refused = true, true
	for _, t := range tasks {
		if t.Status != lifecycle.StatusDecided {
			continue
		}
		a, subject := j.actor(t.Assignee), coalition.Subject{Kind: coalition.SubjectCommitment, ID: j.newID(), Revision: 1}
		if _, err := j.send(a, t.Scope, coalition.Commit{CommitmentID: subject.ID, TaskID: t.ID, Status: "pending"}); err != nil {
			return false, false, err
		}
		no, _ := errors.AsType[*coalition.Refusal](j.consent(a, a.agent, t.Scope, subject, subject.ID))
		waiting, _ := j.stateOf(subject) // an error leaves no state, and fails the check
		if refused = refused && no != nil && no.Code == coalition.BadSignature && waiting == lifecycle.StatePending; waiting != lifecycle.StatePending {
			signed = false
			continue
		}
		if err := j.consent(a, a.owner, t.Scope, subject, subject.ID); err != nil {
			return false, false, err
		}
		approved, _ := j.stateOf(subject)
		signed = signed && approved == lifecycle.StateApproved
	}
	return signed, refused, err
}
