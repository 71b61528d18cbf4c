//go:build e2e

package rolling_test

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestEachBuildJoinsFromASnapshotOfTheOther(t *testing.T) {
	testmode.LongOnly(t)
	c := found(runContext(t), t, buildRelease(t), buildCurrent(t))
	c.Do(operator, "membership.retain", object{"after_ms": 1000})
	c.dropFirstEntries()
	c.wantSnapshot(c.joinObserver(c.current))

	for _, p := range c.nodes[:voters] {
		c.stop(p, syscall.SIGTERM)
		c.start(p, c.current)
	}
	c.dropFirstEntries()
	c.wantSnapshot(c.joinObserver(c.current))
	c.joinObserver(c.old)
}

// dropFirstEntries has three more segments archived in turn, so that the nodes delete the entries of the first.
func (c *cluster) dropFirstEntries() {
	segments := func() uint64 {
		s, err := client.Query(c.Ctx, c.clientAt(c.URLs[:voters], operator), retention.QueryStatus, retention.StatusParams{})
		c.must(err)
		return s.Segments
	}
	for range 3 {
		before := segments()
		c.Do("eve", "acp.submit", object{"type": "observation", "domain": "ops.load", "payload": object{"after": fmt.Sprint(before)}})
		c.Await(func() error {
			if segments() == before {
				return errors.New("nothing more is archived")
			}
			return nil
		})
	}
}

// joinObserver adds an observer, and waits until it has the voters' log.
func (c *cluster) joinObserver(b build) *process {
	p := c.addNodeOf(b, "join", c.cli(b, "invite", "--role", "observer", "--operator", operator, "--as", operator))
	c.agree()
	return p
}

func (c *cluster) wantSnapshot(p *process) {
	if !strings.Contains(p.Logged(), "size_signed=true") {
		c.t.Fatalf("%s has not installed a snapshot with a signed size", p)
	}
}
