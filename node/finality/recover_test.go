package finality

import (
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// A head that this voter has signed as final may be attested elsewhere, so it must not be given up.
func TestAReportWithoutMissingEntriesKeepsWhatTheVoterHasSignedAsFinal(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		if _, err := q.HeldPromise(); err == nil {
			q.t.Error("a voter reports although it has not closed the epoch")
		}
		q.write()
		held := q.now()
		q.sign(attest.Seen, 0, held)
		wait()

		missing := &attest.Certificate{Statement: attest.Statement{View: attest.View{Epoch: 1}, Kind: attest.Seen, Head: attest.Head{Size: held.Size + 5}}}
		for _, e := range q.others {
			s := e.Voters.SignWith(missing.Statement, e.Self, e.Sign).Signed()
			missing.Votes = append(missing.Votes, attest.Vote{Voter: s.Voter, Signature: s.Signature})
		}
		generation := q.start(0).View.Generation
		var reports []views.Report
		var coordinator views.Epoch
		for _, e := range q.others {
			reports = append(reports, *signing.NewReport(e, generation, missing))
			if e.Self == signing.Coordinator(e.Voters, generation) {
				coordinator = e
			}
		}
		q.path.with(func() { q.path.blocked = true })
		q.say(views.Message{Start: signing.NewStart(coordinator.Voters, reports, coordinator.Sign)})
		wait()

		ordinary, err := q.CloseEpoch(nil)
		q.must(err)
		reduced, err := q.HeldPromise()
		q.must(err)
		if ordinary.Head != missing.Head || reduced.Head != held {
			q.t.Errorf("the voter reports %s, and without missing entries %s; want %s and %s", ordinary.Head, reduced.Head, missing.Head, held)
		}
	})
}
