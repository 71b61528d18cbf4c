package toolcmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

// toolList is what a server says about itself.
type toolList struct {
	name  string
	tools []*mcp.Tool
}

// listTools starts the server and reads all pages of its tools. With a policy, it also checks that.
func (a *app) listTools(ctx context.Context, o GateOptions, p *policy.Policy) (l toolList, err error) {
	o.dryRun, o.audit, o.parsed = true, os.DevNull, cmp.Or(p, &policy.Policy{Otherwise: policy.Deny})
	err = a.throughGate(ctx, &o, func(s *mcp.ClientSession) error {
		if info := s.InitializeResult().ServerInfo; info != nil {
			l.name = info.Name
		}
		ctx, cancel := context.WithTimeout(ctx, a.Timeout)
		defer cancel()
		for tool, err := range s.Tools(ctx, nil) {
			if err != nil {
				return err
			}
			l.tools = append(l.tools, tool)
		}
		return nil
	})
	return l, err
}

var (
	notInLabel = lazyregexp.New(`[^a-z0-9_]+`)
	plainTool  = lazyregexp.New(`^[A-Za-z0-9_./:-]+$`)
)

// label makes a name fit for a file, an identity and a domain.
func label(name string) string {
	return strings.Trim(fmt.Sprintf("%.48s", notInLabel.ReplaceAllString(strings.ToLower(name), "-")), "-")
}

