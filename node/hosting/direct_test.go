package hosting

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/machine"
)

const room = `{"goal":"Find two hours","roles":[{"id":"member"}],"rules":[],"deadline":"2030-01-01T00:00:00Z","deciders":["p1"]}`

func TestANodeWithoutTheHostsKeyOpensNothing(t *testing.T) {
	l := newLab(t, 3, nil)
	voters := machine.Committee{Epoch: 1, Members: l.voters.Members[:2]}
	l.voters, l.bench.World.Committees[1] = voters, voters
	if _, err := l.nodes[0].Card(t.Context()); err != nil {
		t.Fatal(err)
	}
	var ordered []string
	l.changed = func(kind string) { ordered = append(ordered, kind) }
	observer := l.nodes[2]
	if err := observer.catchUp(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := observer.Create(t.Context(), json.RawMessage(room)); err == nil || len(ordered) != 0 {
		t.Errorf("%v, after %v", err, ordered)
	}
	made, err := l.nodes[0].Create(t.Context(), json.RawMessage(room))
	if err != nil {
		t.Fatal(err)
	}
	if err := observer.catchUp(t.Context()); err != nil {
		t.Fatal(err)
	}
	ordered = nil
	if _, err := observer.Originate(t.Context(), made.CoalitionID, a2a.Event{Type: coalition.TypeTool, Payload: []byte(tool)}); err == nil || len(ordered) != 0 {
		t.Errorf("%v, after %v", err, ordered)
	}
	// Who knows several nodes gets it done.
	o, err := member.NewOperator([]string{observer.url, l.nodes[1].url}, adminToken, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := o.Create(t.Context(), coalition.Charter{Goal: "x", Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{}, Deadline: "2030-01-01T00:00:00Z", Deciders: []string{"p1"}}); err != nil {
		t.Error(err)
	}
}

func TestAnOpenerListsAndPlansWithTheOperatorsToken(t *testing.T) {
	l := newLab(t, 1, nil)
	o, err := member.NewOperator([]string{l.nodes[0].url}, adminToken, nil)
	if err != nil {
		t.Fatal(err)
	}
	made, err := o.Create(t.Context(), coalition.Charter{Goal: "x", Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{"no weekends"}, Deadline: "2030-01-01T00:00:00Z", Deciders: []string{"p1"}})
	if err != nil {
		t.Fatal(err)
	}
	key, err := member.OwnerKey(t.TempDir() + "/owner.json")
	if err != nil {
		t.Fatal(err)
	}
	var asked []member.Question
	owner := member.NewOwner(key, func(_ context.Context, q member.Question) (member.Reply, error) {
		asked = append(asked, q)
		return member.Yes, nil
	})
	m, err := member.Join(t.Context(), member.Config{Dir: t.TempDir() + "/seat", Owner: owner}, made.Invitations[0].Link, "member")
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	more, err := o.Invite(t.Context(), made.CoalitionID, "p2")
	if err != nil {
		t.Fatal(err)
	}
	key2, err := member.OwnerKey(t.TempDir() + "/owner.json")
	if err != nil {
		t.Fatal(err)
	}
	other, err := member.Join(t.Context(), member.Config{Dir: t.TempDir() + "/other", Owner: member.NewOwner(key2, nil)}, more.Invitations[0].Link, "member")
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if _, err := m.AcceptCharter(t.Context()); err != nil {
		t.Fatal(err)
	}
	need := `{"description":"cook","requirements":[],"window":{"start":"2029-01-01T18:00:00Z","end":"2029-01-01T20:00:00Z"}}`
	said, err := o.Originate(t.Context(), made.CoalitionID, coalition.TypeNeed, json.RawMessage(need), &coalition.Scope{Audience: coalition.Everybody})
	if err != nil {
		t.Fatal(err)
	}
	task := said.Body().(coalition.Need).NeedID
	if _, err := o.Plan(t.Context(), made.CoalitionID, time.Hour); err == nil {
		t.Error("a plan without an offer")
	}
	if _, err := m.Send(t.Context(), coalition.Offer{Target: coalition.Target{ID: task}, Cost: coalition.Cost{Minutes: 90}}); err != nil {
		t.Fatal(err)
	}
	planned, err := o.Plan(t.Context(), made.CoalitionID, time.Hour, task)
	if err != nil {
		t.Fatal(err)
	}
	proposal, err := coalition.Read(planned.Accepted)
	if err != nil {
		t.Fatal(err)
	}
	plan := proposal.Body().(coalition.Propose).Plans[0].PlanID
	status := func(want, assignee, waits string) {
		t.Helper()
		v, err := m.View(t.Context())
		if err != nil || len(v.Tasks) != 1 {
			t.Fatal(v.Tasks, err)
		}
		text, err := o.Coalitions(t.Context(), made.CoalitionID)
		var known host.Shown
		if err != nil || json.Unmarshal(text, &known) != nil || len(known.Tasks) != 1 {
			t.Fatalf("%s %v", text, err)
		}
		if got := v.Tasks[0]; got.Status != want || got.Assignee != assignee || got.Waits != waits || string(known.Tasks[0].Status) != want || known.Tasks[0].Assignee != assignee {
			t.Errorf("want %s by %q: the member sees %+v, the host knows %+v", want, assignee, got, known.Tasks[0])
		}
	}
	status("proposed", "", "the deciders")
	if v, err := other.View(t.Context()); err != nil || len(v.Tasks) != 1 || v.Tasks[0].Status != "hidden" || v.Tasks[0].Waits != "" {
		t.Errorf("to whom the plan does not show the task: %+v %v", v.Tasks, err)
	}
	if _, err := m.Decide(t.Context(), plan); err != nil {
		t.Fatal(err)
	}
	if terms := asked[len(asked)-1].Terms; len(terms) != 1 || terms[0] != "p1: cook, Mon 1 Jan 2029, 18:00 to 20:00 UTC (90 min, low effort)" {
		t.Errorf("the owner consents to %q", terms)
	}
	status("decided", "p1", "p1 to commit")
	promise := coalition.Commit{CommitmentID: "01ARZ3NDEKTSV4RRFFQ69G5FAV", TaskID: task}
	if _, err := m.Send(t.Context(), promise); err != nil {
		t.Fatal(err)
	}
	status("decided", "p1", "the owner of p1 to approve")
	if _, err := m.Decide(t.Context(), promise.CommitmentID); err != nil {
		t.Fatal(err)
	}
	status("committed", "p1", "p1 to do it")
	if _, err := m.Send(t.Context(), coalition.Done{TaskID: task}); err != nil {
		t.Fatal(err)
	}
	status("done", "p1", "")
	text, err := o.Coalitions(t.Context(), "")
	var all host.Listed
	if err != nil || json.Unmarshal(text, &all) != nil || len(all.Coalitions) != 1 || all.Coalitions[0].Coalition != made.CoalitionID {
		t.Errorf("%s %v", text, err)
	}
}
