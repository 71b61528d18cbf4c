package panel

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/spelling"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

// Standing is a model's record.
type Standing struct {
	Agent    string  `json:"agent"`
	Weight   float64 `json:"weight"`   // of its voice under track-record
	Outcomes int     `json:"outcomes"` // reported outcomes behind that weight
	Rating   float64 `json:"rating"`   // Elo; it weighs arguments under the other methods
	Rounds   int     `json:"rounds"`   // that moved the rating
}

func standingOf(ctx context.Context, me *client.Client, agent, domain string) (Standing, error) {
	r, err := client.Query(ctx, me, deliberatic.QueryReputation, deliberatic.ReputationParams{Agent: agent, Domain: domain})
	s := Standing{Agent: agent, Weight: float64(reputation.Voice(reputation.NewTrack(), reputation.Track{})) / reputation.Micro, Rating: r.Rating, Rounds: r.Rounds}
	if r.Outcomes > 0 {
		s.Weight, s.Outcomes = float64(r.VoiceMicro)/reputation.Micro, r.Outcomes
	}
	return s, err
}

// asAsker runs do with the asker's client, within the cluster's patience.
func asAsker(ctx context.Context, at Venue, do func(context.Context, *Cluster, *client.Client) error) error {
	return at.Use(ctx, func(c *Cluster) error {
		me, err := c.Dial(c.Asker)
		if err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, c.Patience)
		defer cancel()
		return do(ctx, c, me)
	})
}

// Standings lists the models whose keys the venue keeps, the weightiest first.
func Standings(ctx context.Context, at Venue, domain string) ([]Standing, error) {
	all := []Standing{}
	err := asAsker(ctx, at, func(ctx context.Context, c *Cluster, me *client.Client) error {
		files, err := os.ReadDir(c.modelsDir())
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		for _, file := range files {
			if filepath.Ext(file.Name()) != ".json" {
				continue
			}
			id, err := client.ReadIdentity(filepath.Join(c.modelsDir(), file.Name()))
			if err != nil {
				return err
			}
			if s, err := standingOf(ctx, me, id.ID, domain); err == nil {
				all = append(all, s)
			} else if client.CodeOf(err) != machine.CodeNotFound { // a key that was never registered
				return err
			}
		}
		return nil
	})
	slices.SortFunc(all, func(a, b Standing) int {
		return cmp.Or(cmp.Compare(b.Weight, a.Weight), cmp.Compare(b.Rating, a.Rating), strings.Compare(a.Agent, b.Agent))
	})
	return all, err
}

// Lesson is what a reported outcome has changed.
type Lesson struct {
	Round   string  `json:"round"`
	Answer  string  `json:"answer"`  // the right one, as the round spells it
	Verdict *string `json:"verdict"` // null if the round had none
	Moves   []Move  `json:"models"`
	Proof   *Proof  `json:"proof"` // saved again, now with the outcome
}

// Move is a model's standing before and after an outcome.
type Move struct {
	Answer string   `json:"answer,omitempty"` // that it held
	Right  bool     `json:"right"`
	Before Standing `json:"before"`
	After  Standing `json:"after"`
}

// Report tells the cluster which answer of a round proved right, in any spelling. An answer
// that no model gave and that is no option must be marked as unstated: a typing error would
// find all models wrong for good.
func Report(ctx context.Context, at Venue, round, answer string, unstated bool, proofs string) (l Lesson, err error) {
	err = asAsker(ctx, at, func(ctx context.Context, c *Cluster, me *client.Client) error {
		round, err := shortid.Round(ctx, me, round)
		if err != nil {
			return err
		}
		view, err := client.Query(ctx, me, deliberatic.QueryGet, deliberatic.RoundParams{Round: round})
		if err != nil {
			return err
		}
		body, err := outcomeBody(view, answer, unstated)
		if err != nil {
			return err
		}
		l = Lesson{Round: round, Answer: answerText(body.Answer), Verdict: decisionOf(view).Answer}
		for _, id := range view.Round.IDs() {
			m := Move{Answer: heldBy(view, id)}
			if m.Before, err = standingOf(ctx, me, id, view.Round.Domain); err != nil {
				return err
			}
			m.Right = m.Answer == l.Answer
			l.Moves = append(l.Moves, m)
		}
		if _, _, err := client.Do(ctx, me, deliberatic.KindOutcome, body); err != nil {
			return err
		}
		for i, m := range l.Moves {
			if l.Moves[i].After, err = standingOf(ctx, me, m.Before.Agent, view.Round.Domain); err != nil {
				return err
			}
		}
		l.Proof, err = c.saveProof(ctx, me, view, proofs)
		return err
	})
	return l, err
}