// readOnly lists the tools that may pass. A name with other characters could act as a pattern.
func (l toolList) readOnly() (names []string) {
	writes := map[string]bool{}
	for _, t := range l.tools {
		writes[t.Name] = writes[t.Name] || t.Annotations == nil || !t.Annotations.ReadOnlyHint || !plainTool.MatchString(t.Name)
	}
	for name, w := range writes {
		if !w {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// starterSecrets are the secrets of the starting policies.
const starterSecrets = `# Arguments with these names are recorded only as HMACs, and approvers do not see them.
# All other arguments stay in the audit log and, if the call waits, in the cluster.
secrets: ["*password*", "*passwd", "*passphrase", "*secret", "*secret_key", "*secret_value", "*secret_string",
  "*token", "*api_key", "*access_key", "*private_key", "*authorization", "*cookie", "*cookies", "*credential", "*credentials"]
`

// starterProtections are the starting policy's settings for secrets and paths.
const starterProtections = starterSecrets + `protect: [gate] # no argument may lead to the gate's keys, policy or audit log; you can add paths
roots: [] # the server gets none of the client's roots; if it needs some, list directories here
`

// starterPolicy lets the read-only tools pass, and has a person approve all others.
func starterPolicy(server, approval string, l toolList) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# The first rule that matches a call applies. After a change, run `deliberd gate check`\n# with the server's command after --, and restart the MCP client.\nserver: %q\ntimeout: 10m\ntakeover: true # a retry continues the decision of the earlier attempt\n%srules:\n", server, starterProtections)
	if names := l.readOnly(); len(names) > 0 {
		b.WriteString("  - name: read-only\n    read_only: true # only while the server marks the tool as read-only\n    optional: true # its tools may differ by client and by version\n    then: allow\n    tools:\n")
		for _, name := range names {
			fmt.Fprintf(&b, "      - %q\n", name)
		}
	}
	fmt.Fprintf(&b, "  - name: approval\n    optional: true\n    tools: [\"*\"]\n    %s\n", approval)
	return b.String() + "otherwise: deny\n"
}

// serverID tells servers apart by how they are reached, wherever that is typed.
func (o *GateOptions) serverID() string {
	words := []string{o.url}
	for _, word := range o.command {
		if path, err := filepath.Abs(word); err == nil && (word == "." || word == ".." || strings.ContainsAny(word, `/\`)) && cli.Exists(word) {
			word = path
		}
		words = append(words, word)
	}
	return fmt.Sprintf("%.4x", canon.Hash([]byte(strings.Join(words, "\x00"))))
}

// localPolicies lists the local node's policies, NAME.SERVERID.yaml, whose names match.
func (a *app) localPolicies(match func(name, serverID string) bool) (paths []string) {
	dir := filepath.Join(filepath.Dir(a.ConfigPath()), "policies")
	files, _ := os.ReadDir(dir) // there may be none yet
	for _, f := range files {
		if parts := strings.Split(f.Name(), "."); len(parts) == 3 && parts[2] == "yaml" && match(parts[0], parts[1]) {
			paths = append(paths, filepath.Join(dir, f.Name()))
		}
	}
	return paths
}

// localPolicy is the policy that gate init has written for this server, or "".
func (a *app) localPolicy(o *GateOptions) string {
	id := o.serverID()
	return cmp.Or(a.localPolicies(func(_, serverID string) bool { return serverID == id })...)
}

// placePolicy names a server and its new policy. Two servers never share a name, or a call
// to one could take over an approval for the other.
func (a *app) placePolicy(o *GateOptions, wanted string) (server, path string) {
	server = wanted
	for n := 2; len(a.localPolicies(func(name, _ string) bool { return name == server })) > 0; n++ {
		server = fmt.Sprint(wanted, "-", n)
	}
	return server, filepath.Join(filepath.Dir(a.ConfigPath()), "policies", server+"."+o.serverID()+".yaml")
}

// ensurePolicy writes a starting policy, unless there is one. It sets o.policy.
func (a *app) ensurePolicy(o *GateOptions, l toolList, name string, named bool) (written bool, err error) {
	server := cmp.Or(label(name), label(l.name), "tools")
	if a.keepsPolicies() && !named {
		if o.Policy = a.localPolicy(o); o.Policy == "" {
			server, o.Policy = a.placePolicy(o, server)
		}
	}
	return o.writePolicy(starterPolicy(server, a.starterApproval(server), l))
}

// GatedTool is one rule that can apply to a tool.
type GatedTool struct {
	Tool string `json:"tool"`
	Rule string `json:"rule"`
	When string `json:"when,omitempty"`
	Then string `json:"then"`
}

func (l toolList) gated(p *policy.Policy) []GatedTool {
	tools := []GatedTool{}
	for _, tool := range l.policyTools() {
		for _, r := range p.RulesFor(tool) {
			tools = append(tools, GatedTool{tool.Name, r.Name, r.When, r.String()})
		}
	}
	return tools
}

func (l toolList) policyTools() (tools []policy.Tool) {
	for _, t := range l.tools {
		schema, _ := canon.Marshal(t.InputSchema) // one that cannot be written counts as none
		annotations, _ := canon.Marshal(t.Annotations)
		tools = append(tools, policy.Tool{Name: t.Name, InputSchema: schema, Annotations: annotations})
	}
	return tools
}

// warnOfLostHints names the tools that a read-only rule lists, and that are not read-only now.
func (a *app) warnOfLostHints(p *policy.Policy, l toolList) {
	for _, tool := range l.policyTools() {
		for _, r := range p.RulesOf(tool.Name) {
			const lost = "warning: the rule %s lists %s, which the server does not mark as read-only; %s\n"
			switch name := toolcall.Name(tool.Name); {
			case tool.ReadOnly() || !slices.Contains(r.Tools, tool.Name):
			case r.ReadOnly:
				fmt.Fprintf(a.Err, lost, r.Name, name, "the rule does not apply to it")
			case r.Name == "read-only" && r.Then == policy.Allow: // as gate init of 7a5c163 wrote it
				fmt.Fprintf(a.Err, lost, r.Name, name, "its calls pass until you add `read_only: true` to the rule")
			}
		}
	}
}

func (a *app) printGated(tools []GatedTool) {
	var rows [][]string
	for _, t := range tools {
		rows = append(rows, []string{toolcall.Escape(t.Tool), t.Rule, cli.Line(t.When, 60), t.Then})
	}
	cli.Table(a.Out, "the server has no tools", []string{"TOOL", "RULE", "WHEN", "THEN"}, rows)
}
