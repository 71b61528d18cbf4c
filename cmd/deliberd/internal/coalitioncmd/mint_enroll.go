package coalitioncmd

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/sys/input"
)

func (a *app) coalitionEnroll() *cobra.Command {
	var e member.Enrollment
	var only []string
	cmd := &cobra.Command{
		Use:   "enroll COALITION KIND",
		Short: "Invite a business, a machine or an edge adapter, which sees less than a member",
		Long: `Invite a participant that is not a person's agent. KIND is business, machine or edge.

Such a participant never decides plans. It receives the messages addressed to it or
its roles, and of the rest only what its own tasks need. An edge only reports
observations. See "deliberd help reference/coalition".`,
		Example: `  deliberd coalition enroll 01JD0000000000000000000000 machine --name freezer
  deliberd coalition enroll 01JD0000000000000000000000 edge --source camera --only p1`,
		Args: cli.Args("COALITION", "KIND"),
		RunE: func(cmd *cobra.Command, given []string) (err error) {
			if e.Kind, err = input.Keyword(given[1], "business", "machine", "edge"); err != nil {
				return cli.Usage("KIND is business, machine or edge, not %q", given[1])
			}
			if len(only) > 0 {
				e.Scope = &coalition.Scope{Audience: coalition.Participants, Participants: only}
			}
			return a.Operator(cmd, func(ctx context.Context, o *member.Operator) error {
				made, err := o.Enroll(ctx, given[0], e)
				if err != nil {
					return err
				}
				return a.Show(made, func(w io.Writer) {
					join, roles := "coalition join", " --role "+shellWord(strings.Join(e.Roles, ","))
					if e.Kind == "machine" {
						join, roles = "mint join DIRECTORY", cli.Yes(len(e.Roles) > 0, roles)
					}
					for _, i := range made.Invitations {
						fmt.Fprintf(w, "%s joins with:\n  deliberd %s %q%s\n", cli.Visible(i.Participant), join, i.Link, roles)
					}
				})
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&e.Participant, "name", "", "the participant's name (default: its kind and a number)")
	f.StringSliceVar(&e.Roles, "role", nil, "roles that it may take (default: none)")
	f.StringSliceVar(&e.Sources, "source", nil, "sources that an edge may report: voice, camera, chat, device or document (default: all)")
	flags.Keywords(f, "source", "voice", "camera", "chat", "device", "document")
	f.StringSliceVar(&only, "only", nil, "the only participants who may see an edge's observations")
	return cli.AdminFlag(cmd)
}
