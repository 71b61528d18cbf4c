package views

import "github.com/deliberd/deliberd/attest"

// MaxWaiting is how many signatures and messages of one peer wait at most: verifying
// them takes some 50 ms, and the messages of other peers wait for that.
const MaxWaiting = attest.MaxStatements + 256

// Letter is a message and its authenticated sender.
type Letter struct {
	From string
	Message
}

// Inbox holds messages for a [Machine], a bounded amount for each peer. The zero value
// is empty. It is not safe for concurrent use.
type Inbox struct {
	letters []Letter
	weight  map[string]int
}

// Weight is how many signatures a message can have verified, plus one.
func (l Letter) Weight() int {
	weight := 1
	switch {
	case l.Attest != nil:
		weight += len(l.Attest.Statements)
	case l.Start != nil:
		weight += 2 * len(l.Start.Reports)
	case l.Report != nil && l.Report.Certificate != nil:
		weight += len(l.Report.Certificate.Votes)
	}
	return weight
}

// Add reports false if the peer has too much waiting.
func (in *Inbox) Add(l Letter) bool {
	weight := l.Weight()
	if in.weight[l.From]+weight > MaxWaiting {
		return false
	}
	if in.weight == nil {
		in.weight = map[string]int{}
	}
	in.weight[l.From] += weight
	in.letters = append(in.letters, l)
	return true
}

// Take empties the inbox. Of a peer's questions about one view only the last remains,
// with the highest number, so that it gets one answer however often it asks.
func (in *Inbox) Take() []Letter {
	letters := in.letters
	in.letters = nil
	clear(in.weight)
	last := map[string]*attest.Message{}
	for _, l := range letters {
		if l.Attest == nil || !l.Attest.Ask || l.Attest.Told {
			continue
		}
		if before := last[l.From]; before != nil && before.View == l.Attest.View {
			before.Ask, l.Attest.Question = false, max(l.Attest.Question, before.Question)
		}
		last[l.From] = l.Attest
	}
	return letters
}
