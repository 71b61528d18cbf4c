// Package protocols is the MCP tools of Deliberatic (§7.2), ACP, Agora and Bounce, and an inbox
// that says which of them to call next.
//
// Every action and query that these machines declare is a tool, with the declaration's
// schemas: agora.vote is agora_vote. A new declaration needs no change here. This package
// adds what a language model needs besides: guidance, time to think, a way to wait, and
// the consent of the person whose key it uses.
package protocols

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// Toolsets are the sets deliberatic, acp, agora and bounce, and the tools that go with any of them.
// They serve one [mcp.Server].
func Toolsets() []mcp.Toolset {
	asker := elicit.New()
	sets := []mcp.Toolset{{Instructions: commonInstructions, Add: addCommon}}
	for _, pr := range protocols {
		sets = append(sets, mcp.Toolset{Name: pr.Name(), Instructions: pr.instructions, Add: func(s *mcp.Server) { pr.add(s, asker) }})
	}
	return sets
}

// protocol is a machine, and what its declarations do not say.
type protocol struct {
	machine.Machine
	instructions string
	subject      string // the argument that names a round or a proposal
	// read makes sense of the answer to the query get.
	read func(view []byte) (standing, error)
}

var protocols = []protocol{
	{deliberatic.New(), deliberaticInstructions, "round", readRound},
	{acp.New(), acpInstructions, "proposal_id", readProposal},
	{agora.New(), agoraInstructions, "roundId", readVoting},
	{bounce.New(), bounceInstructions, "run", readRun},
}

// get is the query that shows one subject.
func (pr protocol) get() string { return pr.Name() + ".get" }

func (pr protocol) add(s *mcp.Server, asker *elicit.Asker) {
	for _, k := range pr.Kinds() {
		if toolOf()[k.Name] == "" {
			continue
		}
		a := action{k, pr, asker}
		a.add(s)
		if slices.Contains(referenceCalls, k.Name) {
			a.addReference(s)
		}
	}
	for _, q := range pr.Queries() {
		switch q.Name {
		case pr.get():
			pr.addGet(s, q)
		case string(deliberatic.QuerySearch):
			addEvidence(s, q)
		case string(deliberatic.QueryExport): // one tool with the search
		default:
			addQuery(s, q)
		}
	}
}

// anybody is the kinds of principal that call tools.
var anybody = []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator}

// renamed are the tools that Deliberatic §7.2 names otherwise than their methods, and
// one whose name would be mistaken beside them.
var renamed = map[string]string{
	string(deliberatic.KindOpen):        "deliberatic_open_round",
	string(deliberatic.KindPosition):    "deliberatic_submit_position",
	string(deliberatic.KindAmend):       "deliberatic_amend_constitution",
	string(deliberatic.QueryReputation): "deliberatic_get_reputation",
	string(deliberatic.QuerySearch):     "deliberatic_query_evidence",
	string(deliberatic.QueryExport):     "deliberatic_query_evidence",
	string(deliberatic.KindEvidence):    "deliberatic_add_evidence",
}

// toolOf names the tool of each method that has one.
var toolOf = sync.OnceValue(func() map[string]string {
	methods := []string{string(registry.QueryList), inboxMethod}
	for _, pr := range protocols {
		for _, k := range pr.Kinds() {
			if !slices.Equal(k.By, []machine.PrincipalKind{machine.Node}) {
				methods = append(methods, k.Name)
			}
		}
		for _, q := range pr.Queries() {
			methods = append(methods, q.Name)
		}
	}
	tools := map[string]string{}
	for _, method := range methods {
		tools[method] = cmp.Or(renamed[method], strings.Replace(method, ".", "_", 1))
	}
	return tools
})

var methodName = lazyregexp.New(`\b[a-z]+\.[a-z_]+\b`)

// inToolNames rewrites a machine's advice, which names methods. What operators do in
// the registry is no tool, so it names their commands.
func inToolNames(advice string) string {
	return methodName.ReplaceAllStringFunc(advice, func(name string) string {
		for _, k := range registry.New().Kinds() {
			if k.Name == name {
				return "`deliberd agent " + strings.TrimPrefix(name, registry.Name+".") + "`"
			}
		}
		return cmp.Or(toolOf()[name], name)
	})
}
