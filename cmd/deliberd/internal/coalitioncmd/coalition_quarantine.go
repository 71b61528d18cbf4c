package coalitioncmd

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition/member"
)

func (a *app) coalitionQuarantine() *cobra.Command {
	var q member.Quarantine
	cmd := &cobra.Command{
		Use:   "quarantine COALITION PARTICIPANT",
		Short: "Stop a participant's talk and offers, or release the participant",
		Long: `Have the host refuse a participant's talk, observations, offers and comparisons,
for example because its agent floods the others. In a room only talk is refused.

The participant still reads, decides, commits, withdraws and leaves, so a
quarantine cannot change a decision. All members see it in the log.`,
		Example: `  deliberd coalition quarantine dinner p2 --reason "repeats itself"
  deliberd coalition quarantine dinner p2 --release`,
		Args: cli.Args("COALITION", "PARTICIPANT"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return a.Operator(cmd, func(ctx context.Context, o *member.Operator) error {
				q.Participant = given[1]
				seq, err := o.Quarantine(ctx, given[0], q)
				if err != nil {
					return err
				}
				done := "quarantined"
				if q.Release {
					done = "released"
				}
				result := map[string]any{"participant": q.Participant, "quarantined": !q.Release, "seq": seq}
				return a.Show(result, func(w io.Writer) {
					cli.Facts(w, done, member.Printable(q.Participant, 128), "entry", cli.Number(seq))
				})
			})
		},
	}
	cmd.Flags().StringVar(&q.Reason, "reason", "", "one line that all members see")
	cmd.Flags().BoolVar(&q.Release, "release", false, "end the quarantine")
	return cli.AdminFlag(cmd)
}
