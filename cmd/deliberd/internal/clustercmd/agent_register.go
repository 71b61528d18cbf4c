package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/keyrequest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/registry"
)

// keySource is where a new principal's key comes from. At most one field is set.
type keySource struct {
	request, identity string // files
	none              bool
}

func (a *app) agentRegister() *cobra.Command {
	var body registry.Register
	var from keySource
	var asksIn string
	cmd := &cobra.Command{
		Use:         "register ID",
		Annotations: map[string]string{cli.MethodNote: string(registry.KindRegister)},
		Short:       "Register an agent or a human (operators only)",
		Long: `Register an agent or a human. Whoever will hold the key runs "agent new", and sends
you the request that it writes. The request has no secret. Compare the key that this
command prints with the one that they saw.

A person who signs only in a browser needs no key: use --no-key, and send them a link
from "console --person". For an identity in your own keys directory, give only the ID.`,
		Example: `  deliberd agent register grace --kind human --name "Grace H." --request grace.request --as ops
  deliberd agent register grace-laptop --owner grace --request grace-laptop.request --as ops
  deliberd agent register kim --no-key --as ops
  deliberd agent register ada --as ops`,
		Args: cli.Args("ID"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if body.ID = given[0]; body.Kind == machine.Operator {
				return &cli.UsageError{
					Message: "operators are added by approval, not registered",
					Fix:     "run `deliberd operator new " + body.ID + "`, then `deliberd operator add`",
				}
			}
			if asksIn != "" && !schema.DomainPattern.Match(asksIn) {
				return cli.Usage("--asks-in is %q, not a domain such as shop.deploy or a pattern such as shop.*", asksIn)
			}
			if from.none && !cmd.Flags().Changed("kind") && body.Owner == "" {
				body.Kind = machine.Human
			}
			from, err := a.chooseKey(from, body.ID)
			if err != nil {
				return err
			}
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				if err := a.register(ctx, c, body, from); err != nil || asksIn == "" {
					return err
				}
				return a.letAsk(ctx, cmd, c, body.ID, asksIn)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar((*string)(&body.Kind), "kind", "agent", "kind of principal: agent or human")
	f.StringVar(&body.Name, "name", "", "display name")
	f.StringVar(&body.Owner, "owner", "", "person who owns the agent; revoking that person revokes the agent")
	f.StringVar(&from.request, "request", "", "request that 'agent new' has written, with the public key")
	f.StringVar(&from.identity, "key", "", "identity file, if you hold the key yourself (default: ID.json in the keys directory)")
	f.StringVar(&asksIn, "asks-in", "", "domain in which it may ask but not vote: a grant with authority 0 and trust 0")
	f.BoolVar(&from.none, "no-key", false, "register a person without a key, who signs in with a link")
	return cmd
}

// chooseKey settles the default: the identity in the keys directory, or else a request there.
func (a *app) chooseKey(from keySource, id string) (keySource, error) {
	own := a.IdentityPath(cli.FileName(id))
	switch {
	case from.request != "" && from.identity != "", from.none && from.request+from.identity != "":
		return from, cli.Usage("give only one of --request, --key and --no-key")
	case from != keySource{}:
		return from, nil
	case !cli.Exists(own) && cli.Exists(keyrequest.Path(own)):
		return keySource{request: keyrequest.Path(own)}, nil
	}
	return keySource{identity: own}, nil
}

// withKey completes the body of a registration.
func (a *app) withKey(ctx context.Context, c *client.Client, body registry.Register, from keySource) (registry.Register, error) {
	switch {
	case from.none:
		return body, nil
	case from.request != "":
		r, err := a.readRequest(ctx, c, from.request, body.ID)
		return r.Registration(body), err
	}
	them, err := client.ReadIdentity(from.identity)
	if code := client.CodeOf(err); code == client.CodeNoIdentity || code == "bad_identity" {
		err = cli.Advise(err, "have the key's holder run `deliberd agent new %s`, and give its request with --request", body.ID)
	}
	if err != nil {
		return body, err
	}
	if them.ID != body.ID {
		return body, cli.Usage("%s is the identity of %s, not of %s", from.identity, them.ID, body.ID)
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return body, err
	}
	r, err := keyrequest.Of(them, cluster, c.Me().ID)
	return r.Registration(body), err
}

func (a *app) register(ctx context.Context, c *client.Client, body registry.Register, from keySource) error {
	body, err := a.withKey(ctx, c, body, from)
	if err != nil {
		return err
	}
	pin := func() error {
		cluster, err := c.Cluster(ctx)
		if err != nil || from.identity == "" {
			return err
		}
		return cli.PinIdentity(from.identity, cluster)
	}
	text := func(r registry.Registered) {
		fmt.Fprintf(a.Out, "registered %s as %s%s%s\n", body.ID, body.Kind,
			cli.Yes(body.Owner != "", " of "+body.Owner), cli.Yes(from.request != "", ", with the key "+r.KID))
		if from.none {
			fmt.Fprintf(a.Out, "next, for a link that signs a browser in: deliberd console --person %s\n", body.ID)
		}
	}
	err = cli.RegisteredAlready(ctx, c, body)
	if done, ok := errors.AsType[cli.InPlace[registry.Registered]](err); ok {
		return errors.Join(pin(), done.Show(a.App, text))
	}
	if err != nil {
		return err
	}
	result, answer, err := client.Do(ctx, c, registry.KindRegister, body)
	if err != nil {
		return err
	}
	if err := pin(); err != nil {
		return err
	}
	return a.Show(answer, func(io.Writer) { text(result) })
}

// letAsk grants a pattern without a vote. It keeps a grant that is there, so a repeated command takes nothing away.
func (a *app) letAsk(ctx context.Context, cmd *cobra.Command, c *client.Client, id, pattern string) error {
	v, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: id})
	if err != nil || slices.ContainsFunc(v.Grants, func(g machine.Grant) bool { return g.Pattern == pattern }) {
		return err
	}
	zero := registry.NewDecimal("0")
	g, _, err := client.Do(ctx, c, registry.KindGrant, registry.Grant{Principal: id, Pattern: pattern, Authority: zero, Trust: zero})
	if err == nil && !a.JSON {
		a.printGranted(cmd, g)
	}
	return err
}

// rotateTo gives another principal the key of a request.
func (a *app) rotateTo(ctx context.Context, c *client.Client, id, path string) error {
	r, err := a.readRequest(ctx, c, path, id)
	if err != nil {
		return err
	}
	result, answer, err := client.Do(ctx, c, registry.KindRotate, r.Rotation())
	if err != nil {
		return err
	}
	return a.Show(answer, func(w io.Writer) { cli.Facts(w, "rotated", id, "key", result.KID) })
}

func (a *app) agentOwn() *cobra.Command {
	cmd := cli.Does(a.App, registry.KindOwn, "own ID PERSON", "  deliberd agent own grace-laptop grace --as ops",
		func(given []string) (registry.Own, error) { return registry.Own{ID: given[0], Owner: given[1]}, nil },
		func(o registry.Own) { fmt.Fprintf(a.Out, "%s owns %s\n", o.Owner, o.ID) },
		cli.OwnedAlready)
	cmd.Long = `Name the person who owns an agent that has no owner yet. Both must belong to the same
operator. Revoking the person then revokes the agent, and a domain's rule can require
or exclude the owner's approval. The owner cannot be changed afterwards.`
	return cmd
}
