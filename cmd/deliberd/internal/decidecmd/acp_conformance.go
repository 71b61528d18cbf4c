package decidecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/acp/conform"
	"github.com/deliberd/deliberd/api/acphttp"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

const participantsForm = `{"domain": …, "other_domain": …, "author": TOKEN, "first": TOKEN, "second": TOKEN, "human": TOKEN, "outsider": TOKEN}`

func (a *app) acpConformance() *cobra.Command {
	var target conform.Target
	var file string
	var nodes int
	cmd := &cobra.Command{
		Use:   "conformance",
		Short: "Run the ACP conformance tests against an HTTP server",
		Long: `Test an ACP server over HTTP against the 18 conformance requirements in section
17 of the ACP RFC. The exit code is 1 if any of them fails.

Without --url, the command starts a temporary cluster and tests it. With --url,
it tests any server that implements the HTTP binding in "deliberd help reference/acp", acting
as the participants listed in the --participants file:

  ` + participantsForm + `

The outsider must have authority 1 and trust 1 in other_domain only, and the
other participants in domain only. The test proposals remain on the server.`,
		Example: "  deliberd acp conformance\n  deliberd acp conformance --url https://host.example/acp/v1 --participants participants.json --json",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case (target.URL == "") != (file == ""):
				return cli.Usage("--url and --participants go together; the file holds %s", participantsForm)
			case target.URL != "" && cmd.Flags().Changed("nodes"):
				return cli.Usage("--nodes and --url exclude each other")
			case nodes < 1 || nodes > embedded.MaxNodes:
				return cli.Usage("--nodes is %d: give 1 to %d", nodes, embedded.MaxNodes)
			case target.Wait < time.Second || target.Wait > 5*time.Minute:
				return cli.Usage("--wait is %s: give 1s to 5m", target.Wait)
			case target.URL == "":
				return a.testOwnCluster(cmd.Context(), target, nodes)
			}
			return a.testServer(cmd.Context(), target, file)
		},
	}
	f := cmd.Flags()
	f.StringVar(&target.URL, "url", "", "base URL of the server's ACP API (default: start a temporary cluster)")
	f.StringVar(&file, "participants", "", "JSON file with the domains and bearer tokens to use with --url")
	f.IntVar(&nodes, "nodes", 4, "number of nodes in the temporary cluster")
	f.BoolVar(&target.BasicOnly, "basic", false, "test only the ten requirements of the Basic level")
	f.DurationVar(&target.Wait, "wait", time.Minute, "maximum wait for a response or an expiry, 1s to 5m; use at least twice the server's expiry sweep interval")
	return cmd
}

func (a *app) testServer(ctx context.Context, target conform.Target, file string) error {
	f, err := a.Source().File(file, input.MaxValue)
	if err = cmp.Or(err, f.CheckJSON()); err != nil {
		return err
	}
	if err := f.JSON(&target.Participants); err != nil {
		return machine.Refuse("bad_participants", "write "+participantsForm, "%v", err)
	}
	if target.Client, err = a.HTTP(); err != nil {
		return err
	}
	return a.reportConformance(ctx, target)
}

func (a *app) testOwnCluster(ctx context.Context, target conform.Target, nodes int) error {
	defer interrupt.CleansUp("stopping the test cluster")()
	dir, err := os.MkdirTemp("", "deliberd-conformance-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	cluster, err := embedded.Start(ctx, embedded.Config{Nodes: nodes, Dir: dir, HTTP: "127.0.0.1:0", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	defer cluster.Close()
	target.Client = &http.Client{Transport: &http.Transport{}}
	defer target.Client.CloseIdleConnections()
	node := cluster.Node(0)
	operator, err := client.New([]string{node.URL()}, client.As(cluster.Operator()), client.WithHTTP(target.Client), client.WithPatience(time.Minute))
	if err != nil {
		return err
	}
	enroll := func(id string, kind machine.PrincipalKind, domain string) (token string) {
		if err == nil {
			token, err = enrollHosted(ctx, operator, node.Tokens(), id, kind, domain)
		}
		return token
	}
	const domain, other = "conformance", "conformance-other"
	target.URL, target.Participants = node.URL()+acphttp.Path, conform.Participants{
		Domain: domain, OtherDomain: other, Author: enroll("author", machine.Agent, domain),
		First: enroll("first", machine.Agent, domain), Second: enroll("second", machine.Agent, domain),
		Human: enroll("human", machine.Human, domain), Outsider: enroll("outsider", machine.Agent, other),
	}
	if err != nil {
		return err
	}
	return a.reportConformance(ctx, target)
}

// enrollHosted registers a principal with full authority and trust in a domain, and returns its token.
func enrollHosted(ctx context.Context, operator *client.Client, tokens *hosted.Store, id string, kind machine.PrincipalKind, domain string) (string, error) {
	me, err := client.NewIdentity(id)
	if err != nil {
		return "", err
	}
	me.Cluster = operator.Me().Cluster
	register, err := registry.NewRegister(me.Cluster, operator.Me().ID, id, kind, id, me.Key())
	if err != nil {
		return "", err
	}
	if _, _, err := client.Do(ctx, operator, registry.KindRegister, register); err != nil {
		return "", err
	}
	full := registry.NewDecimal("1")
	if _, _, err := client.Do(ctx, operator, registry.KindGrant, registry.Grant{Principal: id, Pattern: domain, Authority: full, Trust: full}); err != nil {
		return "", err
	}
	issued, err := tokens.Issue(ctx, id, me, 0)
	return issued.Token, err
}

func (a *app) reportConformance(ctx context.Context, target conform.Target) error {
	report, err := conform.Run(ctx, target)
	if s, ok := errors.AsType[*conform.Stopped](err); ok {
		return machine.Refuse(s.Code, s.Fix, "%s; this is no verdict on the server", cli.Visible(cli.Line(s.Message, 600)))
	}
	if err != nil {
		return err
	}
	err = a.Show(report, func(w io.Writer) {
		var found []cli.Finding
		for _, f := range report.Findings {
			found = append(found, cli.Finding{Test: f.Line, Rule: f.Rule + " (§" + f.Section + ")", Error: f.Error})
		}
		cli.ShowFindings(w, found)
		fmt.Fprintf(w, "%d of %d lines pass; conformance: %s\n", report.Passed, len(found), report.Level)
	})
	if err != nil || report.Failed == 0 {
		return err
	}
	return machine.Refuse("not_conformant", "compare what the server did with `deliberd help reference/acp`", "the server fails %d of %d lines", report.Failed, len(report.Findings))
}
