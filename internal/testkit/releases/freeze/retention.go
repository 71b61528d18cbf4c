package main

import (
	"fmt"
	"os"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// The subjects of the erasures.
const (
	erasedPrincipal = "pat"
	erasedRound     = "ada/salary"
)

// makeArchived runs one node that archives ended decisions of four protocols, erases a
// name and an archived round, and is backed up. Its events are recorded before all that.
func (c *cluster) makeArchived() {
	c.found()
	c.register()
	c.playEarlyRounds()
	c.playAgora()
	c.playACP()
	c.playBounce()
	c.recordEvents()
	c.exportRounds()

	// Commands send the texts, so that the record's actions do not hold them.
	const name, action = "Patricia Quillfeather", "raise the salary of the night shift"
	c.record.Erased = []string{name, action}
	c.cli("agent", "new", erasedPrincipal)
	c.cli("agent", "register", erasedPrincipal, "--kind", "human", "--name", name, "--as", "operator")
	c.cli("agora", "propose", "--id", "salary", "--action", fmt.Sprintf(`{"do":%q}`, action),
		"--voters", erasedPrincipal, "--quorum", "1", "--auto", "--as", "ada")
	c.cli("agora", "vote", erasedRound, "yes", "--as", erasedPrincipal)

	c.cli("retention", "set", "1s", "--as", "operator")
	c.awaitRetention(fmt.Sprint(len(c.record.Finished)+1), "decisions")
	c.cli("retention", "set", "90d", "--as", "operator")
	c.cli("retention", "erase", "principal", erasedPrincipal, "--as", "operator")
	c.cli("retention", "erase", "agora", erasedRound, "--as", "operator")
	for i := range c.record.Erased {
		c.awaitRetention("true", "erasures", i, "complete")
	}
	c.Await(func() error {
		if left, _ := os.ReadDir(c.path(c.nodes[0].Data(), "archive", "unproven")); len(left) > 0 { // it may not exist
			return fmt.Errorf("the archive files %v have no proof", left)
		}
		return nil
	})

	c.recordQueries()
	c.writeBackup()
	c.stop()
	c.writeRecord()
}

// awaitRetention waits until a field of retention.status has a value.
func (c *cluster) awaitRetention(want string, path ...any) {
	c.Await(func() error {
		if status := c.Read("operator", "retention.status", object{}); session.Field(status, path...) != want {
			return fmt.Errorf("retention.status is %s, want %v = %s", status, path, want)
		}
		return nil
	})
}
