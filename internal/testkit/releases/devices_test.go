package releases_test

import (
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// useDevices has kim vote with the stored browser, and with one that the unused link signs in.
func (c *cluster) useDevices() {
	c.Enrol("kim-link", "kim-phone")
	for _, device := range []string{"kim-browser", "kim-phone"} {
		proposed := c.Do("ada", "agora.propose", object{
			"action": object{"from": device}, "voters": []string{"kim"}, "quorum": object{"type": "count", "value": 1}, "autoEvaluate": true,
		})
		round := session.Field(proposed.Result, "roundId")
		c.vote(round, "yes", device)
		c.awaitTally(round, "approved", 1, 0)
	}
}
