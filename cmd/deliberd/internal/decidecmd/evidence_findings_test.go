package decidecmd

import (
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/quotation"
	"github.com/deliberd/deliberd/proof/evidence"
)

func TestAVerifierWithTheDocumentFindsWhatTheCheckerMissed(t *testing.T) {
	diff := quotation.NewDocument("diff", []byte("+retries = 0"))
	unchecked := deliberatic.Argument{Evidence: []deliberatic.Evidence{{Quote: "retries"}, {Quote: "line 88"}}}
	report := &evidence.Report{
		Round:   deliberatic.Round{Documents: []deliberatic.Document{diff.Document}},
		Account: &deliberatic.Account{Arguments: []deliberatic.ArgumentRecord{{Argument: unchecked}}},
	}
	if got, err := repeatFindings(report, []quotation.Document{diff}); err != nil || got != (repetition{Missed: 1}) {
		t.Errorf("got %+v, %v", got, err)
	}
}
