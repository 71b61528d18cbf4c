package decidecmd

import (
	"encoding/json"
	"fmt"
	"io"
	"sort"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

// graphFile is an argumentation framework as one writes it by hand. Absent
// numbers have the protocol's defaults.
type graphFile struct {
	Arguments    []graphArgument  `json:"arguments"`
	Attacks      []semantics.Edge `json:"attacks"`
	Supports     []semantics.Edge `json:"supports"`
	Positions    []string         `json:"positions"` // what can win; default: what attacks and supports nothing
	Tau          *float64         `json:"tau"`
	GammaPlus    *float64         `json:"gamma_plus"`
	GammaMinus   *float64         `json:"gamma_minus"`
	EmptyWeight  float64          `json:"empty_weight"`
	Method       string           `json:"method"`
	WeightMethod string           `json:"weight_method"`
}

type graphArgument struct {
	ID       string   `json:"id"`
	Author   string   `json:"author"`
	Weight   *float64 `json:"weight"` // or
	Evidence []struct {
		Value float64 `json:"value"`
		Width float64 `json:"width"`
	} `json:"evidence"`
	Rho *float64 `json:"rho"` // default 1
}

func (a *app) semanticsCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "semantics FILE",
		Short: "Compute and explain argument strengths for a graph, offline",
		Long: `Compute and explain the strengths of the arguments in a graph, offline. FILE (- for
standard input) is the output of "round show --json", or a graph such as:

  {"arguments": [{"id": "a", "weight": 0.9, "rho": 1.2},
                 {"id": "b", "evidence": [{"value": 0.8, "width": 0.2}]},
                 {"id": "c", "weight": 0.5}],
   "attacks":   [{"from": "c", "to": "a"}],
   "positions": ["a", "b"],
   "tau": 0.15}

If "positions" is omitted, every argument that attacks and supports nothing is a
position. Other optional fields: supports, gamma_plus, gamma_minus, empty_weight,
method (fixed-point, quadratic-energy, rectified or literal-jacobi) and weight_method
(literal or discounted-gm).`,
		Example: "  deliberd semantics graph.json\n  deliberd round show ROUND --json --as ada | deliberd semantics -",
		Args:    cli.Args("FILE"),
		RunE: func(_ *cobra.Command, given []string) error {
			f, err := a.ReadInput(given[0])
			if err != nil {
				return err
			}
			e, err := ExplainFile(f)
			if err != nil {
				return err
			}
			return a.Show(e, func(w io.Writer) { printExplanation(w, e, review{}) })
		},
	}
}

func ExplainFile(f input.File) (*deliberatic.Explanation, error) {
	const fix = "see `deliberd semantics --help` for the format"
	text := f.Text
	if err := f.JSON(new(json.RawMessage)); err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, fix, "%v", err)
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(text, &members); err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, fix, "%s holds no JSON object", f.Name)
	}
	if _, ok := members["round"]; ok {
		return explainView(text)
	}
	var g graphFile
	if err := f.JSON(&g, g.hasEvidence); err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, fix, "the file is no graph: %v", err)
	}
	g.Method, g.WeightMethod = strings.ToLower(g.Method), strings.ToLower(g.WeightMethod)
	return g.explain()
}

// hasEvidence reports whether a path names the weight of an argument that has evidence instead.
func (g *graphFile) hasEvidence(path string) bool {
	var i int
	_, err := fmt.Sscanf(path, "arguments[%d].weight", &i)
	return err == nil && len(g.Arguments[i].Evidence) > 0
}

// explainView explains a round as the cluster showed it.
func explainView(text []byte) (*deliberatic.Explanation, error) {
	var v deliberatic.View
	if err := json.Unmarshal(text, &v); err != nil || v.Round == nil || v.State == nil {
		return nil, machine.Refuse(machine.CodeMalformed, "use the output of `deliberd round show ROUND --json`", "the file is no round")
	}
	args := make([]*deliberatic.Argument, len(v.Arguments))
	for i := range v.Arguments {
		args[i] = &v.Arguments[i].Argument
	}
	e, err := deliberatic.Explain(v.Round, args, nil)
	if err == nil {
		e.Phase, e.Waiting, e.Moderator = v.State.Phase, v.Waiting, v.Moderator
	}
	return e, err
}

