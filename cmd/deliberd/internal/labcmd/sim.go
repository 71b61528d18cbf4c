package labcmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	attested "github.com/deliberd/deliberd/attest/sim"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/internal/base/canon"
	viewed "github.com/deliberd/deliberd/internal/rules/views/sim"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft/quorum"
	"github.com/deliberd/deliberd/pbft/sim"
	"github.com/deliberd/deliberd/pbft/sim/campaign"
)

// simFlags are the flags of `deliberd sim`.
type simFlags struct {
	campaign.Options
	protocol  string
	adversary []string
	replay    bool
	plan      string
	save      string
}

func (a *app) simCommand() *cobra.Command {
	var f simFlags
	kinds := make([]string, len(sim.Kinds()))
	for i, k := range sim.Kinds() {
		kinds[i] = string(k)
	}
	cmd := &cobra.Command{
		Use:   "sim",
		Short: "Test PBFT and log attestation against faults in simulated networks",
		Long: `Simulate networks of replicas under seeded schedules. Messages are dropped, delayed
and duplicated, views are partitioned, and replicas crash and restart. Of n replicas, up
to f = (n-1)/3 are Byzantine, each with up to four of these behaviors:

  ` + strings.Join(kinds[:6], ", ") + `,
  ` + strings.Join(kinds[6:], ", ") + `

A schedule counts only if it reaches a second view and includes a fault. Seed s uses
the cluster size at index s of --nodes, modulo the length of that list.

At the first violation, the command shrinks the schedule, prints it and exits with
code 1. --replay runs one seed and prints its transcript. The same seed and flags
produce the same output on every machine.

With --protocol finality, the replicas are voters that attest the decision log. A
Byzantine leader forks the log, epochs replace views, and --nodes may be as low as 1.

With --protocol views, the voters also replace Byzantine leaders by resets and hand
over to other voters. A schedule counts if it includes a fault and a reset or handover.`,
		Example: `  deliberd sim --schedules 100000
  deliberd sim --nodes 4 --adversary twins --seed 0 --seeds 1048576 --json
  deliberd sim --nodes 7 --seed 42 --replay
  deliberd sim --protocol finality
  deliberd sim --nodes 4 --excess 1 --save broken.json; deliberd sim --plan broken.json`,
		Args: cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := f.check(cmd); err != nil {
				return err
			}
			switch {
			case f.plan != "":
				plan, err := a.readPlan(f.plan)
				if err != nil {
					return err
				}
				return a.playOne(&f, plan)
			case f.replay:
				n := f.Sizes[int(uint64(f.Seed)%uint64(len(f.Sizes)))]
				mix := sim.Mix{Nodes: n, Kinds: f.Kinds, Excess: f.Excess}
				if err := mix.Check(); err != nil {
					return cli.Usage("%s", err)
				}
				plan := sim.NewPlan(f.Seed, mix)
				plan.Genuine = f.Genuine
				return a.playOne(&f, plan)
			}
			return a.campaign(cmd.Context(), &f)
		},
	}
	fl := cmd.Flags()
	fl.StringVar(&f.protocol, "protocol", "pbft", "protocol to simulate: pbft, finality or views")
	fl.Int64Var(&f.Seed, "seed", 1, "first seed")
	fl.Int64Var(&f.Schedules, "schedules", 100_000, "run until at least this many schedules have counted")
	fl.Int64Var(&f.Seeds, "seeds", 0, "run exactly this many seeds, whether or not their schedules count")
	fl.IntSliceVar(&f.Sizes, "nodes", sim.Sizes(), "cluster sizes to simulate")
	fl.StringSliceVar(&f.adversary, "adversary", []string{"all"}, "Byzantine behaviors to use: names from the list above, all or none")
	fl.IntVar(&f.Excess, "excess", 0, "number of Byzantine replicas beyond f; violations are then expected")
	fl.BoolVar(&f.Genuine, "ed25519", false, "use real Ed25519 signatures, which is about ten times slower")
	fl.IntVar(&f.Workers, "workers", 0, "number of schedules to run in parallel (default: one per core)")
	fl.DurationVar(&f.Every, "every", 10*time.Second, "interval between progress lines")
	fl.BoolVar(&f.replay, "replay", false, "run only --seed and print its transcript")
	fl.StringVar(&f.plan, "plan", "", "run the plan in this file and print its transcript")
	fl.StringVar(&f.save, "save", "", "on a violation, write the shrunk plan to this file")
	flags.Lower(fl, "protocol", "adversary")
	return cmd
}

