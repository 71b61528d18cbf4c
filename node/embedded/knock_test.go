package embedded_test

import (
	"encoding/json"
	"path/filepath"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
)

func TestAKnockOutlivesTheNodeThatTookIt(t *testing.T) {
	if ranVirtually(t, TestAKnockOutlivesTheNodeThatTookIt) {
		return
	}
	l := newLab(t, quick, nil)
	token, err := l.AdminToken()
	l.must(err)
	operator, err := member.NewOperator(l.urls[1:], token, nil)
	l.must(err)
	made, err := operator.Create(l.ctx, coalition.Charter{Goal: "Hold the fair", Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{},
		Deadline: time.Now().Add(time.Hour).UTC().Format(time.RFC3339), Deciders: []string{"ada"}})
	l.must(err)
	_, err = operator.Admit(l.ctx, made.CoalitionID, member.Admittance{Listed: new(true)})
	l.must(err)

	key, err := member.OwnerKey(filepath.Join(t.TempDir(), "owner.json"))
	l.must(err)
	eve := member.Config{Dir: filepath.Join(t.TempDir(), "seat"), Owner: member.NewOwner(key, nil), Nodes: l.urls[:1]}
	knock := func(want string) string {
		t.Helper()
		said, err := member.Knock(l.ctx, eve, made.CoalitionID, "Eve")
		l.must(err)
		if said.Answer != want {
			t.Fatalf("%+v, want %s", said, want)
		}
		return said.Link
	}
	knock("waiting")
	l.must(l.Kill(0))
	eve.Nodes = l.urls[2:]
	knock("waiting")

	text, err := operator.Coalitions(l.ctx, made.CoalitionID)
	l.must(err)
	var shown host.Shown
	l.must(json.Unmarshal(text, &shown))
	if len(shown.Knocks) != 1 {
		t.Fatalf("%+v", shown)
	}
	l.must(operator.Respond(l.ctx, made.CoalitionID, shown.Knocks[0].Knock, true))
	m, err := member.Join(l.ctx, eve, knock("yes"), "member")
	l.must(err)
	l.check(m.Close())
	if m.Participant() != "guest-1" {
		t.Error(m.Participant())
	}
}
