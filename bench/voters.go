package bench

import (
	"context"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/embedded"
)

// Size is deliberd alone with one number of voters, measured in every second restart.
type Size struct {
	Voters int     `json:"voters"`
	Loads  [2]Load `json:"loads"` // one client, and many; the rows are ordered and attested writes
}

// UnsteadySize is a number of voters that has no figures, because its measurement failed with [CodeUnsteady].
type UnsteadySize struct {
	Voters int    `json:"voters"`
	Reason string `json:"reason"`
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
	loads := []load{{clients: 1, writes: (o.Serial + 1) / 2, turns: 2}, {clients: o.Clients, writes: o.Clients * o.Each, turns: 1}}
	return r.addSizes(func(voters int) (tallies [][]tally, _ error) {
		err := onNewSubject(ctx, fmt.Sprintf("%d voters", voters), o.Scratch, embedded.Config{Nodes: voters}, func(ctx context.Context, s *subject) (err error) {
			if s.register(o.Clients); s.err() != nil {
				return s.err()
			}
			tallies, err = underEachLoad(ctx, []Cluster{s}, loads, restart/2, s.workload)
			return err
		})
		return tallies, err
	})
}

// addSizes adds one restart of each size. A large cluster that is unsteady is given up for the whole run, and loses its
// earlier values, because those would come only from the restarts in which the machine was fast.
func (r *Report) addSizes(measure func(voters int) ([][]tally, error)) error {
	sizes, _ := r.Options.sizes() // checked before the run
	for _, voters := range sizes {
		if slices.ContainsFunc(r.Unsteady, func(u UnsteadySize) bool { return u.Voters == voters }) {
			continue
		}
		same := func(s Size) bool { return s.Voters == voters }
		tallies, err := measure(voters)
		if refusal, ok := machine.IsRefusal(err); ok && refusal.Code == CodeUnsteady && voters > Nodes {
			r.Sizes = slices.DeleteFunc(r.Sizes, same)
			r.Unsteady = append(r.Unsteady, UnsteadySize{voters, refusal.Message})
			continue
		}
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(r.Sizes, same) {
			r.Sizes = append(r.Sizes, Size{voters, [2]Load{{Clients: 1}, {Clients: r.Options.Clients}}})
		}
		size := &r.Sizes[slices.IndexFunc(r.Sizes, same)]
		for k, t := range tallies {
			size.Loads[k].add(t)
		}
	}
	return nil
}
