package psi

import (
	"crypto/sha256"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// What an exchange reveals to the requester.
const (
	Overlap = "overlap" // which of its elements the responder has too
	Count   = "count"   // only how many
)

// The rounds, in their order.
const (
	RoundSetup    = "setup"    // by the responder
	RoundRequest  = "request"  // by the requester
	RoundResponse = "response" // by the responder
)

// Exchange says who compares sets, and about what. Both parties hold the same
// one. Every name has 1 to 128 characters.
type Exchange struct {
	Coalition    string   // the id of the Coalition
	Match        string   // the id of this exchange: a new one each time
	Task         string   // the id of the task that it concerns
	Requester    string   // the participant who learns the result
	Responder    string   // the participant who does not
	Reveal       string   // Overlap or Count
	CountTrusted []string // the charter's count_trusted; only the responder needs it
}

// Message is the payload of coalition.match, with the fields of coalition.Match
// in the same order, so that Go converts one to the other.
type Message struct {
	MatchID string `json:"match_id"`
	TaskID  string `json:"task_id"`
	Peer    string `json:"peer"`  // to whom it goes
	Round   string `json:"round"` // RoundSetup, RoundRequest or RoundResponse
	Blob    string `json:"blob"`
	Reveal  string `json:"reveal"`
}

func (x Exchange) check() error {
	for _, f := range []struct{ name, value string }{
		{"Coalition", x.Coalition}, {"Match", x.Match}, {"Task", x.Task}, {"Requester", x.Requester}, {"Responder", x.Responder},
	} {
		if n := utf8.RuneCountInString(f.value); n < 1 || n > 128 || !utf8.ValidString(f.value) {
			return machine.Refuse(machine.CodeMalformed, "give it 1 to 128 characters", "the exchange's %s is empty, too long or not Unicode", f.name)
		}
	}
	if x.Requester == x.Responder {
		return machine.Refuse(machine.CodeMalformed, "name two participants", "requester and responder are the same participant")
	}
	if x.Reveal != Overlap && x.Reveal != Count {
		return machine.Refuse(machine.CodeMalformed, "use overlap or count", "an exchange cannot reveal %q", x.Reveal)
	}
	return nil
}

// context is C, which binds every blob and every point to this exchange.
func (x Exchange) context() [sha256.Size]byte {
	return canon.Hash(canon.MustMarshal([]string{"coalition-psi-v1", x.Coalition, x.Match, x.Requester, x.Responder, x.Reveal}))
}