// choose reads --protocol.
func (f *simFlags) choose(cmd *cobra.Command) error {
	sizes := f.Sizes
	switch f.protocol {
	case "pbft":
		f.Player = campaign.PBFT
	case "finality":
		f.Player = func(nodes int, _ bool) campaign.Player { return attested.NewPlayer(nodes) }
		sizes = attested.Sizes()
	case "views":
		f.Player = func(int, bool) campaign.Player { return viewed.NewPlayer() }
		sizes = viewed.Sizes()
	default:
		return cli.Usage("--protocol is pbft, finality or views")
	}
	if !cmd.Flags().Changed("nodes") {
		f.Sizes = sizes
	}
	if f.Genuine && f.protocol != "pbft" {
		return cli.Usage("--protocol %s has no --ed25519", f.protocol)
	}
	return nil
}

// check refuses flags that cannot be, or that would be ignored, and reads --adversary.
func (f *simFlags) check(cmd *cobra.Command) error {
	if err := f.choose(cmd); err != nil {
		return err
	}
	mode, ignored := "", []string(nil)
	switch {
	case f.plan != "":
		mode, ignored = "--plan plays what is in the file", []string{"seed", "replay", "schedules", "seeds", "nodes", "adversary", "excess", "ed25519", "workers", "every", "save"}
	case f.replay:
		mode, ignored = "--replay plays --seed alone", []string{"schedules", "seeds", "workers", "every", "save"}
	case cmd.Flags().Changed("seeds"):
		mode, ignored = "--seeds says how much is played", []string{"schedules"}
	}
	for _, name := range ignored {
		if cmd.Flags().Changed(name) {
			return cli.Usage("%s: leave --%s away", mode, name)
		}
	}
	if cmd.Flags().Changed("plan") && f.plan == "" {
		return cli.Usage("--plan needs a file")
	}
	switch most := int64(sim.MaxSeed / 2); {
	case f.Schedules < 1:
		return cli.Usage("--schedules is at least 1")
	case cmd.Flags().Changed("seeds") && (f.Seeds < 1 || f.Seeds > most):
		return cli.Usage("--seeds is from 1 to %d", most)
	case f.Seed < -sim.MaxSeed || f.Seed > most:
		return cli.Usage("--seed is from %d to %d", -sim.MaxSeed, most)
	case f.Excess < 0:
		return cli.Usage("--excess is not below 0")
	case f.Workers < 0:
		return cli.Usage("--workers is not below 0")
	case f.Every <= 0:
		return cli.Usage("--every is longer than 0")
	}
	if f.Seeds > 0 {
		f.Schedules = 0
	}
	return f.kinds()
}

// kinds reads --adversary.
func (f *simFlags) kinds() error {
	if len(f.Sizes) == 0 {
		return cli.Usage("--nodes needs a size")
	}
	for _, name := range f.adversary {
		switch {
		case name == "all":
			f.Kinds = append(f.Kinds, sim.Kinds()...)
		case name == "none" && len(f.adversary) == 1:
		case slices.Contains(sim.Kinds(), sim.Kind(name)):
			f.Kinds = append(f.Kinds, sim.Kind(name))
		default:
			var names []string
			for _, k := range sim.Kinds() {
				names = append(names, string(k))
			}
			fix := "name some of " + strings.Join(names, ", ") + "; or all, or none by itself"
			return machine.Refuse("usage", fix, "no adversary is called %q", name)
		}
	}
	if f.Excess > 0 && len(f.Kinds) == 0 {
		return cli.Usage("--excess needs an adversary")
	}
	return nil
}

// readPlan reads the plan in a file.
func (a *app) readPlan(name string) (plan sim.Plan, err error) {
	plan, err = cli.ReadWith(a.Source(), name, sim.ParsePlan)
	if r, ok := machine.IsRefusal(err); ok {
		return plan, machine.Refuse("usage", r.Fix, "%s", r.Message)
	}
	if err != nil {
		return plan, cli.Usage("%s", err)
	}
	return plan, nil
}

// writable refuses a file that cannot be written, and leaves it as it is.
func writable(name string) error {
	_, err := os.Lstat(name)
	missing := os.IsNotExist(err)
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return cli.Usage("--save: %s", err)
	}
	if err := f.Close(); err != nil || !missing {
		return err
	}
	return os.Remove(name)
}

// expected says of a plan with too many liars that its violation is no wonder.
func expected(p sim.Plan) string {
	if f := quorum.F(p.Nodes); len(p.Liars) > f {
		return fmt.Sprintf(" This was to be expected: of %d members %d lie, more than the %d that the committee tolerates.", p.Nodes, len(p.Liars), f)
	}
	return ""
}

// SimReport is what a campaign printed as JSON.
type SimReport struct {
	campaign.Report
	Smallest   *sim.Plan `json:"smallest,omitempty"` // of the first violation
	Saved      string    `json:"saved,omitempty"`    // the file that holds it
	Transcript string    `json:"transcript,omitempty"`
}

