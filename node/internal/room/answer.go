package room

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/machine"
)

const codeJobFull = "job_full"

// answer takes all that a guest says. The room plans only after its last step, and every step can be repeated.
func (c *caller) answer(ctx context.Context, in roomview.Answer) (*roomview.Overview, error) {
	if err := c.checkAnswer(in); err != nil {
		return nil, err
	}
	steps := []func(context.Context, roomview.Answer) error{
		c.answerMark, c.answerCompanions, c.answerCharter, c.answerJobs, c.answerTimes, c.answerTerms, c.completeAnswer,
	}
	if in.Times == nil && in.Jobs == nil && in.Share == nil && in.Charter == 0 && in.CountMeIn != nil {
		steps = []func(context.Context, roomview.Answer) error{c.answerMark, c.answerCompanions, c.answerTerms}
	}
	for _, step := range steps {
		if err := step(ctx, in); err != nil {
			return nil, c.explained(err)
		}
	}
	if err := c.refresh(ctx); err != nil {
		return nil, err
	}
	for _, j := range c.jobs {
		if in.Jobs[j.id] == wishTake && j.wishOf(c.me) != wishTake && j.finishedPlaces() == 0 {
			return nil, jobFull(j, "choose another job if you like; the rest of your answer is stored")
		}
	}
	if in.Brings != nil && *in.Brings != c.me.brings {
		return nil, notOpen("bring fewer people; the rest of your answer is stored", "the last places have just gone")
	}
	return c.overview(c.me, c.hosted.Peek(), c.now), nil
}

func jobFull(j *job, fix string) error {
	shown := roomview.Job{Title: j.Title, Time: shownTime(j.slot())}
	return machine.Refuse(codeJobFull, fix, "%s has no free place any more", shown.Words())
}

func (c *caller) checkAnswer(in roomview.Answer) error {
	switch {
	case c.me.kind != kindPerson && c.me.kind != kindAgent:
		return notYours("a person in the room")
	case in.Charter > c.charter.Revision:
		return machine.Refuse(string(coalition.StaleSubject), "use the revision from you.signs", "the charter has no such revision")
	}
	for id, answer := range in.Times {
		if c.slot(id) == nil {
			return machine.Refuse(machine.CodeNotFound, "look at the room's times again; nothing was stored",
				"there is no time %.64q; it may have been changed or removed", id)
		}
		if answer != roomview.Yes && answer != roomview.IfNeedBe && answer != roomview.No {
			return machine.Refuse(machine.CodeMalformed, "use yes, if_need_be or no; nothing was stored",
				"the answer about the time %s is not valid", id)
		}
	}
	for id, want := range in.Jobs {
		if err := c.checkWant(id, want); err != nil {
			return err
		}
	}
	return c.checkCompanions(*cmp.Or(in.Brings, &c.me.brings))
}

func (c *caller) checkWant(id, want string) error {
	switch j := c.job(id); {
	case j == nil || !j.visibleTo(c.me):
		return noSuchJob(id)
	case j.Everybody:
		return machine.Refuse(machine.CodeMalformed, "leave it out; nothing was stored", "“%s” is asked of everybody", j.Title)
	case want == wishAny || want == wishRefuse:
	case want != wishTake:
		return machine.Refuse(machine.CodeMalformed, "use take, any or refuse; nothing was stored",
			"the answer about a job cannot be %.64q", want)
	case c.me.unreliable() && j.wishOf(c.me) != wishTake:
		return errUnreliable
	case !c.mayWork(c.me):
		return notYours("a role that may offer and commit")
	case len(c.placesFor(c.me, j)) == 0:
		return jobFull(j, "choose another job, and send the answer again; nothing was stored")
	}
	return nil
}

// answerCharter leaves a newer revision open, for the person or their terms to answer.
func (c *caller) answerCharter(ctx context.Context, in roomview.Answer) error {
	for _, request := range c.requests(c.me) {
		if request.Kind != coalition.SubjectCharter || request.Revision != in.Charter {
			continue
		}
		if err := c.sign(ctx, c.me, request); codeOf(err) != string(coalition.StaleSubject) {
			return err
		}
	}
	return nil
}

// wishOf is what a member has said about a job; "" is nothing.
func (j *job) wishOf(m *member) (want string) {
	for _, n := range j.places() {
		switch wish := n.wishes[m.id]; {
		case n.wantedBy(m.id) && n.inherited && !m.terms.has(n):
			return ""
		case n.wantedBy(m.id):
			return wishTake
		case wish == wishRefuse:
			want = wishRefuse
		case wish != "":
			want = cmp.Or(want, wishAny)
		}
	}
	return want
}