// explain turns the graph into a round whose every argument has an author of
// its own, with the graph's ρ, and whose edges are cross-references.
func (g *graphFile) explain() (*deliberatic.Explanation, error) {
	r := &deliberatic.Round{Method: g.Method, WeightMethod: g.WeightMethod, EmptyWeight: g.EmptyWeight, TauNano: semantics.DefaultTau,
		GammaPlus: semantics.DefaultGammaPlus, GammaMinus: semantics.DefaultGammaMinus, Rule: deliberatic.Majority}
	if sumsVoices(r.Method) {
		return nil, machine.Refuse(machine.CodeMalformed, "choose another method, or use the output of `deliberd round show ROUND --json`", "a graph has no track records")
	}
	if r.Method == "" {
		r.Method = string(semantics.FixedPoint)
	}
	if r.WeightMethod == "" {
		r.WeightMethod = string(semantics.Literal)
	}
	for from, to := range map[*float64]*float64{g.GammaPlus: &r.GammaPlus, g.GammaMinus: &r.GammaMinus} {
		if from != nil {
			*to = *from
		}
	}
	if g.Tau != nil {
		if r.TauNano = semantics.Nano(*g.Tau); *g.Tau < 0 {
			return nil, machine.Refuse(machine.CodeOutOfRange, "0.15 is the default", "the tau is %v", *g.Tau)
		}
	}
	args, err := g.arguments(r)
	if err != nil {
		return nil, err
	}
	e, err := deliberatic.Explain(r, args, nil)
	if err != nil {
		return nil, err
	}
	g.nameAuthors(e)
	return e, nil
}

func (g *graphFile) arguments(r *deliberatic.Round) ([]*deliberatic.Argument, error) {
	byID := map[string]*deliberatic.Argument{}
	var out []*deliberatic.Argument
	for _, in := range g.Arguments {
		arg, rho, err := in.argument()
		if err != nil {
			return nil, err
		}
		r.Participants = append(r.Participants, deliberatic.Participant{ID: arg.Author, Rho: rho})
		byID[arg.ID] = arg
		out = append(out, arg)
	}
	sort.Slice(r.Participants, func(i, j int) bool { return r.Participants[i].ID < r.Participants[j].ID })
	connect := func(edges []semantics.Edge, relation deliberatic.Relation, kind deliberatic.ArgumentKind) error {
		for _, e := range edges {
			from := byID[e.From]
			if from == nil || byID[e.To] == nil {
				return machine.Refuse(semantics.CodeMissingArgument, "list both in arguments", "the %s of %q by %q names an argument that is not there", relation, e.To, e.From)
			}
			from.Refs = append(from.Refs, deliberatic.CrossRef{To: e.To, Relation: relation})
			from.Kind = kind
		}
		return nil
	}
	if err := connect(g.Supports, deliberatic.Support, deliberatic.SupportKind); err != nil {
		return nil, err
	}
	if err := connect(g.Attacks, deliberatic.Attack, deliberatic.ChallengeKind); err != nil {
		return nil, err
	}
	return out, g.positions(out, byID)
}

// positions marks what can win.
func (g *graphFile) positions(args []*deliberatic.Argument, byID map[string]*deliberatic.Argument) error {
	if g.Positions == nil {
		for _, arg := range args {
			if len(arg.Refs) == 0 {
				arg.Kind = deliberatic.PositionKind
			}
		}
		return nil
	}
	for _, arg := range args {
		if arg.Kind == "" {
			arg.Kind = deliberatic.SupportKind // of nothing
		}
	}
	for _, id := range g.Positions {
		if byID[id] == nil {
			return machine.Refuse(semantics.CodeMissingArgument, "list it in arguments", "the position %q is no argument", id)
		}
		byID[id].Kind = deliberatic.PositionKind
	}
	return nil
}

func (in graphArgument) argument() (*deliberatic.Argument, float64, error) {
	arg := &deliberatic.Argument{ID: in.ID, Author: in.ID}
	if in.Weight != nil && in.Evidence != nil {
		return nil, 0, machine.Refuse(machine.CodeMalformed, "give weight or evidence", "the argument %q has both weight and evidence", in.ID)
	}
	if in.Weight != nil { // one certain item of this value weighs exactly that
		arg.Evidence = []deliberatic.Evidence{{Value: in.Weight, Confidence: new(0.0)}}
	}
	for _, e := range in.Evidence {
		arg.Evidence = append(arg.Evidence, deliberatic.Evidence{Value: &e.Value, Confidence: &e.Width})
	}
	rho := 1.0
	if in.Rho != nil {
		rho = *in.Rho
	}
	if in.ID == "" {
		return nil, 0, machine.Refuse(machine.CodeMalformed, "give every argument an id", "an argument has no id")
	}
	return arg, rho, nil
}

// nameAuthors puts back the authors that the graph names, and unmarks its
// edges: in a graph, nothing is a cross-reference.
func (g *graphFile) nameAuthors(e *deliberatic.Explanation) {
	author := map[string]string{}
	for _, in := range g.Arguments {
		author[in.ID] = in.Author
	}
	for i := range e.Arguments {
		e.Arguments[i].Author = author[e.Arguments[i].ID]
		for j := range e.Arguments[i].Shares {
			e.Arguments[i].Shares[j].CrossReference = false
		}
	}
	for _, m := range e.MovedBy {
		for i := range m.By {
			m.By[i].Author = author[m.By[i].Argument]
		}
	}
	for i := range e.Ranking {
		e.Ranking[i].Author = author[e.Ranking[i].Position]
	}
}