func outcomeBody(view deliberatic.View, answer string, unstated bool) (deliberatic.OutcomeBody, error) {
	body, known := deliberatic.OutcomeBody{Round: view.Round.ID}, slices.Clone(view.Round.Options)
	if answer = printable(answer); answer == "" {
		return body, machine.Refuse(machine.CodeMalformed, "give the answer that proved right", "the answer is empty")
	}
	if l := view.State.Learned; l != nil && l.Answer != nil {
		return body, machine.Refuse(deliberatic.CodeAlreadyLearned, "nothing more is needed; an outcome cannot be changed", "the outcome of round %s has been reported: %q", body.Round, answerText(l.Answer))
	}
	if p := positionOf(view, answer); p != nil {
		body.Answer = p.Answer
		return body, nil
	}
	for _, a := range view.Arguments {
		if a.Kind == deliberatic.PositionKind && view.Round.Options == nil {
			known = append(known, a.Answer)
		}
	}
	body.Unstated = true
	switch i := slices.IndexFunc(known, spelled(answer)); {
	case i >= 0:
		body.Answer = known[i]
	case view.Round.Options != nil:
		return body, machine.Refuse(deliberatic.CodeUnknownOption, "give one of "+listed(known), "%q is none of the round's options", answer)
	case unstated:
		body.Answer = canon.MustMarshal(answer)
	default:
		return body, machine.Refuse(deliberatic.CodeUnstated, "write it as a model did, or add --unstated if all were wrong", "no model answered %q; the answers were %s", answer, listed(known))
	}
	return body, nil
}

func spelled(text string) func(json.RawMessage) bool {
	return func(answer json.RawMessage) bool { return spelling.AnswerKey(answer) == spelling.Key(text) }
}

func listed(answers []json.RawMessage) string {
	var quoted []string
	for _, answer := range answers {
		quoted = append(quoted, fmt.Sprintf("%q", answerText(answer)))
	}
	slices.Sort(quoted)
	return cmp.Or(strings.Join(slices.Compact(quoted), ", "), "none")
}

// positions are those that have not been withdrawn.
func positions(view deliberatic.View) []deliberatic.ArgumentRecord {
	return slices.DeleteFunc(slices.Clone(view.Arguments), func(a deliberatic.ArgumentRecord) bool {
		return a.Kind != deliberatic.PositionKind || a.Withdrawn != 0
	})
}

// positionOf finds the position with an answer in any spelling, or nil.
func positionOf(view deliberatic.View, answer string) *deliberatic.ArgumentRecord {
	for _, p := range positions(view) {
		if spelled(answer)(p.Answer) {
			return &p
		}
	}
	return nil
}

// heldBy is the answer that a model stated or supported; empty if it has none.
func heldBy(view deliberatic.View, agent string) string {
	for _, p := range positions(view) {
		if p.Author == agent || slices.ContainsFunc(view.Arguments, func(a deliberatic.ArgumentRecord) bool {
			return a.Author == agent && a.Kind == deliberatic.SupportKind && a.Target == p.ID
		}) {
			return answerText(p.Answer)
		}
	}
	return ""
}

// Review decides a round that awaits a human: for one of its answers in any spelling, or with
// nil for none.
func Review(ctx context.Context, at Venue, round string, answer *string, reason, proofs string) (d Decision, err error) {
	err = asAsker(ctx, at, func(ctx context.Context, c *Cluster, me *client.Client) error {
		round, err := shortid.Round(ctx, me, round)
		if err != nil {
			return err
		}
		view, err := client.Query(ctx, me, deliberatic.QueryGet, deliberatic.RoundParams{Round: round})
		if err != nil {
			return err
		}
		body := deliberatic.ReviewBody{Round: round, Reason: reason}
		if answer != nil {
			p := positionOf(view, *answer)
			if p == nil {
				var held []json.RawMessage
				for _, p := range positions(view) {
					held = append(held, p.Answer)
				}
				return machine.Refuse(deliberatic.CodeMissingArgument, "choose one of "+listed(held)+", or use --reject", "no model holds %q", *answer)
			}
			body.Winner = p.ID
		}
		if _, _, err := client.Do(ctx, me, deliberatic.KindReview, body); err != nil {
			return err
		}
		if view, err = settled(ctx, c, me, round); err != nil {
			return err
		}
		d = decisionOf(view)
		d.Proof, err = c.saveProof(ctx, me, view, proofs)
		return err
	})
	return d, err
}