func (c *caller) answerJobs(ctx context.Context, in roomview.Answer) error {
	shown, givenBack := c.overview(c.me, c.hosted.Peek(), c.now), map[string]bool{}
	for _, j := range shown.Jobs {
		givenBack[j.ID] = shown.GivesBack(j, in.Times)
	}
	for _, j := range c.jobs {
		want, places := in.Jobs[j.id], j.places()
		taken := slices.ContainsFunc(places, func(n *need) bool { return n.wantedBy(c.me.id) })
		if want == "" && taken && givenBack[j.id] {
			want = wishAny // which gives no job to somebody who is not coming
			if c.me.onlyChosen {
				want = wishRefuse
			}
		}
		if want == wishTake {
			places = c.placesFor(c.me, j)
		}
		if want == "" || want == j.wishOf(c.me) || len(places) == 0 {
			continue
		}
		wish := document{Job: 1, NeedID: places[0].NeedID, Want: want}
		if want == wishTake {
			for _, n := range places {
				wish.Needs = append(wish.Needs, n.NeedID)
			}
		}
		if _, err := c.submit(ctx, c.me.id, newID(), places[0].scope, wish.observe()); err != nil {
			return err
		}
	}
	return nil
}

func (c *caller) answerTimes(ctx context.Context, in roomview.Answer) error {
	b := c.ownBallot(c.me, c.hosted.Peek())
	maps.Copy(b, in.Times)
	if len(b) == 0 || len(in.Times) == 0 && in.Share == nil {
		return nil
	}
	return c.storeBallot(ctx, b, *cmp.Or(in.Share, new(c.me.times != nil)))
}

// answerTerms counts a person in for the jobs that this answer takes, and unless they can no longer
// come, for those that they had agreed to and still have.
func (c *caller) answerTerms(ctx context.Context, in roomview.Answer) error {
	timeless := len(c.slots) == 0 && len(in.Times) == 0
	if err := c.refresh(ctx); err != nil { // the log's order has decided who gets which place
		return err
	}
	old := c.me.terms
	next := terms{Standing: *cmp.Or(in.CountMeIn, &old.Standing), Charter: max(in.Charter, old.Charter), When: old.When}
	switch {
	case timeless:
		next.When = timeNone
	case in.Times[c.when] != "" && (c.fixed() || len(c.slots) == 1):
		next.When = c.when
	case in.Times[c.when] != "" || len(in.Times) > 0 && c.when == "":
		next.When = ""
	}
	for _, n := range c.needs {
		wanted := n.wantedBy(c.me.id)
		kept := old.has(n) && (wanted || n.planned == c.me.id) && in.Times[c.when] != roomview.No
		taken := wanted && in.Jobs[n.job.id] == wishTake && !slices.Contains(n.priced, c.me.id)
		if n.current() && (taken || kept) {
			next.Needs = append(next.Needs, n.NeedID)
		}
	}
	return c.stateTerms(ctx, next)
}

func (c *caller) stateTerms(ctx context.Context, t terms) error {
	_, err := c.submit(ctx, c.me.id, newID(), self, document{Counted: 1, Terms: &t}.observe())
	return err
}

func (c *caller) completeAnswer(ctx context.Context, _ roomview.Answer) error {
	_, err := c.submit(ctx, c.me.id, newID(), everybody, document{RSVP: 1}.observe())
	return err
}

// agree signs all that the overview with a digest asks of the caller.
func (c *caller) agree(ctx context.Context, in roomview.Agreement) (*roomview.Overview, error) {
	shown := c.overview(c.me, c.hosted.Peek(), c.now)
	switch {
	case !slices.Contains(c.party(), c.me):
		return nil, notOpen("send your answer first", "the room has gone on without you")
	case in.Digest != shown.Digest:
		return nil, machine.Refuse(string(coalition.StaleSubject), "look at it again; nothing was signed", "the plan has changed")
	}
	if err := c.stateTerms(ctx, c.termsOf(shown, in.CountMeIn)); err != nil {
		return nil, err
	}
	for _, request := range c.signable(c.me, c.now) {
		if err := c.sign(ctx, c.me, request); err != nil {
			return nil, err
		}
	}
	if err := c.refresh(ctx); err != nil {
		return nil, err
	}
	return c.overview(c.me, c.hosted.Peek(), c.now), nil
}

// termsOf are the caller's terms once they have agreed to an overview.
func (c *caller) termsOf(shown *roomview.Overview, countMeIn *bool) terms {
	t := c.me.terms
	t.Standing = *cmp.Or(countMeIn, &t.Standing)
	t.Charter, t.Agreed, t.Needs = c.charter.Revision, uint64(len(c.events)), nil
	if shown.When != nil || len(c.slots) == 0 || c.suggested && len(c.proposals) > 0 {
		t.When = c.timeKey()
	}
	for _, j := range shown.Jobs {
		for _, place := range j.Places {
			unplannedPrice := c.holder(c.need(place.NeedID)) == "" && slices.Contains(c.need(place.NeedID).priced, c.me.id)
			if place.Seat == c.me.id && !unplannedPrice {
				t.Needs = append(t.Needs, place.NeedID)
			}
		}
	}
	return t
}