// campaign plays until all is done, the first violation or an interruption.
func (a *app) campaign(ctx context.Context, f *simFlags) error {
	if os.Getenv("GOGC") == "" {
		defer debug.SetGCPercent(debug.SetGCPercent(1600)) // schedules are short and leave little behind
	}
	if f.save != "" {
		if err := writable(f.save); err != nil {
			return err
		}
	}
	f.Progress = func(r campaign.Report) {
		of := ""
		if f.Schedules > 0 {
			of = fmt.Sprintf(" of %d", f.Schedules)
		}
		fmt.Fprintf(a.Err, "%d%s schedules, %.0f a minute, next seed %d\n", r.Schedules, of, r.PerMinute, r.NextSeed)
	}
	report, err := campaign.Run(ctx, f.Options)
	if err != nil {
		return cli.Usage("%s", err)
	}
	out := SimReport{Report: report}
	var refusal error
	if len(report.Violations) > 0 {
		first := report.Violations[0]
		player := f.Player(first.Nodes, f.Genuine)
		small := player.Shrink(first.Plan)
		result := player.Play(small, true)
		out.Smallest, out.Transcript = &small, result.Transcript
		violation := first.Violation
		if result.Violation != nil { // played twice it may go another way
			violation = *result.Violation
		}
		refusal = machine.Refuse("violation", fmt.Sprintf("play it as it was before it was made small: deliberd sim --nodes %d --seed %d --replay, with the same --protocol, --adversary and --excess", first.Nodes, first.Seed),
			"Seed %d with %d nodes, made small, violates %s: %s.%s", first.Seed, first.Nodes, violation.Oracle, violation.Detail, expected(small))
		if f.save != "" {
			text, err := canon.Marshal(small)
			if err != nil {
				return err
			}
			if err := os.WriteFile(f.save, text, 0o644); err != nil {
				return err
			}
			out.Saved = f.save
		}
	}
	if err := a.Show(out, func(w io.Writer) { printCampaign(w, &out) }); err != nil {
		return err
	}
	if refusal != nil {
		return refusal
	}
	if ctx.Err() != nil {
		return machine.Refuse("interrupted", fmt.Sprintf("continue with --seed %d", report.NextSeed), "the campaign was interrupted after %d schedules", report.Schedules)
	}
	return nil
}

func printCampaign(w io.Writer, r *SimReport) {
	seeds := "none"
	if r.NextSeed > r.FirstSeed {
		seeds = fmt.Sprintf("%d to %d", r.FirstSeed, r.NextSeed-1)
	}
	if beyond := r.Played - (r.NextSeed - r.FirstSeed); beyond > 0 {
		seeds += fmt.Sprintf(", and %d beyond", beyond)
	}
	cli.Facts(w, "schedules", cli.Number(r.Schedules), "seeds", seeds, "a minute", fmt.Sprintf("%.0f", r.PerMinute),
		"faults", cli.Number(r.Faults), "messages", cli.Number(r.Messages), "played twice", cli.Number(r.Rechecked), "violations", cli.Number(len(r.Violations)))
	var rows [][]string
	for _, k := range sim.Kinds() {
		if r.Adversary[k] > 0 {
			rows = append(rows, []string{string(k), cli.Number(r.Adversary[k])})
		}
	}
	if len(rows) > 0 {
		fmt.Fprintln(w)
		cli.Table(w, "", []string{"ADVERSARY", "SCHEDULES"}, rows)
	}
	if r.Transcript != "" {
		fmt.Fprintf(w, "\n%s\n", r.Transcript)
	}
	if r.Saved != "" {
		fmt.Fprintf(w, "The plan is in %s: deliberd sim --plan %s plays it, with the same --protocol.\n", r.Saved, r.Saved)
	}
}

// playOne plays one plan and prints what happened.
func (a *app) playOne(f *simFlags, plan sim.Plan) error {
	if err := plan.Check(); err != nil {
		return err
	}
	result := f.Player(plan.Nodes, plan.Genuine).Play(plan, true)
	decided := ""
	if result.Decided != 0 {
		decided = string(rune(result.Decided))
	}
	err := a.Show(map[string]any{
		"plan": plan, "violation": result.Violation, "decided": decided, "views": result.Views + 1, "faults": result.Faults, "ticks": result.Ticks,
		"messages": result.Messages, "fingerprint": fmt.Sprintf("%016x", result.Fingerprint), "transcript": result.Transcript,
	}, func(w io.Writer) {
		fmt.Fprint(w, result.Transcript)
		cli.Facts(w, "decided", decided, "views", cli.Number(result.Views+1), "faults", cli.Number(result.Faults), "ticks", cli.Number(result.Ticks), "fingerprint", fmt.Sprintf("%016x", result.Fingerprint))
	})
	if err == nil && result.Violation != nil {
		return machine.Refuse("violation", "read the transcript: the line VIOLATION is where it went wrong", "the plan violates %s: %s.%s", result.Violation.Oracle, result.Violation.Detail, expected(plan))
	}
	return err
}
