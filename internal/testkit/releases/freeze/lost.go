package main

// These clusters have lost their quorum. The directories of the lost voters stay in their archives.

import (
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// makeRecovered loses two of four voters, and continues with the founders. It has decisions from before and after
// the recovery, which voids a request of ada's.
func (c *cluster) makeRecovered() {
	c.foundWithTwoOperators()
	c.register()
	c.grow(4)
	c.playEarlyRounds()
	c.playAgora()
	c.request("ada", "voided", object{"voters": []string{"ben"}})
	c.lose(2)
	c.recoverFounders()

	c.awaitRequest("ada", "voided", "unknown")
	c.playRounds()
	c.playACP()
	c.playBounce()
	c.recordEvents()
	c.exportRounds()
	c.writeProofs()
	c.recordQueries()
	c.writeBackup()
	c.stop()
	c.writeRaftLog()
	c.writeRecord()
}

// lose kills the last n nodes.
func (c *cluster) lose(n int) {
	c.agree(c.nodes...)
	lost := c.nodes[len(c.nodes)-n:]
	kill(lost...)
	for _, p := range lost {
		c.record.Lost = append(c.record.Lost, p.record)
	}
	c.nodes = c.nodes[:len(c.nodes)-n]
}

// recoverFounders continues the cluster with its first two voters.
func (c *cluster) recoverFounders() {
	c.nodes = c.nodes[:2]
	var reports []string
	for _, p := range c.nodes {
		report := p.Home + ".report"
		c.Await(func() error { // a node refuses until it has noticed the loss
			out, err := c.command("recover", "close", report, "--config", p.Config()).CombinedOutput()
			if err != nil {
				return fmt.Errorf("closing %s: %w: %s", p.Home, err, out)
			}
			return nil
		})
		reports = append(reports, report)
	}
	survivors := c.nodes[1].URL // cli adds the first node
	c.cli("recover", "make", reports[0], reports[1], "--as", "operator", "--node", survivors)
	c.cli("recover", "sign", "recovery.json", "--as", "second")
	c.record.Recovery = c.field([]any{"recovery"}, "recover", "apply", "recovery.json", "--as", "operator", "--node", survivors)
	c.agree(c.nodes...)
}

// makeUnsigned loses two of five voters, and removes the last without signatures. The three others then order
// further decisions, until they are killed under load.
func (c *cluster) makeUnsigned() {
	c.found()
	c.register()
	c.playEarlyRounds()
	c.playAgora()
	c.grow(5)
	c.lose(2)
	c.Ordered = true
	c.Reconnect()
	c.cli("remove", c.record.Lost[1].ID, "--unsigned", "--as", "operator")
	c.silentVoters = 1
	for _, p := range c.nodes {
		c.Await(func() error {
			var status session.Object
			if err := p.Call(c.Ctx, "node.status", &status); err != nil {
				return err
			}
			if problems := fmt.Sprint(status["problems"]); !strings.Contains(problems, "continues without signatures") {
				return fmt.Errorf("%s has the problems %s", p.Home, problems)
			}
			return nil
		})
	}

	c.playACP()
	c.playBounce()
	c.record.Finished["deliberatic/unsigned"] = decideFast(c.OpenRound("Where does the index go?", fast))
	c.record.Open["deliberatic/collecting"] = c.OpenRound("Where does the cache go?", fast).ID
	c.recordEvents()
	c.recordQueries()
	c.killUnderLoad()
	c.writeRaftLog()
	c.writeRecord()
}
