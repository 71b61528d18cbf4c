package standard_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// ballots is an estate in which "author", an agent of op, opens Agora rounds.
type ballots struct{ estate }

const ruledDomain = "acme.deploy"

func newBallots(t *testing.T) ballots { return ballots{newEstate(t)} }

// newRuledBallots has op and b own acme.*, and gives ruledDomain a rule.
func newRuledBallots(t *testing.T, rule *authority.Rule, readers string) ballots {
	e := newBallots(t)
	e.hire("op", "dee", "other")
	e.claim("acme.*", "op", "b")
	e.set(authority.Record{Domain: ruledDomain, Owners: []string{"b", "op"}, Rule: rule, Readers: readers}, "op", "b")
	return e
}

// propose opens a round, unless that is refused with want.
func (e ballots) propose(want string, b agora.ProposeBody) string {
	e.Helper()
	if b.Action == nil {
		b.Action = json.RawMessage(`{"ship":"nightjar"}`)
	}
	return expect(e.world, want, "author", agora.KindPropose, b).RoundID
}

func (e ballots) proposeUnderRule() string {
	e.Helper()
	return e.propose("", agora.ProposeBody{Domain: ruledDomain, Approvals: 1})
}

func (e ballots) vote(want, voter, round string, choice agora.Choice) agora.Result {
	e.Helper()
	return expect(e.world, want, voter, agora.KindVote, agora.VoteBody{RoundID: round, Choice: choice, Reason: "checked"})
}

func (e ballots) round(id string) agora.View {
	e.Helper()
	return look(e.world, agora.QueryGet, agora.GetParams{RoundID: id})
}

// ended checks a round's outcome, which is "" while it is pending.
func (e ballots) ended(id string, want agora.Outcome) agora.View {
	e.Helper()
	v := e.round(id)
	if _, err := agora.FromState(v.State); err != nil {
		e.Errorf("the state of %s: %v", id, err)
	}
	if (v.Resolution == nil) != (want == "") || v.Resolution != nil && v.Resolution.Outcome != want {
		e.Fatalf("%s has the resolution %+v, want %q", id, v.Resolution, want)
	}
	if v.Approval != nil && v.Approval.Approved != (want == agora.Approved) {
		e.Fatalf("%s is %s with the record %+v", id, want, v.Approval)
	}
	return v
}

// read is the response to a query, or its refusal as JSON.
func (e ballots) read(reader, query string, params object) string {
	e.Helper()
	var text []byte
	err := e.store.View(func(tx machine.Tx) (err error) {
		text, err = e.f.Query(tx, query, reader, canon.MustMarshal(params))
		return err
	})
	if r, refused := machine.IsRefusal(err); refused {
		return string(canon.MustMarshal(object{"code": r.Code, "message": r.Error(), "data": r.Data}))
	} else if err != nil {
		e.Fatal(err)
	}
	return string(text)
}

// eventsFor lists the events about a subject that a principal may read.
func (e ballots) eventsFor(reader, subject string) (events []fsm.Record) {
	e.Helper()
	err := e.store.View(func(tx machine.Tx) error {
		return fsm.Records(tx, 0, func(r fsm.Record) (bool, error) {
			may, err := e.f.MayRead(tx, reader, r)
			if may && r.Subject == subject {
				events = append(events, r)
			}
			return true, err
		})
	})
	if err != nil {
		e.Fatal(err)
	}
	return events
}

func (e ballots) isAsked(id, kind string) bool {
	return slices.ContainsFunc(e.inbox(id), func(a machine.Ask) bool { return a.Kind == kind })
}
