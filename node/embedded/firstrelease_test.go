package embedded_test

// This file is a program written against the first release, 7ac96ee. It must also compile
// and pass there, so it uses no helper of this package and no later name.

//lint:file-ignore SA1019 the deprecated names are what is tested

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberation"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/merkle"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

type oldProgram struct {
	*testing.T
	ctx     context.Context
	cluster *embedded.Cluster
	agents  map[string]*client.Client
}

func TestAProgramOfTheFirstReleaseStillRuns(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(context.Background(), 4*time.Minute)
	defer cancel()
	p := oldProgram{T: t, ctx: ctx, agents: map[string]*client.Client{}}
	dir := t.TempDir()
	var err error
	p.cluster, err = embedded.Start(ctx, embedded.Config{Nodes: 1, Dir: dir, HTTP: "127.0.0.1:0", Logger: slog.New(slog.DiscardHandler)})
	p.ok(err)
	defer func() { p.ok(p.cluster.Close()) }()
	p.ok(p.cluster.WaitReady(ctx))
	for _, name := range []string{"ada", "ben", "cyd"} {
		p.register(name)
	}
	p.findKey()
	p.decideProposal()
	p.inspect(p.decideRound())
}

func (p oldProgram) ok(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

func (p oldProgram) want(what string, got, want any) {
	p.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		p.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

func (p oldProgram) register(name string) {
	operator, err := p.cluster.Client(p.cluster.Operator())
	p.ok(err)
	id, err := operator.Cluster(p.ctx)
	p.ok(err)
	me, err := client.NewIdentity(name)
	p.ok(err)
	me = client.IdentityOf(id, name, me.Key())
	body, err := registry.NewRegister(id, embedded.OperatorID, name, machine.Agent, "", me.Key())
	p.ok(err)
	_, err = operator.Do(p.ctx, "registry.register", body)
	p.ok(err)
	_, err = operator.Do(p.ctx, "registry.grant", map[string]any{"principal": name, "pattern": "ops", "authority": 1, "trust": 1})
	p.ok(err)
	p.agents[name], err = p.cluster.Client(me)
	p.ok(err)
}

func (p oldProgram) findKey() {
	kid := p.agents["ada"].Me().Key().KID()
	key, err := p.cluster.Node(0).Key(p.ctx, "ada", kid)
	p.ok(err)
	p.want("ada's key", key.KID(), kid)
	for actor, code := range map[string]string{"nobody": machine.CodeUnknownActor, "ben": machine.CodeBadSignature} {
		_, err = p.cluster.Node(0).Key(p.ctx, actor, kid)
		if r, refused := machine.IsRefusal(err); !refused || r.Code != code {
			p.Fatalf("ada's key as %s's: got %v, want %s", actor, err, code)
		}
	}
}

func (p oldProgram) decideProposal() {
	proposal, err := acp.DecodeSubmit([]byte(`{"type":"proposal","domain":"ops","payload":{"deploy":42},"quorum":1}`))
	p.ok(err)
	submitted, _, err := p.agents["ada"].ACP().Submit(p.ctx, proposal)
	p.ok(err)
	response, err := acp.DecodeRespond(fmt.Appendf(nil, `{"proposal_id":%q,"response_type":"endorse","confidence":1}`, submitted.ProposalID))
	p.ok(err)
	result, _, err := p.agents["ben"].ACP().Respond(p.ctx, response)
	p.ok(err)
	p.want("the proposal's status", result.Status, acp.Resolved)
}

func (p oldProgram) decideRound() (round string) {
	hour, samples, confidence, yes := int64(3600_000), int64(40), 0.1, true
	opened, _, err := p.agents["ada"].Deliberatic().Open(p.ctx, deliberation.OpenBody{
		Title: "Which pump?", Participants: []string{"ada", "ben", "cyd"}, Windows: &deliberation.WindowsBody{Collect: &hour, Confirm: &hour},
	})
	p.ok(err)
	positions := map[string]string{}
	for name, value := range map[string]float64{"ada": 0.9, "ben": 0.2} {
		evidence := deliberation.EvidenceItem{Type: "performance", Value: &value, Confidence: &confidence, SampleSize: &samples, Timestamp: "2026-01-15T00:00:00Z"}
		stated, _, err := p.agents[name].Deliberatic().Position(p.ctx, deliberation.PositionBody{
			Round: opened.Round, Answer: fmt.Appendf(nil, `"%s's pump"`, name), Evidence: []deliberation.EvidenceItem{evidence}, Final: true,
		})
		p.ok(err)
		positions[name] = stated.Argument
	}
	_, _, err = p.agents["cyd"].Deliberatic().Challenge(p.ctx, deliberation.ArgueBody{Round: opened.Round, Target: positions["ben"], Text: "It leaks."})
	p.ok(err)
	last, _, err := p.agents["cyd"].Deliberatic().Done(p.ctx, opened.Round)
	p.ok(err)
	for _, name := range []string{"ada", "ben", "cyd"} {
		if last.Verdict == nil {
			last, _, err = p.agents[name].Deliberatic().Confirm(p.ctx, deliberation.ConfirmBody{Round: opened.Round, Winner: positions["ada"], Accept: &yes})
			p.ok(err)
		}
	}
	p.want("the round's phase", last.Phase, deliberation.PhaseVerdict)
	return opened.Round
}

func (p oldProgram) inspect(round string) {
	ada := p.agents["ada"]
	view, err := ada.Deliberatic().Get(p.ctx, round)
	p.ok(err)
	p.want("the verdict", string(view.Verdict.Answer), `"ada's pump"`)
	var arguments []*deliberation.Argument
	for _, a := range view.Arguments {
		arguments = append(arguments, &a.Argument)
		if a.Author == "ada" {
			p.want("ada's evidence", []any{a.Evidence[0].Value, *a.Evidence[0].SampleSize}, "[0.9 40]")
		}
	}
	remote, err := ada.Deliberatic().Explain(p.ctx, round)
	p.ok(err)
	local, err := deliberation.Explain(view.Round, arguments)
	p.ok(err)
	p.want("the ranking computed here", local.Ranking, remote.Ranking)

	root, err := merkle.ParseHash(view.Verdict.EvidenceRoot)
	p.ok(err)
	var export json.RawMessage
	p.ok(ada.Query(p.ctx, "deliberatic.export", deliberation.RoundParams{Round: round}, &export))
	report, err := merkle.Verify(export, &root)
	p.ok(err)
	p.want("the export", report.Result, "proven")
}

func TestKeysMadeAsInTheFirstReleaseAreSavedWhole(t *testing.T) {
	t.Parallel()
	p, dir := oldProgram{T: t}, t.TempDir()
	keys, err := node.NewKeys(rand.Reader)
	p.ok(err)
	p.ok(keys.Save(dir))
	loaded, err := node.LoadKeys(dir)
	p.ok(err)
	p.want("the node's id", loaded.ID(), keys.ID())
	if x, journaled := any(loaded.Attest).(string); journaled { // the first release kept this key in the key file
		_, err = os.Stat(filepath.Join(dir, "attest", x+".journal"))
		p.ok(err)
	}
}
