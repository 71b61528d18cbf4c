package views

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
)

func TestOnlyStatementsThatACertificateCoversGoUnverified(t *testing.T) {
	c := newCluster(t, 4)
	c.wantProgress()
	p := c.members[0]
	earlier := p.final.Statement
	c.wantProgress()
	forged := func(voter int, statements ...attest.Statement) error {
		m := &attest.Message{View: statements[0].View}
		for _, s := range statements {
			m.Statements = append(m.Statements, attest.Signed{Statement: s, Voter: voter})
		}
		return p.Step(c.name(3), Message{Attest: m})
	}
	complete := p.final.Statement
	later, forked, otherView, dump := complete, earlier, complete, complete
	later.Head.Size++
	forked.Head.Root[0]++
	otherView.View.Generation++
	dump.Kind = attest.Dump
	p.peers[2].held = [2]*attest.Signed{}
	if err := forged(2, complete, earlier); err != nil || p.peers[2].held != [2]*attest.Signed{} {
		t.Errorf("covered statements of another voter: %v, and %v are held", err, p.peers[2].held)
	}
	for name, err := range map[string]error{
		"of a later head":       forged(3, complete, later),
		"of another log":        forged(3, forked),
		"of another view":       forged(3, otherView),
		"of a snapshot":         forged(3, dump),
		"of the receiver's key": forged(0, complete),
	} {
		if err == nil {
			t.Errorf("a statement %s is not verified", name)
		}
	}
	if p.diverged++; forged(3, complete) == nil {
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
