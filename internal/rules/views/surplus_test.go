package views

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
)

func TestOnlyAVotersOwnStatementForACompleteCertificateGoesUnverified(t *testing.T) {
	c := newCluster(t, 4)
	c.wantProgress()
	p := c.members[0]
	forged := func(from, voter int, s attest.Statement) error {
		return p.Step(c.name(from), Message{Attest: &attest.Message{View: s.View, Statements: []attest.Signed{{Statement: s, Voter: voter}}}})
	}
	complete, other := p.final.Statement, p.final.Statement
	other.Head.Size++
	if err := forged(3, 3, complete); err != nil {
		t.Errorf("its own: %v", err)
	}
	if forged(3, 2, complete) == nil || forged(3, 3, other) == nil {
		t.Error("a forged statement of another voter, or about another head, is taken")
	}
	if p.diverged++; forged(3, 3, complete) == nil {
		t.Error("a forged statement is taken after a fork")
	}
}

func TestStatementsThatAlwaysCameLastStillRevealARestoredJournal(t *testing.T) {
	c := newCluster(t, 4)
	c.wantProgress()
	slow := c.members[3]
	old := slow.epoch.Journal
	var late []func()
	c.drops = func(from, to int, m Message) bool {
		if from == 3 && m.Attest != nil {
			late = append(late, func() { _ = c.members[to].Step(c.name(from), m) })
		}
		return from == 3
	}
	c.write("entry")
	c.settle()
	for _, deliver := range late {
		deliver()
	}
	c.drops, slow.epoch.Journal = nil, old
	slow.log, slow.final = slow.log[:len(slow.log)-1], nil
	c.restart(3)
	c.run(time.Second)
	if !slow.epoch.Journal.Muted {
		t.Error("the key goes on signing")
	}
}

func TestAHurryNamesNoView(t *testing.T) {
	text := Message{Hurry: true}.Encode()
	if m, err := Decode(text); err != nil || m != (Message{Hurry: true}) {
		t.Errorf("%+v, %v", m, err)
	}
	text[len(text)-1] = 1
	if _, err := Decode(text); err == nil {
		t.Error("one with an epoch is read")
	}
}
