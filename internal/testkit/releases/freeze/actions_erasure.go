package main

import (
	"fmt"
	"os"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// recordErasure has one node erase a name and a round. It archives nothing, because that
// would delete the entries.
//
// A node that purges an erasure deletes its earlier entries. It deletes old snapshots first
// and tries again if that fails, so a directory among them delays the purge until the
// entries are read.
func (c *cluster) recordErasure() recorded {
	c.found()
	c.register()
	c.cli("agent", "new", erasedPrincipal)
	c.cli("agent", "register", erasedPrincipal, "--kind", "human", "--name", "Patricia Quillfeather", "--as", "operator")
	round := c.propose("ada", object{"voters": []string{erasedPrincipal}, "quorum": object{"type": "count", "value": 1}})
	c.vote(round, erasedPrincipal, "yes", "it is overdue")
	c.evaluate(round)

	p := c.nodes[0]
	obstacle := c.path(p.Data(), "dumps", "obstacle")
	mkdir(obstacle, "content")
	c.Do("operator", "membership.retain", object{"after_ms": 90 * 24 * 3600 * 1000})
	c.Do("operator", "membership.erase", object{"kind": "principal", "id": erasedPrincipal})
	c.Do("operator", "membership.erase", object{"kind": "agora", "id": round})
	c.Do("operator", "membership.erase_left_behind", object{"kind": "agora", "id": "ada/before-the-restore"})
	const last = 2 // the index of that erasure
	c.Await(func() error {
		status := c.Read("operator", "retention.status", object{})
		if session.Field(status, "erasures", last, "seq") == "" {
			return fmt.Errorf("the erasure has not left the state: %s", status)
		}
		return nil
	})
	before := c.finish()

	check(os.RemoveAll(obstacle))
	c.start(p)
	c.agree(p)
	c.awaitRetention("true", "erasures", last, "complete")
	return c.finish(before.entries...)
}
