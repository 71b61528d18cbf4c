package node

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/registry"
)

func TestWhatIsClassifiedLeavesTheNodeForThoseWhoAreClearedOnly(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t)}
	y.start()
	for _, name := range []string{"ada", "ben", "cyd"} {
		y.Register(name)
		y.Do("op", "registry.grant", registry.Grant{Principal: name, Pattern: "ops", Authority: registry.NewDecimal("1"), Trust: registry.NewDecimal("1")})
	}
	y.Do("op", "acp.configure", object{"clearances": []object{{"principal": "ben", "level": 1}}})
	id := y.Do("ada", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": object{"plan": "hush"}, "quorum": 2, "classification": 1}).ActionID
	y.Do("ben", "acp.respond", object{"proposal_id": id, "response_type": "challenge", "confidence": 1, "reason": "hush"})
	last := y.Do("ada", "acp.submit", object{"type": "observation", "domain": "ops", "payload": object{}}).ActionID

	for name, cleared := range map[string]bool{"ada": true, "ben": true, "cyd": false} {
		c, withheld := y.As(y.Who(name)), 0
		var told strings.Builder
		for rec, err := range c.Events(y.Ctx, 0, false) {
			y.Must(err)
			told.Write(canon.MustMarshal(rec))
			if rec.Type == api.Withheld && len(rec.Leaf) == 64 {
				withheld++
			}
			if rec.Type == api.Withheld || rec.Subject == id {
				proven, err := c.Prove(y.Ctx, api.Wanted{Leaf: &rec.Index})
				y.Must(err)
				if got := strings.Contains(string(canon.MustMarshal(proven)), id); got != cleared {
					t.Errorf("%s is shown the text of a proof: %v", name, got)
				}
			}
			if rec.Subject == last {
				break
			}
		}
		if got := strings.Contains(told.String(), "hush"); got != cleared || withheld != map[bool]int{false: 2}[cleared] {
			t.Errorf("%s hears of it: %v, with %d events withheld", name, got, withheld)
		}
		view, err := client.Query(y.Ctx, c, acp.QueryGet, acp.GetParams{ProposalID: id})
		y.Must(err)
		if got := strings.Contains(string(canon.MustMarshal(view)), "hush"); got != cleared {
			t.Errorf("%s reads it: %v", name, got)
		}
		asks, _, err := c.Inbox(y.Ctx, 0, "")
		y.Must(err)
		if len(asks) != 0 {
			t.Errorf("%s is asked %+v", name, asks)
		}
	}
}
