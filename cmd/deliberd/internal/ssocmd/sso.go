// Package ssocmd has the commands that set up and run single sign-on.
package ssocmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/sso"
)

type app struct{ *cli.App }

// Commands returns this package's top-level command.
func Commands(shared *cli.App) []*cobra.Command {
	a := &app{shared}
	group := cli.Group("sso", "Sign people in to the console through an OpenID Connect provider",
		"  deliberd sso setup sso.yaml --as ops\n  deliberd sso run sso.yaml", a.setupCommand(), a.runCommand())
	return cli.InGroup(cli.GroupPeople, group)
}

const fileHelp = `FILE is YAML with these keys. Its paths start at its own directory.

  issuer               the provider's issuer URL
  client_id            a confidential client there, whose redirect URI is URL/callback
  client_secret_file   file with that client's secret
  url                  the service's public address, without a path
  consoles             the addresses at which people open the console
  groups               for each group that may sign in: grants, a list of domain
                       patterns, and optionally people: true
  groups_claim         the claim that has the groups (default groups)
  scopes               scopes to ask for, besides openid and profile
  device_life          how long a sign-in lasts, 1m to 24h (default 20h)
  team                 the record whose policy laptops get (default: the only one)
  data                 directory of the service's keys and records (default sso-data)
  listen               host:port (default 127.0.0.1:7710)
  tls_cert, tls_key    PEM files; without them, put a proxy with TLS in front
  insecure_http        true allows a listen address beyond loopback without TLS`

func (a *app) setupCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "setup FILE",
		Short: "Give the single sign-on service its own keys, as an operator",
		Long: `Give the single sign-on service its own keys, as an operator.

This registers OPERATOR::sso, or a numbered successor if that has been revoked.
It writes two secrets into the data directory: a device
key with the scope people, and the key from which people's ids are derived. Copy FILE and
that directory to the service's machine, which needs no operator's key.

Running it again changes nothing, unless the device has been revoked.

` + fileHelp,
		Example: "  deliberd sso setup sso.yaml --as ops",
		Args:    cli.Args("FILE"),
		RunE: func(cmd *cobra.Command, given []string) error {
			cfg, err := sso.ReadConfig(given[0])
			if err != nil {
				return err
			}
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error { return a.setUp(ctx, c, cfg, given[0]) })
		},
	}
}

func (a *app) setUp(ctx context.Context, operator *client.Client, cfg sso.Config, file string) error {
	dial := func(me *client.Identity) (*client.Client, error) { return a.DialTo(a.Cfg.Node, true, client.As(me)) }
	installed, err := sso.SetUp(ctx, operator, dial, cfg.Data)
	if err != nil {
		return err
	}
	if installed.Unchanged {
		a.NoteUnchanged("%s holds a working key already", cfg.Data)
	}
	result := struct {
		sso.Installed
		Data        string `json:"data"`
		RedirectURI string `json:"redirect_uri"`
	}{installed, cfg.Data, cfg.CallbackURL()}
	return a.Show(result, func(w io.Writer) {
		cli.Facts(w, "service", installed.ID, "key", installed.KID, "data", cfg.Data, "redirect URI", cfg.CallbackURL())
		fmt.Fprintf(a.Err, "Next: set sso_url: %s on the nodes, move %s, the client's secret and %s to the service's machine,\n"+
			"and there run `deliberd sso run`. Back up %[3]s: people's ids depend on it.\n", cfg.URL, file, cfg.Data)
	})
}

func (a *app) runCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "run FILE",
		Short: "Serve single sign-on until interrupted",
		Long: `Serve single sign-on until interrupted. Run "deliberd sso setup" first.

The service calls the nodes at the consoles' addresses, unless --node names others.
--cacert adds certificate authorities for the nodes and the provider.

` + fileHelp,
		Example: "  deliberd sso run sso.yaml",
		Args:    cli.Args("FILE"),
		RunE:    func(cmd *cobra.Command, given []string) error { return a.serve(cmd.Context(), given[0]) },
	}
}

func (a *app) serve(ctx context.Context, file string) error {
	cfg, err := sso.ReadConfig(file)
	if err != nil {
		return err
	}
	service, err := a.open(ctx, cfg)
	if err != nil {
		return err
	}
	listener, err := sso.Listen(cfg)
	if err != nil {
		return err
	}
	defer listener.Close()
	address := listener.Addr().String()
	err = a.Show(map[string]string{"url": cfg.URL, "listen": address}, func(w io.Writer) {
		cli.Facts(w, "url", cfg.URL, "listening on", address)
	})
	if err != nil {
		return err
	}
	return service.Serve(ctx, listener)
}

func (a *app) open(ctx context.Context, cfg sso.Config) (*sso.Service, error) {
	me, err := sso.ReadIdentity(cfg.Data)
	if err != nil {
		return nil, err
	}
	nodes := cfg.Consoles
	if a.Cfg.Source["node"] != "" {
		nodes = a.Cfg.Node
	}
	cluster, err := a.DialTo(nodes, true, client.As(me))
	if err != nil {
		return nil, err
	}
	transport, err := a.Transport()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	return sso.New(ctx, cfg, cluster, transport, a.Logger())
}
