package views

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// wantNotSigning checks which members say that voter 0 does not sign, and that all say that the others do.
func (c *cluster) wantNotSigning(saidBy string) {
	c.t.Helper()
	got := ""
	for i, p := range c.members {
		if !p.Signing(0) {
			got += fmt.Sprint(i)
		}
		for voter := 1; voter < c.voters.N(); voter++ {
			if !p.Signing(voter) {
				c.t.Errorf("member %d says that voter %d does not sign", i, voter)
			}
		}
	}
	if got != saidBy {
		c.t.Errorf("members %q say that voter 0 does not sign, want %q", got, saidBy)
	}
}

func (c *cluster) writeSeveral() {
	for range 3 {
		c.write("entry")
		c.run(time.Second)
	}
}

func TestEveryMemberSeesThatARestoredVoterDoesNotSign(t *testing.T) {
	c := newCluster(t, 4)
	old := c.members[0].epoch.Journal
	c.writeSeveral()
	c.members[0].epoch.Journal, c.members[0].final = old, nil
	c.restart(0)
	c.run(3 * time.Second)
	c.wantNotSigning("01234")
}

func TestVotersSeeThatAVoterWithholdsItsStatementsUntilItSignsAgain(t *testing.T) {
	c := newCluster(t, 4)
	c.drops = func(from, _ int, m Message) bool { return from == 0 && m.Attest != nil }
	c.writeSeveral()
	c.wantNotSigning("") // it may only lag
	c.run(signingGrace)
	c.wantNotSigning("123")
	c.drops = nil
	c.wantProgress()
	c.wantNotSigning("")
}

// loseStatements has voter 2 miss what voter 0 signs for several checkpoints.
func (c *cluster) loseStatements() {
	c.drops = func(from, to int, m Message) bool { return from == 0 && to == 2 && m.Attest != nil }
	c.writeSeveral()
	c.run(signingGrace)
	c.wantNotSigning("2")
	c.drops = nil
}

func TestAVoterWhoseStatementsWereLostSignsAgainInAnIdleCluster(t *testing.T) {
	c := newCluster(t, 4)
	c.loseStatements()
	c.run(time.Second)
	c.wantNotSigning("")
}

func TestAVoterRepeatsALostStatementFromItsJournalAfterARestart(t *testing.T) {
	c := newCluster(t, 4)
	c.loseStatements()
	c.restart(0)
	c.run(time.Second)
	c.wantNotSigning("")
}

func TestAnIdleClusterRepeatsALostStatementOnlyUntilItHasArrived(t *testing.T) {
	c := newCluster(t, 4)
	c.loseStatements()
	var sent []string
	c.drops = func(from, to int, m Message) bool {
		if m.Attest != nil {
			sent = append(sent, fmt.Sprintf("%d to %d", from, to))
		}
		return false
	}
	c.run(time.Minute)
	if !slices.Equal(sent, []string{"0 to 2"}) {
		t.Errorf("the voters have sent statements from %q", sent)
	}
}

func TestAVoterThatSkipsAViewRepeatsNoStatementOfTheViewBefore(t *testing.T) {
	c := newCluster(t, 4)
	c.loseStatements()
	c.drops = func(from, _ int, m Message) bool { return from == 0 && m.Attest != nil && !m.Attest.Ask }
	c.members[0].signer.Promise(2)
	for _, p := range c.members[1:4] {
		p.signer.Promise(1)
	}
	c.run(time.Second)
	c.drops = nil
	c.run(time.Second)
	if p := c.members[2]; p.final.View.Generation != 1 || p.Signing(0) {
		t.Errorf("voter 2 has a checkpoint of %s, and says that voter 0 signs: %v", p.final.View, p.Signing(0))
	}
}

func TestANodeThatSignsNothingIsIdleAfterOneAnswer(t *testing.T) {
	c := newCluster(t, 4)
	c.writeSeveral()
	c.members[2].down, c.members[3].down = true, true
	c.members[0].epoch.Journal.Muted = true
	for _, i := range []int{0, 4} { // a muted voter and the observer
		c.restart(i)
		c.run(3 * time.Second)
		if !c.members[i].Idle() {
			t.Errorf("member %d is not idle", i)
		}
	}
}

func TestAVoterSignsAlthoughMostAnswersToItsFirstQuestionWereLost(t *testing.T) {
	for name, begin := range map[string]func(*cluster){
		"after a restart": func(c *cluster) { c.restart(0) },
		"after a reset": func(c *cluster) {
			for _, p := range c.members[:4] {
				p.signer.Promise(1)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 4)
			c.writeSeveral()
			c.drops = func(from, to int, m Message) bool { return to == 0 && from >= 2 && m.Attest != nil && m.Attest.Told }
			begin(c)
			c.run(time.Second)
			c.drops = nil
			c.run(time.Second)
			c.writeSeveral()
			c.run(time.Minute)
			c.wantNotSigning("")
			if p := c.members[0]; p.epoch.Journal.Seen.Head != p.log.head() {
				t.Errorf("voter 0 has signed %v, and its log ends at %v", p.epoch.Journal.Seen.Head, p.log.head())
			}
		})
	}
}

func TestVotersSeeThatAVoterSendsNoStatuses(t *testing.T) {
	c := newCluster(t, 4)
	c.drops = func(from, _ int, _ Message) bool { return from == 0 }
	c.run(signingGrace + time.Second)
	c.wantNotSigning("123")
}

func TestNeitherIdlenessNorARestartLooksLikeNotSigning(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 4 {
		c.members[i].down = true
		c.writeSeveral()
		c.members[i].log = c.members[4].log
		c.restart(i)
		c.run(2 * signingGrace)
		c.wantNotSigning("")
	}
}
