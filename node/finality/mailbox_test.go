package finality

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/peerwork"
)

func TestAPeerHasOnlySoManySignaturesVerifiedInASecond(t *testing.T) {
	t.Parallel()
	var box mailbox
	flood := views.Message{Attest: &attest.Message{Statements: make([]attest.Signed, 99)}}
	taken := map[string]int{}
	for ms := range int64(1000) {
		box.deliver(views.Letter{From: "flooder", Message: flood}, time.UnixMilli(ms))
		box.deliver(views.Letter{From: "honest", Message: views.Message{Status: &views.Status{}}}, time.UnixMilli(ms))
		_, letters := box.take()
		for _, l := range letters {
			taken[l.From] += l.Weight()
		}
	}
	if got, most := taken["flooder"], peerwork.Statements.PerSecond; got < most || got > most*13/10 || taken["honest"] != 1000 {
		t.Errorf("taken: %v", taken)
	}
}
