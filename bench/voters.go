package bench

import (
	"context"

	"github.com/deliberd/deliberd/node/embedded"
)

// Size is deliberd alone with one number of voters, measured in every second restart.
type Size struct {
	Voters int     `json:"voters"`
	Loads  [2]Load `json:"loads"` // one client, and many; the rows are ordered and attested writes
}

// measureVoters uses shorter turns than the comparison, because large clusters are slow on one machine.
func (r *Report) measureVoters(ctx context.Context, restart int) error {
	o := r.Options
	sizes, _ := o.sizes() // checked before the run
	loads := []load{{clients: 1, writes: (o.Serial + 1) / 2, turns: 2}, {clients: o.Clients, writes: o.Clients * ((o.Each + 1) / 2), turns: 1}}
	for i, voters := range sizes {
		var tallies [][]tally
		err := onNewSubject(ctx, o.Scratch, embedded.Config{Nodes: voters}, func(ctx context.Context, s *subject) (err error) {
			if s.register(o.Clients); s.err() != nil {
				return s.err()
			}
			tallies, err = underEachLoad(ctx, []Cluster{s}, loads, restart/2, s.workload)
			return err
		})
		if err != nil {
			return err
		}
		if i == len(r.Sizes) {
			r.Sizes = append(r.Sizes, Size{voters, [2]Load{{Clients: 1}, {Clients: o.Clients}}})
		}
		for k, t := range tallies {
			r.Sizes[i].Loads[k].add(t)
		}
	}
	return nil
}
