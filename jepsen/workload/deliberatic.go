package workload

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/proof/evidence"
)

// debater plays rounds between its agent and the human, two of three contested.
// It does not wait for a verdict, but asks for it after later rounds.
type debater struct {
	played int
	open   []string // rounds whose verdict it has not seen
}

// roundPause keeps rounds, which cost far more than other writes, to a few a second.
const roundPause = 200 * time.Millisecond

// windows end the rounds that a fault has interrupted. That for evidence is the time
// that a nemesis has to hit the primary of a contested round.
var windows = deliberatic.Windows{Collect: 5000, Confirm: 5000, Evidence: 200}

func (d *debater) step(ctx context.Context, w *worker) {
	d.played++
	if round := w.debate(ctx, d.played%3 != 2); round != "" {
		d.open = append(d.open, round)
	}
	_ = sleep.For(ctx, roundPause)
	for range min(len(d.open), 2) {
		round := d.open[0]
		d.open = d.open[1:]
		if w.readVerdict(ctx, history.Op{Key: round}) {
			other := w.fork(pick(w, w.others()...))
			w.running.Go(func() {
				other.readVerdict(ctx, history.Op{Key: round})
				other.verifyEvidence(ctx, round)
			})
		} else {
			d.open = append(d.open, round)
		}
	}
}

// debate opens a round and says all that is said in it. It returns "" if it does not know that the round exists.
func (w *worker) debate(ctx context.Context, contested bool) (round string) {
	act := func(a client.Action, op history.Op) bool {
		op.Key = round
		return submit(ctx, w, a, op, func(r deliberatic.Answer) history.Standing { return verdictStanding(r.Verdict) }).Outcome == history.Acknowledged
	}
	sides, minimum, tau, width := []*client.Identity{w.agent, w.human}, 2, 0.0, 0.1
	if contested {
		tau = 10 // no gap is that wide, whatever the ratings have become
	}
	open := w.sign(ctx, w.author, "deliberatic.open", deliberatic.OpenBody{Title: "Who deploys?", Participants: []string{w.agent.ID, w.human.ID}, Minimum: &minimum, Tau: &tau, Windows: windows})
	if round = open.ID; !act(open, history.Op{}) {
		return ""
	}
	if w.random.IntN(2) == 0 {
		slices.Reverse(sides)
	}
	var winner string
	for i, value := range []float64{0.1, 0.9} {
		position := w.sign(ctx, sides[i], "deliberatic.position", deliberatic.PositionBody{Round: round, Answer: must(json.Marshal(sides[i].ID)), Final: true,
			Evidence: []deliberatic.Evidence{{Type: "performance", Value: &value, Confidence: &width}}})
		act(position, history.Op{})
		winner = position.ID
	}
	if accept := true; !contested {
		for _, who := range sides {
			act(w.sign(ctx, who, "deliberatic.confirm", deliberatic.ConfirmBody{Round: round, Winner: winner, Accept: &accept}), history.Op{ActionID: confirmationID(round, who.ID)})
		}
	}
	return round
}

// confirmationID stands for the id of a confirmation, which its event lacks. Each participant sends one at most.
func confirmationID(round, participant string) string { return round + "/" + participant }

// verdictStanding has the path of a verdict and a digest of all of it.
func verdictStanding(v *deliberatic.Verdict) history.Standing {
	if v == nil {
		return history.Standing{}
	}
	named := *v // an export has the root under one name only
	named.EvidenceChain = cmp.Or(v.EvidenceChain, v.EvidenceRoot)
	return history.Standing{Outcome: cmp.Or(string(v.Path), v.Reason) + " " + digestOf(named)}
}

// readVerdict reports whether it was told one.
func (w *worker) readVerdict(ctx context.Context, op history.Op) bool {
	op.Method, op.Actor = "deliberatic.get", w.agent.ID
	return w.record(ctx, op, func(ctx context.Context, op *history.Op) error {
		view, err := client.Query(ctx, w.as(w.agent), deliberatic.QueryGet, deliberatic.RoundParams{Round: op.Key})
		op.Standing = verdictStanding(view.Verdict)
		return err
	}).Standing.Outcome != ""
}

// verifyEvidence checks the export of an ended round as an outsider would, who has the genesis only.
func (w *worker) verifyEvidence(ctx context.Context, round string) {
	w.record(ctx, history.Op{Method: "deliberatic.export", Key: round, Actor: w.agent.ID}, func(ctx context.Context, op *history.Op) error {
		text, err := client.Query(ctx, w.as(w.agent), deliberatic.QueryExport, deliberatic.RoundParams{Round: round})
		if err != nil {
			return err
		}
		report, err := evidence.Verify(text, w.genesis)
		switch refusal, refused := client.AsError(err); {
		case refused && refusal.Code == evidence.CodeUnsigned:
			return &client.Error{Code: finality.CodeNotAttested}
		case err != nil:
			op.Invalid = err.Error()
		case report.Verdict.Path == deliberatic.PathConflict && report.Certificate == nil:
			op.Invalid = "a contested round has no certificate"
		default:
			op.Standing, op.Certified = verdictStanding(&report.Verdict), report.Certificate != nil
		}
		return nil
	})
}

func (w *worker) awaitVerdicts(ctx context.Context, rounds []string) error {
	for _, round := range rounds {
		for !w.readVerdict(ctx, history.Op{Key: round, Final: true}) {
			if sleep.For(ctx, backOff) != nil {
				return fmt.Errorf("the verdict of round %s: %w", round, ctx.Err())
			}
		}
	}
	return nil
}
