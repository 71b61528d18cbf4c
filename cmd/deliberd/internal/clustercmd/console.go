package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/netip"
	"net/url"
	"os/exec"
	"runtime"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/invitation"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// The default and the longest lifetime of a sign-in link.
const (
	LinkLife    = 15 * time.Minute
	maxLinkLife = 7 * 24 * time.Hour
)

// The scopes that a link can give its browser.
const (
	ScopePeople  = "people"
	ScopeUpgrade = "upgrade"
)

// SignInLink is a one-time link that enrols a browser.
type SignInLink struct {
	URL       string        `json:"url"`
	Principal string        `json:"principal"`
	Expires   machine.Stamp `json:"expires_ms"`
}

// ConsoleLink invites a browser of person to the console of the node at nodeURL. c signs as
// that person or as the person's operator. The browser gets the scopes, such as [ScopePeople].
func ConsoleLink(ctx context.Context, c *client.Client, nodeURL, person string, life time.Duration, scopes ...string) (SignInLink, error) {
	link, err := invitation.NewLink(ctx, c, registry.Invite{
		ID: person, LifeMS: life.Milliseconds(),
		People: slices.Contains(scopes, ScopePeople), Upgrade: slices.Contains(scopes, ScopeUpgrade),
	})
	if err != nil {
		return SignInLink{}, err
	}
	return SignInLink{link.URL(cli.ConsoleAddress(nodeURL)), person, link.Expires}, nil
}

func (a *app) consoleCommand() *cobra.Command {
	var (
		person string
		life   time.Duration
		noOpen bool
		scopes []string
	)
	cmd := &cobra.Command{
		Use:   "console",
		Short: "Print a one-time link that signs a browser in to the console, and open it",
		Long: `Print a one-time link that signs a browser in to the console, and open it.

The browser creates a key of its own, which then signs for the identity named by --as.
The link works once. Until then, anyone who has it can act as that identity.

An operator can use --person to make a link for a principal that it manages.
With --scope, the browser also acts for the operator:

  people   register, invite, grant, ungrant and revoke the operator's agents and
           humans, and name their owners
  upgrade  upgrade the cluster, while the operator's voter is the only one`,
		Example:     "  deliberd console --as kim\n  deliberd console --as ops --person kim --for 24h\n  deliberd console devices --as kim",
		Args:        cli.Args(),
		Annotations: map[string]string{cli.MethodNote: string(registry.KindInvite)},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if life < time.Second || life > maxLinkLife {
				return cli.Usage("--for is %s; a link is valid for 1s to 168h", life)
			}
			for _, scope := range scopes {
				if scope != ScopePeople && scope != ScopeUpgrade {
					return cli.Usage("--scope has %q, not people or upgrade", scope)
				}
			}
			if console := a.TeamsConsole(); console != "" {
				return &cli.UsageError{
					Message: "this laptop has only its agent's key, which cannot sign you in",
					Fix:     "open " + console + "; a browser that is signed in, or your team's lead, can sign another in",
				}
			}
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				link, err := ConsoleLink(ctx, c, a.LiveNode(ctx), cmp.Or(person, c.Me().ID), life, scopes...)
				if err != nil {
					return err
				}
				return a.showLink(link, !noOpen && link.Principal == c.Me().ID)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&person, "person", "", "principal that the link signs in, if not the one named by --as; the link is then not opened")
	f.DurationVar(&life, "for", LinkLife, "time until the link expires")
	f.BoolVar(&noOpen, "no-open", false, "print the link without opening a browser")
	f.StringSliceVar(&scopes, "scope", nil, "powers of the operator that the browser gets: people or upgrade; separate several with commas")
	flags.Keywords(f, "scope", ScopePeople, ScopeUpgrade)
	cmd.AddCommand(a.consoleDevices(), a.consoleRevoke())
	return cmd
}

func (a *app) showLink(link SignInLink, open bool) error {
	if !secureContext(link.URL) {
		fmt.Fprintln(a.Err, "warning: "+insecureConsole)
	}
	return a.Show(link, func(w io.Writer) {
		fmt.Fprintf(a.Err, "This link signs one browser in as %s. It expires at %s.\n", link.Principal, cli.Stamp(link.Expires))
		fmt.Fprintln(w, link.URL)
		if open && OpenBrowser(link.URL) != nil {
			fmt.Fprintln(a.Err, "No browser could be started; open the link yourself.")
		}
	})
}

const insecureConsole = "browsers create keys only over HTTPS or on loopback; " +
	"give the node a certificate (`deliberd help deployment#tls`), or use an SSH tunnel"

// secureContext reports whether browsers offer WebCrypto to the page at this address.
func secureContext(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	return u.Scheme == "https" || isLoopback(u.Hostname())
}

func isLoopback(host string) bool {
	ip, _ := netip.ParseAddr(host) // a name gives the zero address
	return host == "localhost" || ip.IsLoopback()
}

// OpenBrowser opens an address, and does not wait: some launchers run for as long as the browser does.
func OpenBrowser(address string) error {
	cmd := exec.Command("xdg-open", address)
	switch runtime.GOOS {
	case "darwin":
		cmd = exec.Command("open", address)
	case "windows":
		cmd = exec.Command("rundll32", "url.dll,FileProtocolHandler", address)
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	return cmd.Process.Release()
}
