package views

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
)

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

func TestCoveredStatementsCountInAMessageThatRevealsAFork(t *testing.T) {
	c := newCluster(t, 4)
	c.drops = func(from, _ int, _ Message) bool { return from == 3 }
	c.write("entry")
	c.run(time.Second)
	p, liar := c.members[0], c.members[3].epoch
	here, off := p.final.Statement, p.final.Statement
	off.Head.Root[0]++
	both := &attest.Message{View: here.View}
	for _, s := range []attest.Statement{here, off} {
		both.Statements = append(both.Statements, liar.Voters.SignWith(s, 3, liar.Sign).Signed())
	}
	if err := p.Step(c.name(1), Message{Attest: both}); err != nil || len(p.Ready().Guilt) != 1 {
		t.Errorf("the voter that signed both logs is not convicted: %v", err)
	}
}
