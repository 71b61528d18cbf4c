package room

import (
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/llm"
)

// withAgent is a room with two open needs, whose brief closed at time 1000 and whose p2 is an agent.
func withAgent(now int64, offers map[string][]lifecycle.Offer) *agenda {
	s := replayed(&event{from: "host", body: coalition.Need{NeedID: "m"}})
	s.briefed, s.charter.Deadline = time.Unix(1000, 0), stamp(time.Unix(1e7, 0))
	s.members[0].late, s.members[1].kind, s.members[1].acted = true, kindAgent, uint64(len(offers))
	s.tasks = taskState{offers: offers, byID: map[string]lifecycle.Task{"n": {Status: lifecycle.StatusOpen}, "m": {Status: lifecycle.StatusOpen}}}
	return &agenda{room: &room{snapshot: s, now: time.Unix(now, 0)}}
}

func TestTheRoomWaits45SecondsForAnAgentsOffersOrItsLine(t *testing.T) {
	t.Parallel()
	one, both := map[string][]lifecycle.Offer{"n": {{By: "p2"}}}, map[string][]lifecycle.Offer{"n": {{By: "p2"}}, "m": {{By: "p2"}}}
	for name, c := range map[string]struct {
		now, spoke int64
		offers     map[string][]lifecycle.Offer
		waits      bool
	}{
		"silent":              {now: 1044, waits: true},
		"silent for too long": {now: 1045},
		"an early greeting":   {now: 1001, spoke: 999, waits: true},
		"a line in its turn":  {now: 1001, spoke: 1000},
		"one offer":           {now: 1001, offers: one, waits: true},
		"an offer and a line": {now: 1001, spoke: 999, offers: one},
		"all offers":          {now: 1001, offers: both},
	} {
		a := withAgent(c.now, c.offers)
		if c.spoke > 0 {
			a.events = append(a.events, &event{seq: 9, at: time.Unix(c.spoke, 0), from: "p2", body: coalition.Say{}})
		}
		if waits := a.awaitsAgents(); waits != c.waits || waits && a.due.Unix() != 1045 {
			t.Errorf("%s: waits is %t, until %v", name, waits, a.due)
		}
	}
}

func TestADecisionEndsBeforeTheOffersExpire(t *testing.T) {
	t.Parallel()
	const decisionTime = 2250 * time.Hour // nine tenths of the time that the room has left
	for left, want := range map[time.Duration]time.Duration{4800 * time.Hour: decisionTime, time.Hour: 59 * time.Minute, 9 * time.Minute: decisionTime, -time.Hour: decisionTime} {
		offer := lifecycle.Offer{Offer: coalition.Offer{ValidUntil: stamp(time.Unix(1e6, 0).Add(left))}}
		if got := withAgent(1e6, map[string][]lifecycle.Offer{"n": {offer}}).timeToDecide(); got != want {
			t.Errorf("with %v left the deciders get %v, want %v", left, got, want)
		}
	}
}

func TestWhoDoesNotAcceptTheCharterInTimeIsLeftOut(t *testing.T) {
	t.Parallel()
	yes := func() *event {
		return &event{from: "p1", body: coalition.Decide{Subject: coalition.Subject{Kind: coalition.SubjectCharter}, Consent: true}}
	}
	begin := &event{from: "p1", body: &document{Begin: 1}}
	after := func(seconds int64, s *snapshot) *agenda {
		return &agenda{room: &room{snapshot: s, now: time.Unix(1e9+seconds, 0)}}
	}
	if a := after(3599, replayed(yes(), begin)); len(a.nextDeciders()) != 2 || a.due.Unix() != 1e9+3600 {
		t.Errorf("before the time is up it names %v, and wakes at %v", a.nextDeciders(), a.due)
	}
	if ids := after(3600, replayed(begin)).nextDeciders(); len(ids) > 0 {
		t.Errorf("nobody has accepted, and it names %v", ids)
	}
	ids := after(3600, replayed(yes(), begin)).nextDeciders()
	if !slices.Equal(ids, []string{"p1"}) {
		t.Fatalf("the revision names %v", ids)
	}
	s := replayed(yes(), begin, &event{from: "host", body: coalition.Charter{Deciders: ids, Deadline: stamp(time.Unix(2e9, 0))}}, yes())
	if phase := s.phase(time.Unix(1e9, 0)); phase != Brief || !s.member("p2").late || s.member("p1").late {
		t.Errorf("after the revision the phase is %s, and the people are %v", phase, s.deciders())
	}
}

