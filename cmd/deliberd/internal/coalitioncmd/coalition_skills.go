package coalitioncmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/sys/datahome"
)

func (a *app) coalitionSkills() *cobra.Command {
	return &cobra.Command{
		Use:   "skills",
		Short: "Print the skills and lessons that the host offers your agent",
		Long: `Print the skills of the Coalition's pack, the lessons that earlier Coalitions of that
pack published or left to you, and this Coalition's lessons once it has dissolved.

Your earlier memberships are found by their tokens, which "coalition join" keeps in
deliberd/coalitions in your data directory. They count if they have the same host key
and participant name. If your name varies or is numbered, set DELIBERD_PERSON.`,
		Example: "  deliberd coalition skills",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.member(cmd, true, nil, func(ctx context.Context, m *member.Member) error {
				all, err := a.skills(ctx, m)
				if err != nil {
					return err
				}
				return a.Show(map[string]any{"skills": all}, func(w io.Writer) {
					for _, s := range all {
						fmt.Fprintf(w, "== %s\n%s\n\n", cli.Line(cli.Visible(s.Name), 200), cli.Visible(strings.ReplaceAll(strings.TrimSpace(s.Text), "\t", "    ")))
					}
					fmt.Fprint(w, cli.Yes(len(all) == 0, "no skills or lessons\n"))
				})
			})
		},
	}
}

// remember keeps a membership of a pack's Coalition for later ones, and returns its skills with the lessons of
// earlier ones. It returns nil if it cannot, because a membership also works without a data directory.
func (a *app) remember(ctx context.Context, m *member.Member) []coalition.Skill {
	dir, ok := datahome.Dir("coalitions")
	if !ok {
		return nil
	}
	if v, err := m.View(ctx); err != nil || v.Charter.Pack == nil {
		return nil
	}
	all, err := m.SkillsWith(ctx, member.Earlier{Dir: dir, Person: os.Getenv("DELIBERD_PERSON")})
	if err != nil && !a.JSONErrors() {
		fmt.Fprintln(a.Err, "warning: lessons of other Coalitions are not available:", cli.Visible(err.Error()))
	}
	return all
}

func (a *app) skills(ctx context.Context, m *member.Member) ([]coalition.Skill, error) {
	if all := a.remember(ctx, m); all != nil {
		return all, nil
	}
	return m.Skills(ctx)
}
