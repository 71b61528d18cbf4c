package protocols

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// maxWaitMS bounds wait_ms, as its tags do: most clients give a call up after a minute.
const maxWaitMS = 50_000

func addQuery(s *mcp.Server, q machine.Query) {
	addRead(s, declaredTool(q.Name, q.Summary, parseSchema(q.Schema), parseSchema(q.Result)), runQuery(q))
}

func addRead(s *mcp.Server, tool *sdk.Tool, read readFunc) {
	tool.InputSchema = tool.InputSchema.(objectSchema).with(schemaOf[paging](schema.In))
	s.AddTool(tool, advising(s, paged(read)), offer(tool.Name, anybody...)...)
}

func runQuery(q machine.Query) readFunc {
	return func(ctx context.Context, p *mcp.Participant, arguments json.RawMessage) (object, error) {
		if _, err := q.Decode(arguments); err != nil {
			return nil, err
		}
		var answer json.RawMessage
		if err := p.Client.Query(ctx, q.Name, arguments, &answer); err != nil {
			return nil, err
		}
		return merge(answer)
	}
}

// exported is the answer of deliberatic_query_evidence for one round.
type exported struct {
	Evidence json.RawMessage `json:"evidence" type:"object" doc:"As canonical JSON, the file that deliberd evidence verify checks."`
}

// addEvidence adds deliberatic_query_evidence: the search, or with round the export.
func addEvidence(s *mcp.Server, search machine.Query) {
	in := parseSchema(search.Schema).with(schemaOf[deliberatic.RoundParams](schema.In))
	out := parseSchema(search.Result).with(schemaOf[exported](schema.Out))
	in.Required, out.Required = nil, nil
	addRead(s, declaredTool(search.Name, search.Summary, in, out), func(ctx context.Context, p *mcp.Participant, arguments json.RawMessage) (object, error) {
		if given, err := merge(arguments); err != nil || given["round"] == nil {
			return runQuery(search)(ctx, p, arguments)
		}
		params, err := machine.Decode[deliberatic.RoundParams](arguments)
		if err != nil {
			return nil, err
		}
		evidence, err := client.Query(ctx, p.Client, deliberatic.QueryExport, params)
		if err != nil {
			return nil, err
		}
		return merge(exported{evidence})
	})
}

// waiting is what the tool of a query get takes besides its parameters.
type waiting struct {
	WaitMS int64 `json:"wait_ms,omitempty" minimum:"0" maximum:"50000" doc:"Wait up to so many milliseconds until it has ended or it is your turn in it."`
}

// turn is what the tool of a query get adds to the machine's answer.
type turn struct {
	Summary string `json:"summary" doc:"How it stands, and what to do next."`
	Asks    []ask  `json:"asks" doc:"What you are asked in it now."`
}

func (pr protocol) addGet(s *mcp.Server, q machine.Query) {
	in, out := parseSchema(q.Schema).with(schemaOf[waiting](schema.In)), parseSchema(q.Result).with(schemaOf[turn](schema.Out))
	tool := declaredTool(q.Name, q.Summary+" It says what you are asked in it, and can wait for your turn or the outcome.", in, out)
	addRead(s, tool, func(ctx context.Context, p *mcp.Participant, arguments json.RawMessage) (object, error) {
		wait, arguments, err := cut[waiting](arguments, "wait_ms")
		if err == nil {
			_, err = q.Decode(arguments)
		}
		if err != nil {
			return nil, err
		}
		params, err := merge(arguments)
		if err != nil {
			return nil, err
		}
		seen, err := pr.await(ctx, p, params.text(pr.subject), time.Duration(wait.WaitMS)*time.Millisecond)
		if err != nil {
			return nil, err
		}
		return merge(seen.view, seen.turn)
	})
}

func (pr protocol) view(ctx context.Context, p *mcp.Participant, id string) (view json.RawMessage, err error) {
	err = p.Client.Query(ctx, pr.get(), map[string]string{pr.subject: id}, &view)
	return view, err
}

// snapshot is a subject as one participant sees it.
type snapshot struct {
	view json.RawMessage
	turn turn
	idle bool // it goes on, and it is not the participant's turn
}

// await shows a subject as soon as it is not idle, or else when the wait is over.
func (pr protocol) await(ctx context.Context, p *mcp.Participant, id string, wait time.Duration) (snapshot, error) {
	if wait == 0 {
		return pr.look(ctx, p, id)
	}
	within, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	before, err := p.Client.Status(ctx) // no event after the first look is missed
	if err != nil {
		return snapshot{}, err
	}
	if seen, err := pr.look(ctx, p, id); err != nil || !seen.idle {
		return seen, err
	}
	for _, err := range p.Client.EventsOf(within, id, before.Since()) {
		if err != nil {
			return snapshot{}, err
		}
		if seen, err := pr.look(ctx, p, id); err != nil || !seen.idle || within.Err() != nil {
			return seen, err
		}
	}
	return pr.look(ctx, p, id)
}

func (pr protocol) look(ctx context.Context, p *mcp.Participant, id string) (seen snapshot, err error) {
	asks, _, err := p.Client.Inbox(ctx, 0, "") // first, so that the view has all that an ask refers to
	if err != nil {
		return seen, err
	}
	if seen.view, err = pr.view(ctx, p, id); err != nil {
		return seen, err
	}
	seen.turn = turn{endingOf(seen.view), []ask{}}
	asks = slices.DeleteFunc(asks, func(a machine.Ask) bool { return a.Subject != id || !pr.takes(a.Kind) })
	switch {
	case seen.turn.Summary != "":
	case len(asks) == 1 && asks[0].Kind == string(deliberatic.KindDone) && othersAreSilent(seen.view):
		// Who speaks first would say done before there is anything to answer.
		seen.turn, seen.idle = turn{"Not all have spoken yet. Hear them, or call deliberatic_done. " + pr.howToWait(id), explainAsks(asks)}, true
	case len(asks) > 0:
		seen.turn = turn{"It is your turn. " + howToAnswer, explainAsks(asks)}
	default:
		seen.turn.Summary, seen.idle = "It goes on, and you are asked nothing now. "+pr.howToWait(id), true
	}
	return seen, nil
}
