package agora_test

import (
	"encoding/json"
	"math"
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
)

func refusal(err error) string {
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return "no refusal"
}

// open makes a round of voters a, b and c, vetoers s and u, and a quorum of 2
// within a second.
func open(t *testing.T) *agora.Round {
	t.Helper()
	timeout := int64(1000)
	r, err := agora.Propose(agora.Proposal{ID: "r", Voters: []string{"a", "b", "c"}, Vetoers: []string{"s", "u"}, Quorum: agora.Count(2), TimeoutMS: &timeout, CreatedAt: 5000})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestAVetoBeatsAMetQuorumAndThatBeatsTheTimeout(t *testing.T) {
	r := open(t)
	if got := r.Evaluate(5999); got != nil {
		t.Fatalf("resolved for no reason: %+v", got)
	}
	if got := r.Evaluate(6000); got.Outcome != agora.TimedOut || *got.Tally != (agora.Tally{VotersRegistered: 3}) {
		t.Fatalf("no quorum in time: %+v", got)
	}
	r = open(t)
	cast(t, r, agora.Vote{AgentID: "a", Choice: agora.Yes})
	cast(t, r, agora.Vote{AgentID: "b", Choice: agora.Abstain})
	if got := r.Evaluate(60_000); got.Outcome != agora.Approved {
		t.Fatalf("a quorum that was met, evaluated late: %+v", got)
	}
	r = open(t)
	cast(t, r, agora.Vote{AgentID: "a", Choice: agora.Yes})
	cast(t, r, agora.Vote{AgentID: "b", Choice: agora.Yes})
	if err := r.CastVeto(agora.Veto{AgentID: "s", Reason: "unsafe"}, 7000); err != nil {
		t.Fatal(err)
	}
	if got := r.Evaluate(8000); got.Outcome != agora.Vetoed || got.Tally != nil || *got.Veto != (agora.Veto{AgentID: "s", Reason: "unsafe", CastAt: 7000}) {
		t.Fatalf("a veto: %+v", got)
	}
}

func TestAWeightIsAtLeastNothing(t *testing.T) {
	for weight, ok := range map[float64]bool{0: true, 0.5: true, 1 << 53: true, -1: false, math.NaN(): false, math.Inf(1): false} {
		_, err := agora.Propose(agora.Proposal{ID: "r", Voters: []string{"a"}, Weights: map[string]float64{"a": weight}, Quorum: agora.Count(1)})
		if (err == nil) != ok {
			t.Errorf("weight %g: %v", weight, err)
		}
	}
}

func TestARoundDoesNotChangeWithWhatItWasMadeOf(t *testing.T) {
	p := agora.Proposal{ID: "r", Voters: []string{"a", "b"}, Vetoers: []string{"s"}, Weights: map[string]float64{"a": 2}, Quorum: agora.Count(1)}
	r, err := agora.Propose(p)
	if err != nil {
		t.Fatal(err)
	}
	p.Voters[0], p.Vetoers[0], p.Weights["a"] = "x", "x", 9
	cast(t, r, agora.Vote{AgentID: "a", Choice: agora.No})
	state := r.ToState()
	cast(t, r, agora.Vote{AgentID: "b", Choice: agora.No})
	if r.Tally().NoWeight != 3 || r.CastVeto(agora.Veto{AgentID: "s", Reason: "no"}, 1) != nil || len(state.Votes) != 1 {
		t.Fatalf("%+v, %+v", r.Tally(), state)
	}
}

func TestAStateThatNoRoundCouldReachIsRefused(t *testing.T) {
	for want, change := range map[string]func(*agora.State){
		"no refusal":              func(*agora.State) {},
		agora.CodeInvalidProposal: func(s *agora.State) { s.Proposal.Voters = nil },
		agora.CodeNotAVoter:       func(s *agora.State) { s.Votes["z"] = agora.Vote{AgentID: "z", Choice: agora.Yes} },
		agora.CodeInvalidChoice:   func(s *agora.State) { s.Votes["a"] = agora.Vote{AgentID: "a", Choice: "aye"} },
		agora.CodeNoDelegation:    func(s *agora.State) { s.Delegations = map[string]string{"a": "b"} },
		agora.CodeDelegationCycle: func(s *agora.State) {
			s.Proposal.AllowDelegation, s.Delegations = true, map[string]string{"a": "b", "b": "a"}
		},
		agora.CodeNotAVetoer: func(s *agora.State) { s.Veto = &agora.Veto{AgentID: "a"} },
	} {
		s := open(t).ToState()
		change(&s)
		if _, err := agora.FromState(s); refusal(err) != want {
			t.Errorf("%+v: %v, want %s", s, err, want)
		}
	}
	for _, end := range []agora.Resolution{{}, {Outcome: "quorum-failed"}, {Outcome: agora.Approved}, {Outcome: agora.TimedOut}, {Outcome: agora.Vetoed, Tally: &agora.Tally{}}} {
		s := open(t).ToState()
		s.Status, s.Resolution = agora.Resolved, &end
		if _, err := agora.FromState(s); refusal(err) != machine.CodeMalformed {
			t.Errorf("%+v: %v", end, err)
		}
	}
	s := open(t).ToState()
	s.Votes["a"] = agora.Vote{AgentID: "b", Choice: agora.Yes}
	if _, err := agora.FromState(s); refusal(err) != machine.CodeMalformed {
		t.Errorf("a vote under another's name: %v", err)
	}
}

func TestAResolutionIsRestoredOnlyIfItFollowsFromTheVotes(t *testing.T) {
	ends := map[agora.Outcome][]agora.Choice{agora.Approved: {agora.Yes, agora.Yes}, agora.Rejected: {agora.Yes, agora.No}, agora.TimedOut: {agora.Yes}, agora.Vetoed: {agora.Yes, agora.Yes}}
	for outcome, choices := range ends {
		voters := []string{"a", "b"}
		r, _ := agora.Propose(agora.Proposal{ID: "r", Voters: voters, Vetoers: voters, Quorum: agora.Count(2), TimeoutMS: new(int64(5))})
		for i, c := range choices {
			cast(t, r, agora.Vote{AgentID: voters[i], Choice: c})
		}
		if outcome == agora.Vetoed {
			r.CastVeto(agora.Veto{AgentID: "a", Reason: "no"}, 1)
		}
		end := *r.Evaluate(5)
		for end.Outcome = range ends {
			s := r.ToState()
			s.Resolution = &end
			if got, err := agora.FromState(s); (err == nil) != (end.Outcome == outcome) || err == nil && !reflect.DeepEqual(got.ToState(), s) {
				t.Errorf("%s, said to be %s: %v", outcome, end.Outcome, err)
			}
		}
		changed, pending := r.ToState(), r.ToState()
		changed.Votes["a"], changed.Veto, pending.Status = agora.Vote{AgentID: "a", Choice: agora.Abstain}, nil, agora.Pending
		for _, s := range []agora.State{changed, pending} {
			if _, err := agora.FromState(s); refusal(err) != machine.CodeMalformed {
				t.Errorf("%+v: %v", s, err)
			}
		}
	}
}

func TestAStoreKeepsRounds(t *testing.T) {
	var s agora.Store = &agora.MemoryStore{}
	for _, id := range []string{"b", "a"} {
		if err := s.Save(agora.State{Proposal: agora.Proposal{ID: id, Action: json.RawMessage(`{}`)}}); err != nil {
			t.Fatal(err)
		}
	}
	if ids, err := s.ListIDs(); err != nil || !reflect.DeepEqual(ids, []string{"a", "b"}) {
		t.Fatalf("%v, %v", ids, err)
	}
	if err := s.Delete("a"); err != nil {
		t.Fatal(err)
	}
	if _, ok, err := s.Load("a"); ok || err != nil {
		t.Fatalf("a deleted round: %v, %v", ok, err)
	}
	if got, ok, err := s.Load("b"); !ok || err != nil || got.Proposal.ID != "b" {
		t.Fatalf("%+v, %v, %v", got, ok, err)
	}
}

func TestARestoredTimeoutOrVetoMustBeOneThatCouldHaveHappened(t *testing.T) {
	veto, tally := &agora.Veto{AgentID: "a", Reason: "no"}, &agora.Tally{YesWeight: 1, VotesCast: 1, VotersRegistered: 2}
	late := agora.Resolution{Outcome: agora.TimedOut, Tally: tally, ResolvedAt: 5}
	for name, c := range map[string]struct {
		quorum agora.Quorum
		veto   *agora.Veto
		end    agora.Resolution
		ok     bool
	}{
		"too early":                  {agora.Count(2), nil, agora.Resolution{Outcome: agora.TimedOut, Tally: tally, ResolvedAt: 4}, false},
		"with its count met":         {agora.Count(1), nil, late, false},
		"with its fraction just met": {agora.Fraction(0.5), nil, late, true},
		"by a veto it leaves out":    {agora.Count(2), veto, agora.Resolution{Outcome: agora.Vetoed}, false},
		"with a veto nobody cast":    {agora.Count(2), nil, agora.Resolution{Outcome: agora.TimedOut, Tally: tally, Veto: veto, ResolvedAt: 5}, false},
		"by another veto":            {agora.Count(2), veto, agora.Resolution{Outcome: agora.Vetoed, Veto: &agora.Veto{AgentID: "z"}}, false},
	} {
		_, err := agora.FromState(agora.State{
			Proposal: agora.Proposal{ID: "r", Voters: []string{"a", "b"}, Vetoers: []string{"a"}, Quorum: c.quorum, TimeoutMS: new(int64(5))},
			Votes:    map[string]agora.Vote{"a": {AgentID: "a", Choice: agora.Yes}}, Veto: c.veto, Status: agora.Resolved, Resolution: &c.end,
		})
		if (err == nil) != c.ok {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestEachNumberOfARestoredTallyIsChecked(t *testing.T) {
	for i, tally := range []agora.Tally{
		{VotersRegistered: 1}, // the true one
		{VotersRegistered: 2}, {VotersRegistered: 1, VotesCast: 1}, {VotersRegistered: 1, YesWeight: 1}, {VotersRegistered: 1, NoWeight: 1},
	} {
		_, err := agora.FromState(agora.State{
			Proposal: agora.Proposal{ID: "r", Voters: []string{"a"}, Quorum: agora.Fraction(1), TimeoutMS: new(int64(5))},
			Status:   agora.Resolved, Resolution: &agora.Resolution{Outcome: agora.TimedOut, Tally: &tally, ResolvedAt: 5},
		})
		if (err == nil) != (i == 0) {
			t.Errorf("%+v: %v", tally, err)
		}
	}
}
