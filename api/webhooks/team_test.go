package webhooks

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

// teamLeaf answers every query about the decision with view. The principals guest and zed have another operator.
func teamLeaf(view string, readers []string) Leaf {
	return Leaf{
		MayRead: func(who string) (bool, error) { return slices.Contains(readers, who), nil },
		Query: func(_, query string, params []byte) ([]byte, error) {
			if query != string(registry.QueryGet) {
				return canon.Canonicalize([]byte(view))
			}
			p := machine.Principal{Operator: "ops"}
			err := json.Unmarshal(params, &p)
			if p.ID == "guest" || p.ID == "zed" {
				p.Operator = "others"
			} else if p.ID == "bot" {
				p.Owner = "lee"
			}
			return canon.MustMarshal(p), err
		},
	}
}

func TestWhatATeamsChannelIsTold(t *testing.T) {
	const (
		call = `{"type":"tool_call","id":"01ARZ3NDEKTSV4RRFFQ69G5FAV","server":"coding-agents","tool":"shell",
			"arguments":{"agent":"codex","command":"git push","change":{"pushes":[{"remote":"upstream","url":"u","updates":[
			{"ref":"refs/heads/main","old":"1","new":"2","forced":true,"more_commits":2}]}]}}}`
		from   = "|from: bot, the agent of lee"
		change = "|change: may drop commits and force-pushes 2 commits to main at upstream|command: git push"
		all    = from + "|project: shop" + change
		waits  = "A request needs approval|asked: "
	)
	round := func(by, voters, need string) string {
		return `{"proposerId":"` + by + `","held":{"agent":"codex","project":"shop"},"panel":{"restricted":true,"groups":[{"need":` +
			need + `}]},"proposal":{"approvals":1,"voters":[` + voters + `],"action":` + call + `}}`
	}
	proposal := func(fields string) string { return `{"author":"bot","quorum":1,"payload":` + call + `,` + fields + `}` }
	vetoed := func(by string) string {
		return `{"resolution":{"outcome":"vetoed"},"dissent":[{"agentId":"` + by + `","kind":"veto"}]}`
	}
	push, escalated := round("bot", `"ada"`, "1"), `{"outcome":"escalated"}`
	for name, c := range map[string]struct{ view, event, data, readers, want string }{
		"a colleague":          {view: push, want: waits + "ada" + all},
		"only the owner":       {view: round("bot", `"lee"`, "1")},
		"the owner is enough":  {view: round("bot", `"ada","lee"`, "1")},
		"two are needed":       {view: round("bot", `"ada","lee"`, "2"), want: waits + "ada, lee" + all},
		"the lead has no seat": {view: push, readers: "ops", want: waits + "ada" + all},

		"another operator's call":   {view: round("guest", `"ada"`, "1"), want: waits + "ada|from: guest|(classified)"},
		"one that asks others":      {view: round("guest", `"zed"`, "1")},
		"one closed to the lead":    {view: round("guest", `"ada"`, "1"), readers: "ops"},
		"a vote closed to the lead": {view: `{"proposerId":"bot","proposal":{"action":{}}}`, readers: "ops"},

		"rejected":  {view: push, event: "agora.resolved", data: vetoed("ada"), want: "A request was rejected|answered by: ada" + all},
		"withdrawn": {view: push, event: "agora.resolved", data: vetoed("bot"), want: "A request was withdrawn" + all},
		"expired": {
			view: push, event: "agora.resolved", data: `{"resolution":{"outcome":"timed-out"}}`, want: "A request has expired" + all,
		},
		"an approval withdrawn": {
			view: push, event: retracted, data: `{"by":"ada","ended":true}`, want: "An approval was withdrawn|by: ada" + all,
		},
		"a spare yes withdrawn": {view: push, event: retracted, data: `{"by":"ada"}`},
		"as a server asks for it": {
			view: strings.Replace(push, call, `{"repository":"host/bill.git","updates":[{"ref":"main","old":"1","new":"2"}]}`, 1),
			want: waits + "ada" + from + "|project: bill|change: pushes to main",
		},
		"escalated to the owner": {view: proposal(`"waits_for":["lee"]`), event: "acp.decided", data: escalated},
		"classified": {
			view: proposal(`"waits_for":["ada"],"classification":1`), event: "acp.decided", data: escalated,
			want: waits + "ada" + from + "|(classified)",
		},
		"resolved": {
			view: proposal(`"members_only":true`), event: "acp.decided", data: `{"outcome":"rejected","actor":"ada"}`,
			want: "A request was rejected|answered by: ada" + from + change,
		},
		"reviewed": {
			view: `{"round":{"opener":"bot","reviewers":["ada"],"task":` + call + `}}`, event: "deliberatic.escalated",
			want: waits + "ada" + from + change,
		},
	} {
		l := teamLeaf(c.view, strings.Fields(cmp.Or(c.readers, "kim ops")))
		l.Type, l.Data = cmp.Or(c.event, "agora.proposed"), json.RawMessage(c.data)
		n, err := channel{webhook.Webhook{Owner: "kim", Operator: "ops", Team: webhook.Commands}, l}.notice()
		if got := strings.Join(append([]string{n.headline}, n.details...), "|"); got != c.want || err != nil {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, c.want)
		}
	}
}
