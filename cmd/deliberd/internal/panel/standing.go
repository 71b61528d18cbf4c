package panel

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

// Standing is a model's record.
type Standing struct {
	Agent    string  `json:"agent"`
	Weight   float64 `json:"weight"`   // of its voice under merit and track-record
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
			if strings.HasPrefix(id.ID, evaluatorPrefix) {
				continue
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
