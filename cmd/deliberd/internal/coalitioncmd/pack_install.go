package coalitioncmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/packdir"
)

func (a *app) packInstall() *cobra.Command {
	var trusted string
	cmd := cli.Does(a.App, host.KindInstallPack, "install DIRECTORY", "  deliberd pack install workshop --as operator",
		func(given []string) (host.InstallPack, error) {
			files, err := packdir.Read(given[0])
			var p *pack.Source
			if err == nil {
				p, err = pack.Load(files)
			}
			if _, signed := files[pack.SignatureFile]; err == nil && (signed || trusted != "") {
				_, err = verifyPack(files, trusted)
			}
			if err != nil {
				return host.InstallPack{}, a.packError(given[0], err)
			}
			return host.InstallPack{Pack: p.Text}, nil
		},
		func(p host.InstalledPack) {
			cli.Facts(a.Out, "installed", p.Name+" "+p.Version, "hash", p.Hash)
			fmt.Fprintf(a.Out, "next: deliberd coalition create GOAL --pack %s --deciders p1,p2\n", p.Name)
		})
	cmd.Long = `Validate a pack and install it on every node of the cluster. Only an operator may.

An installed version never changes: to change a pack, raise its version. Only the
operator that first installed a name adds versions. Another operator installs the same
content to make that version the default of its own Coalitions.

If the pack has a pack.sig, the signature must match. Evals, the acceptance journey and
connector programs are not installed.`
	trustedKeyFlag(cmd, &trusted)
	return cmd
}

func (a *app) packList() *cobra.Command {
	return cli.Asks(a.App, host.QueryPacks, "list", "  deliberd pack list --as operator", func([]string) (struct{}, error) { return struct{}{}, nil }, func(all host.InstalledPacks) {
		var rows [][]string
		for _, p := range all.Packs {
			rows = append(rows, []string{p.Name, p.Version, cli.Line(p.Hash, 13), strings.Join(p.Roles, ", "), cli.Stamp(p.At), p.By})
		}
		cli.Table(a.Out, "no packs are installed", []string{"NAME", "VERSION", "HASH", "ROLES", "INSTALLED", "BY"}, rows)
	})
}

// withPack binds a charter to NAME[@VERSION]. The host fills in the version and the roles that it lacks.
func withPack(c *coalition.Charter, named string, ownRoles bool) {
	name, version, _ := strings.Cut(named, "@")
	if c.Pack = (&coalition.Pack{Name: name, Version: version}); !ownRoles {
		c.Roles = nil
	}
}

// showBound prints the invitations to a Coalition with a pack, in which members must name a role.
func (a *app) showBound(ctx context.Context, o *member.Operator, made member.Invited) error {
	var shown host.Shown
	if raw, err := o.Coalitions(ctx, made.CoalitionID); err != nil || json.Unmarshal(raw, &shown) != nil || shown.Pack == nil {
		return a.showInvited(made) // the invitations must not be lost
	}
	return a.Show(made, func(w io.Writer) {
		cli.Facts(w, "Coalition", made.CoalitionID, "pack", shown.Pack.Name+" "+shown.Pack.Version, "roles", strings.Join(shown.Roles, ", "))
		for _, i := range made.Invitations {
			fmt.Fprintf(w, "%s joins with:\n  deliberd coalition join %q --role ROLE\n", i.Participant, i.Link)
		}
	})
}
