package host_test

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

func (w *world) enrollment(id, name string, as host.Enrollment) host.Enroll {
	return host.Enroll{Coalition: id, Participant: name, Key: x(secret(w.T, "invitation of "+name)), Enrollment: as}
}

// mixed is a Coalition of the members p1 and p2, the business shop, the machine rig and the edge cam.
func mixed(t *testing.T) (*world, string) {
	w := newWorld(t)
	w.found()
	id := w.open(charter("p1"), "p1", "p2")
	w.seat(id, "p1", "p2")
	roles, p1 := []string{"member"}, only("p1")
	w.Must(opener, host.KindEnroll, w.enrollment(id, "shop", host.Enrollment{Kind: "business", Roles: roles}))
	w.Must(opener, host.KindEnroll, w.enrollment(id, "rig", host.Enrollment{Kind: "machine", Roles: roles}))
	w.Must(opener, host.KindEnroll, w.enrollment(id, "cam", host.Enrollment{Kind: "edge", Roles: roles, Sources: []string{"camera"}, Scope: &p1}))
	w.seat(id, "shop", "rig", "cam")
	return w, id
}

// receives checks the events of others that a participant gets.
func (w *world) receives(id, who, want string) {
	w.T.Helper()
	var got []string
	err := w.read().Log(id, who, 0, func(d host.Delivery) (bool, error) {
		if own := d.Message.OnBehalfOf == who; own && d.Form == coalition.FormNone {
			got = append(got, "not its own event")
		} else if !own && d.Form != coalition.FormNone {
			got = append(got, strings.TrimPrefix(string(d.Message.Type), "coalition."))
		}
		return true, nil
	})
	if err != nil || strings.Join(got, " ") != want {
		w.T.Errorf("%s receives %v (%v), want %s", who, got, err, want)
	}
}

func bid(by, task string) coalition.Offer {
	return coalition.Offer{OfferID: by + task, Target: coalition.Target{Kind: "need", ID: task}, Capacity: 1, Cost: coalition.Cost{Effort: "low"}, ValidUntil: "2027-01-01T00:00:00Z"}
}

func TestEnrolledParticipantsReceiveOnlyWhatNamesThemOrConcernsTheirTasks(t *testing.T) {
	t.Parallel()
	w, id := mixed(t)
	task, other := w.need(id, "Cater"), w.need(id, "Sweep")
	w.must(id, "p1", coalition.Observe{Source: "chat", Content: "Among us"})
	w.must(id, "p1", coalition.Say{To: "room", Text: "Hello", Intent: "ask"})
	w.must(id, "p2", bid("p2", task))
	w.must(id, "shop", bid("shop", task))
	decide := func(task, assignee string) {
		plans := []any{map[string]any{"assignments": []coalition.Assignment{{TaskID: task, Assignee: assignee}}}}
		said := w.originate(id, coalition.TypePropose, map[string]any{"plans": plans, "decision_deadline": "2026-12-01T00:00:00Z"}, &everybody)
		w.must(id, "p1", w.consent(id, coalition.SubjectPlan, said.Body().(coalition.Propose).Plans[0].PlanID, 1))
	}
	decide(other, "p2")
	for _, who := range []string{"shop", "rig"} {
		w.receives(id, who, "charter need need")
	}
	decide(task, "rig")
	w.must(id, "p2", coalition.Ripple{Change: "Rain", Invalidates: []string{other}})
	w.must(id, "p2", coalition.Ripple{Change: "Storm", Invalidates: []string{task}})
	w.must(id, "p1", coalition.Say{To: "shop", Text: "Sorry", Intent: "answer"})
	w.must(id, "p1", coalition.Observe{Source: "chat", Content: "For you"}, only("cam"))
	w.originate(id, coalition.TypeDissolve, map[string]any{"reason": "cancelled"}, nil)
	w.receives(id, "shop", "charter need need propose decide say dissolve")
	w.receives(id, "rig", "charter need need propose decide ripple dissolve")
	w.receives(id, "cam", "charter observe dissolve")
}

func TestEachKindOfEnrolledParticipantSendsOnlyItsOwnMessages(t *testing.T) {
	t.Parallel()
	w, id := mixed(t)
	task := w.need(id, "Cater")
	hello, seen := coalition.Say{To: "room", Text: "Hello", Intent: "ask"}, coalition.Observe{Source: "camera", Content: "A queue"}
	w.must(id, "shop", hello)
	w.must(id, "rig", bid("rig", task))
	w.must(id, "rig", coalition.Observe{Source: "device", Content: "{}"})
	w.must(id, "cam", seen, only("p1"))
	w.refused(coalition.NotAuthorized, id, "rig", hello)
	w.refused(coalition.NotAuthorized, id, "rig", seen)
	w.refused(coalition.NotAuthorized, id, "cam", bid("cam", task))
	w.refused(coalition.NotAuthorized, id, "cam", coalition.Ripple{Change: "Rain", Invalidates: []string{task}})
	w.refused(coalition.NotAuthorized, id, "cam", coalition.Observe{Source: "voice", Content: "Words"}, only("p1"))
	w.refused(coalition.ScopeViolation, id, "cam", seen)
	w.refused(coalition.ScopeViolation, id, "cam", seen, only("p1", "p2"))

	var named host.Seated
	roleless := w.enrollment(id, "business-4", host.Enrollment{Kind: "business"})
	roleless.Participant = ""
	decode(t, w.Must(opener, host.KindEnroll, roleless), &named)
	w.Must(w.nodes[0], host.KindRedeem, w.redeem(w.person(named.Participant), secret(t, "invitation of business-4")))
	w.refused(coalition.NotAuthorized, id, named.Participant, member)
	w.must(id, named.Participant, coalition.Join{RolesRequested: []string{}, Surfaces: []string{}, Vault: "local"})
}

func TestAnEnrolledParticipantNeverDecidesOrChangesItsKind(t *testing.T) {
	t.Parallel()
	w, id := mixed(t)
	w.Refused(string(coalition.NotAuthorized), opener, host.KindOriginate, host.Originate{Coalition: id, Type: coalition.TypeCharter, Payload: canon.MustMarshal(charter("p1", "rig"))})
	w.originate(id, coalition.TypeCharter, charter("p1", "p9"), nil)
	for _, c := range []struct {
		code, name string
		as         host.Enrollment
	}{
		{machine.CodeMalformed, "p9", host.Enrollment{Kind: "machine"}},
		{machine.CodeMalformed, "new", host.Enrollment{Kind: "machine", Sources: []string{"chat"}}},
		{machine.CodeNotFound, "new", host.Enrollment{Kind: "machine", Roles: []string{"chief"}}},
		{machine.CodeAlreadyExists, "p2", host.Enrollment{Kind: "machine"}},
		{machine.CodeAlreadyExists, "cam", host.Enrollment{Kind: "business"}},
	} {
		b := w.enrollment(id, c.name, c.as)
		b.Key = x(secret(t, "another invitation"))
		w.Refused(c.code, opener, host.KindEnroll, b)
	}
	w.Refused(machine.CodeNotFound, "eve", host.KindEnroll, w.enrollment(id, "new", host.Enrollment{Kind: "edge"}))
}
