//go:build e2e

package parties

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// additions are the fields that the latest version adds or shifts.
var additions = append([]string{"fsm_version", "approvers", "opening"}, positions...)

// upgrade switches to the latest version, as the operators' approvals would.
func (c *cluster) upgrade() { c.tx["mmembership\x00fsm_version"] = fmt.Append(nil, fsm.Version) }

// prepare registers the honest principals, and gives ACP the settings of the first operator.
func (c *cluster) prepare(operators []string) {
	c.hireEverybody("acme", operators[len(operators)-1])
	c.do("acme", "acp.configure", object{
		"clearances":  []object{{"kind": "agent", "level": 1}},
		"responsible": []object{{"name": "duty", "domain": "tools.*", "humans": []string{"ada", "cyd"}}},
	})
}

func TestScriptsWithoutOutsidersKeepTheirResults(t *testing.T) {
	open := []shape{vote("", false), vote("", true), vote(shared, false), vote(shared, true), proposal(shared, 0), debate(""), debate(shared), refinement}
	for name, c := range map[string]struct {
		operators []string
		shapes    []shape
	}{
		"one operator":    {[]string{"acme"}, append([]shape{proposal(shared, 1), standing}, open...)},
		"a shared domain": {[]string{"acme", "bolt", "core", "zed"}, open},
	} {
		t.Run(name, func(t *testing.T) {
			testmode.Cases(t, 60)
			old := found(t, feature.Authority-1, c.operators)
			fresh := old.copyFor(t)
			old.prepare(c.operators)
			upgraded := old.copyFor(t)
			upgraded.upgrade()
			fresh.upgrade()
			fresh.prepare(c.operators)
			rapid.Check(t, func(t *rapid.T) {
				h := drawHistory(t, c.shapes)
				before := h.play(old.copyFor(t), additions, func(int) {})
				for _, latest := range []*cluster{upgraded, fresh} {
					if diff := difference(before, h.play(latest.copyFor(t), additions, func(int) {})); diff != "" {
						t.Fatalf("the latest version has changed %s", diff)
					}
				}
			})
		})
	}
}
