package bench

import (
	"context"
	"fmt"

	"github.com/deliberd/deliberd/node/embedded"
)

// Size is deliberd alone with one number of voters, measured in every second restart.
type Size struct {
	Voters int     `json:"voters"`
	Loads  [2]Load `json:"loads"` // one client, and many; the rows are ordered and attested writes
}

// voterCPU is the CPU time of one voter for an attested write of many clients; empty if that size was not measured.
func (r *Report) voterCPU(voters int) Estimate {
	for _, s := range r.Sizes {
		if s.Voters == voters {
			return s.Loads[1].row(attestedName).CPU.scaled(1 / float64(voters))
		}
	}
	return Estimate{}
}

// voterGrowth is voterCPU relative to a cluster of [Nodes].
func (r *Report) voterGrowth(voters int) Estimate { return r.voterCPU(voters).over(r.voterCPU(Nodes)) }

// measureVoters uses fewer turns than the comparison, because large clusters are slow on one machine.
func (r *Report) measureVoters(ctx context.Context, restart int) error {
	o := r.Options
	sizes, _ := o.sizes() // checked before the run
	loads := []load{{clients: 1, writes: (o.Serial + 1) / 2, turns: 2}, {clients: o.Clients, writes: o.Clients * o.Each, turns: 1}}
	for i, voters := range sizes {
		var tallies [][]tally
		err := onNewSubject(ctx, fmt.Sprintf("%d voters", voters), o.Scratch, embedded.Config{Nodes: voters}, func(ctx context.Context, s *subject) (err error) {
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
