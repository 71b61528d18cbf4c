package toolcmd

import (
	"cmp"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/gate/policy"
)

func TestAStartingPolicyLetsOnlyPlainlyNamedReadOnlyToolsPass(t *testing.T) {
	t.Parallel()
	reads := &mcp.ToolAnnotations{ReadOnlyHint: true}
	tools := []*mcp.Tool{{Name: "null", Annotations: reads}, {Name: "*", Annotations: reads}, {Name: "a\n    then: allow", Annotations: reads},
		{Name: "twice"}, {Name: "twice", Annotations: reads}, {Name: "write", Annotations: &mcp.ToolAnnotations{}}}
	for _, l := range []toolList{{tools: tools}, {tools: tools[:1]}, {tools: tools[1:]}} {
		p, err := policy.Parse([]byte(starterPolicy(label("A/B \u202e1"), "acp: {domain: tools.a, human: true}", l)))
		if err == nil {
			err = cmp.Or(p.Check(l.policyTools()), p.Check(nil)) // another client may be offered fewer
		}
		if err != nil || p.Server != "a-b-1" || !p.Takeover {
			t.Fatalf("%+v, %v", p, err)
		}
		for _, g := range l.gated(p) {
			if (g.Then == "allow") != (g.Tool == "null") || g.Then == "deny" {
				t.Errorf("%+v", g)
			}
		}
	}
}