func TestAWaitIsAQuarterOfTheTimeUntilTheEvent(t *testing.T) {
	t.Parallel()
	now := time.Unix(1e9, 0)
	for until, want := range map[time.Duration]time.Duration{time.Minute: shortestWait, 2 * time.Hour: 30 * time.Minute, 96 * time.Hour: 24 * time.Hour, 900 * time.Hour: longestWait} {
		s := replayed(&event{from: "p1", body: &document{Schedule: 1, Times: []coalitionstart.Time{{Start: stamp(now.Add(until))}, {Start: stamp(now.Add(2 * until))}}}})
		if got := s.waitEnds(now).Sub(now); got != want {
			t.Errorf("%v before the event the wait is %v, want %v", until, got, want)
		}
	}
}

func TestTheWaitForAnswersBeginsWithTheFirstOne(t *testing.T) {
	t.Parallel()
	first := answers("p1")
	first.at = time.Unix(1e9+7200, 0)
	if s := replayed(accepts("p1"), accepts("p2")); s.phase(first.at) != Brief {
		t.Error("the room goes on without any answer")
	}
	s := replayed(accepts("p1"), accepts("p2"), first)
	for after, want := range map[time.Duration]int{29 * time.Minute: 2, 30 * time.Minute: 1} {
		if a := (&agenda{room: &room{snapshot: s, now: first.at.Add(after)}}); len(a.nextDeciders()) != want {
			t.Errorf("after %v the deciders are %v", after, a.nextDeciders())
		}
	}
}

func TestAPlanOfTheLastReleaseStandsThoughSomebodyNeverAnswered(t *testing.T) {
	t.Parallel()
	s := replayed(accepts("p1"), accepts("p2"), answers("p1"), &event{from: "host", body: coalition.Propose{ProposalSetID: "01OLD"}})
	if a := (&agenda{room: &room{snapshot: s, now: time.Unix(1e9+7200, 0)}}); len(a.nextDeciders()) != 2 || s.phase(time.Unix(1e9, 0)) == Brief {
		t.Errorf("the deciders are %v, or the brief is open again", a.nextDeciders())
	}
}

func TestAFullRoomBeginsWithoutSomebodyWhoOnlyJoined(t *testing.T) {
	t.Parallel()
	if due := replayed(accepts("p1")).gatherCloses(); !due.IsZero() {
		t.Errorf("without any answer it begins at %v", due)
	}
	if due := replayed(accepts("p1"), answers("p1"), &event{from: "p2", body: coalition.Leave{}}).gatherCloses(); !due.IsZero() {
		t.Errorf("with an open seat it begins at %v", due)
	}
	for seconds, steps := range map[int64]int{3599: 0, 3600: 1} {
		a := &agenda{room: &room{snapshot: replayed(accepts("p1"), answers("p1")), now: time.Unix(1e9+seconds, 0)}}
		if a.gather(); len(a.steps) != steps {
			t.Errorf("after %d seconds it takes %d steps", seconds, len(a.steps))
		}
	}
	s := replayed(accepts("p1"), answers("p1"), &event{from: "p1", body: &document{Begin: 1, Status: statusWaited}})
	if !slices.Equal(s.deciders(), []string{"p1"}) {
		t.Errorf("it begins with %v", s.deciders())
	}
}

func TestAPlanDoesNotWaitForASlowModelsTalk(t *testing.T) {
	t.Parallel()
	for after, turns := range map[time.Duration]int{talkTime: 1, talkTime + 1: 0} {
		a := &agenda{room: &room{snapshot: replayed(accepts("p1"), accepts("p2")), cfg: &Config{Model: new(llm.Client)}, now: time.Unix(1e9, 0).Add(after)}}
		a.charter.Budget, a.logged[a.idOf("talk", 0, 1, "p1")] = new(coalition.Budget), &event{at: time.Unix(1e9, 0)}
		if a.talk(); len(a.steps) != turns {
			t.Errorf("after %v there are %d more turns", after, len(a.steps))
		}
	}
}

func TestAnOlderLeadersPlanDoesNotHideAWish(t *testing.T) {
	t.Parallel()
	wish := &event{seq: 8, from: "p1", body: &document{Job: 1, NeedID: "n", Want: wishTake}}
	plans := []coalition.Plan{{Assignments: []coalition.Assignment{{TaskID: "n", Assignee: "p2"}}}}
	s := replayed(accepts("p1"), accepts("p2"), wish, &event{seq: 9, from: "host", body: coalition.Propose{ProposalSetID: "01OLD", Plans: plans}})
	s.tasks.byID = map[string]lifecycle.Task{"n": {Status: lifecycle.StatusDecided, Assignee: "p2"}}
	if !s.overtaken(s.needs[0]) || s.members[1].replied() {
		t.Error("the plan stands, or the silent person counts as having answered")
	}
}
