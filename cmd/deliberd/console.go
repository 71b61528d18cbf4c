package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"net/netip"
	"net/url"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// The default and the longest lifetime of a sign-in link.
const (
	linkLife    = 15 * time.Minute
	maxLinkLife = 7 * 24 * time.Hour
)

// signInLink is a one-time link that enrols a browser.
type signInLink struct {
	URL       string        `json:"url"`
	Principal string        `json:"principal"`
	Expires   machine.Stamp `json:"expires_ms"`
}

// consoleLink invites a browser of person to the console of the node at nodeURL. c signs as
// that person or as the person's operator.
//
// The link's token is the invitation key's seed, the first 4 bytes of the cluster id, and the
// person's id. It is in the URL's fragment, which a browser never sends.
func consoleLink(ctx context.Context, c *client.Client, nodeURL, person string, life time.Duration) (signInLink, error) {
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return signInLink{}, err
	}
	prefix, err := hex.DecodeString(fmt.Sprintf("%.8s", cluster))
	if err != nil {
		return signInLink{}, fmt.Errorf("cluster id: %w", err)
	}
	key, err := sign.NewKey(rand.Reader)
	if err != nil {
		return signInLink{}, err
	}
	held, err := registry.NewHeldKey(cluster, person, key)
	if err != nil {
		return signInLink{}, err
	}
	invited, _, err := client.Do(ctx, c, registry.KindInvite, registry.Invite{ID: person, HeldKey: held, LifeMS: life.Milliseconds()})
	if client.CodeOf(err) == machine.CodeUnknownKind {
		err = advice{err, "the console needs state-machine version 2: run this build on every node, and see `deliberd upgrade`"}
	}
	if err != nil {
		return signInLink{}, err
	}
	token := base64.RawURLEncoding.EncodeToString(slices.Concat(key.Seed(), prefix, []byte(person)))
	return signInLink{strings.TrimSuffix(nodeURL, "/") + "/#/enrol/" + token, person, invited.Expires}, nil
}

func (a *app) consoleCommand() *cobra.Command {
	var (
		person string
		life   time.Duration
		noOpen bool
	)
	cmd := &cobra.Command{
		Use:   "console",
		Short: "Print a one-time link that signs a browser in to the console, and open it",
		Long: `Print a one-time link that signs a browser in to the console, and open it.

The browser creates a key of its own, which then signs for the identity named by --as.
The link works once. Until then, anyone who has it can act as that identity.

An operator can use --person to make a link for a principal that it manages.`,
		Example:     "  deliberd console --as kim\n  deliberd console --as ops --person kim --for 24h\n  deliberd console devices --as kim",
		Args:        args(),
		Annotations: map[string]string{methodNote: string(registry.KindInvite)},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if life < time.Second || life > maxLinkLife {
				return usage("--for is %s; a link is valid for 1s to 168h", life)
			}
			return a.call(cmd, func(ctx context.Context, c *client.Client) error {
				link, err := consoleLink(ctx, c, a.liveNode(ctx), cmp.Or(person, c.Me().ID), life)
				if err != nil {
					return err
				}
				return a.showLink(link, !noOpen && link.Principal == c.Me().ID)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&person, "person", "", "principal that the link signs in, if not the one named by --as; the link is then not opened")
	f.DurationVar(&life, "for", linkLife, "time until the link expires")
	f.BoolVar(&noOpen, "no-open", false, "print the link without opening a browser")
	cmd.AddCommand(a.consoleDevices(), a.consoleRevoke())
	return cmd
}

// liveNode is the first configured node that responds, or else the first.
func (a *app) liveNode(ctx context.Context) string {
	responds := func(node string) bool {
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		c, err := a.dialTo([]string{node}, true)
		if err == nil {
			_, err = c.Status(ctx)
		}
		return err == nil
	}
	node := a.cfg.Node[max(slices.IndexFunc(a.cfg.Node, responds), 0)]
	if !strings.Contains(node, "://") {
		return "http://" + node
	}
	return node
}

func (a *app) showLink(link signInLink, open bool) error {
	if !secureContext(link.URL) {
		fmt.Fprintln(a.err, "warning: browsers create keys only over HTTPS or on loopback; give the node a certificate (docs/deployment.md#tls), or use an SSH tunnel")
	}
	return a.show(link, func(w io.Writer) {
		fmt.Fprintf(a.err, "This link signs one browser in as %s. It expires at %s.\n", link.Principal, stamp(link.Expires))
		fmt.Fprintln(w, link.URL)
		if open && openBrowser(link.URL) != nil {
			fmt.Fprintln(a.err, "No browser could be started; open the link yourself.")
		}
	})
}

// secureContext reports whether browsers offer WebCrypto to the page at this address.
func secureContext(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	ip, _ := netip.ParseAddr(u.Hostname()) // a name gives the zero address
	return u.Scheme == "https" || u.Hostname() == "localhost" || ip.IsLoopback()
}

// openBrowser does not wait: some launchers run for as long as the browser does.
func openBrowser(address string) error {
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
