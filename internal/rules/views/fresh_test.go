package views

import (
	"errors"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
)

// rerun restarts a member with the number of a run.
func (p *member) rerun(number uint64) {
	p.Machine, p.fresh = New(Config{Log: p, Resend: 2, Question: number}), nil
	p.epoch.Attested = p.final
	p.Enter(p.epoch)
}

// tellAnswer gives member 0 the answers of some voters to a question.
func (c *cluster) tellAnswer(question uint64, voters ...int) {
	p := c.members[0]
	for _, i := range voters {
		answer := Message{Attest: &attest.Message{View: p.View(), Told: true, Question: question}}
		if err := p.Step(c.name(i), answer); err != nil {
			c.t.Fatal(err)
		}
	}
	c.settle()
}

func cutOffFirst(from, to int, _ Message) bool { return from == 0 || to == 0 }

func TestAnAnswerToAnotherRunAnswersNothing(t *testing.T) {
	for name, runs := range map[string][2]uint64{
		"a lower run follows":  {1 << 50, 1 << 40},
		"a higher run follows": {1 << 40, 1 << 50},
		"the last run follows": {1 << 40, math.MaxUint64},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 4)
			p := c.members[0]
			p.rerun(runs[0])
			old := p.Inquire()
			p.rerun(runs[1])
			c.run(time.Second)

			c.drops = cutOffFirst
			c.tellAnswer(old, 1, 2, 3)
			question := p.Inquire()
			if c.tellAnswer(old, 1, 2, 3); len(p.fresh) > 0 {
				t.Fatalf("answers to question %d have settled %+v", old, p.fresh)
			}
			c.drops = nil
			if c.run(time.Second); len(p.fresh) != 1 || p.fresh[0].Question != question {
				t.Errorf("question %d has the answers %+v", question, p.fresh)
			}
		})
	}
}

func TestAVoterCannotAnswerAheadOrForOthers(t *testing.T) {
	c := newCluster(t, 4)
	p := c.members[0]
	c.drops = cutOffFirst
	first := p.Inquire()
	c.tellAnswer(first+1, 1, 2)
	second := p.Inquire()
	for _, question := range []uint64{first, second, second, math.MaxUint64} {
		c.tellAnswer(question, 1)
	}
	if len(p.fresh) > 0 {
		t.Fatalf("one other voter has settled %+v", p.fresh)
	}
	if c.tellAnswer(first, 2); len(p.fresh) != 1 || p.fresh[0].Question != first {
		t.Errorf("got %+v, want only question %d to be settled", p.fresh, first)
	}
}

// Voter 3 is Byzantine, and voter 1 has answered before it left the view.
func TestAVoterThatKnowsOfALaterViewAnswersNoRead(t *testing.T) {
	c := newCluster(t, 4)
	signer, observer := c.members[0], c.members[4]
	isFinal := func(s attest.Signed) bool { return s.Kind == attest.Final }
	c.drops = func(from, to int, m Message) bool {
		return to == 1 || to == 4 || to == 0 && m.Attest != nil && slices.ContainsFunc(m.Attest.Statements, isFinal)
	}
	c.write("attested", 0, 2, 3)
	c.run(time.Second)
	attested := c.members[2].final
	if attested.Head != signer.log.head() || signer.final.Head == attested.Head {
		t.Fatal("voter 0 must have signed the entry without holding its checkpoint")
	}

	question := observer.Inquire()
	later := attest.Message{View: attest.View{Epoch: attested.View.Epoch, Generation: 1}}
	for voter := 1; voter < 4; voter++ {
		seen := attest.Statement{View: later.View, Kind: attest.Seen, Head: attested.Head}
		later.Statements = append(later.Statements, c.voters.SignWith(seen, voter, c.members[voter].epoch.Sign).Signed())
	}
	empty := Message{Attest: &attest.Message{View: attested.View, Told: true, Question: question}}
	err := errors.Join(observer.Step(c.name(1), empty), observer.Step(c.name(3), empty),
		signer.Step(c.name(3), Message{Attest: &later}))
	if err != nil {
		t.Fatal(err)
	}
	c.drops = func(from, to int, _ Message) bool { return min(from, to) != 0 || max(from, to) != 4 }
	if c.run(time.Second); len(observer.fresh) > 0 && observer.fresh[0].Size < attested.Head.Size {
		t.Errorf("the read waits for %d leaves, although %d were attested before", observer.fresh[0].Size, attested.Head.Size)
	}
}
