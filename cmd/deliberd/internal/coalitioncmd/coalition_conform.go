package coalitioncmd

import (
	"cmp"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/conformance"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/coalition/conform"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) coalitionConform() *cobra.Command {
	var o levelOptions
	var program []string
	cmd := &cobra.Command{
		Use:   "conform",
		Short: "Run the Coalition Protocol conformance tests against a host, member, vault or surface",
		Long: `Run the conformance tests of Coalition Protocol v0.1. The exit code is 1 unless all
pass. With --level the command prints a signed report; without it, it tests a host
and prints only the results.

The host tests create a Coalition with two members on the target, and dissolve it.

The member and vault tests start a temporary host and record what the target sends
to it. The target is the program after --, or else the running agent whose card
--target names, or else deliberd's own member. A program finds its invitation in
COALITION_INVITATION; see "deliberd help conformance" for the rest.

The surface tests run the program after --, or else deliberd's text renderer, as the
screen of a hosted member: on the host at --target, or else on a temporary one.`,
		Example: `  deliberd coalition conform --level host --target https://host.example/.well-known/agent-card.json --admin-token-file admin.token
  deliberd coalition conform --level vault --key report.pem --out report.json -- ./my-agent
  deliberd coalition conform --verify report.json`,
		Args: func(cmd *cobra.Command, given []string) error {
			if at := cmd.ArgsLenAtDash(); at >= 0 {
				given, program = given[:at], given[at:]
			}
			return cli.Args()(cmd, given)
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return a.conform(cmd, o, program) },
	}
	f := cmd.Flags()
	f.StringVar(&o.target, "target", "", "URL of the target's agent card (default for a host: the card of the first --node)")
	f.StringVar(&o.level, "level", "", "what to test, with a signed report: member, vault, host or surface")
	flags.Keywords(f, "level", conformance.LevelMember, conformance.LevelVault, conformance.LevelHost, conformance.LevelSurface)
	f.StringVar(&o.keyFile, "key", "", "Ed25519 private key in PKCS #8 PEM that signs the report (default: a new key)")
	f.StringVar(&o.out, "out", "", "file for the report (default: standard output)")
	f.StringVar(&o.address, "host-address", "127.0.0.1:0", "address of the temporary host, which the member or vault must be able to reach")
	f.DurationVar(&o.patience, "wait", time.Minute, "how long to wait for each step of the member, vault or surface")
	f.StringVar(&o.verify, "verify", "", "verify the signature of this report, and run no tests")
	return cli.AdminFlag(cmd)
}

func (a *app) conform(cmd *cobra.Command, o levelOptions, program []string) error {
	ofSurface := o.level == conformance.LevelSurface
	ofProgram := o.level == conformance.LevelMember || o.level == conformance.LevelVault || ofSurface
	switch {
	case o.verify != "":
		return a.verifyReport(o.verify)
	case !ofProgram && o.level != "" && o.level != conformance.LevelHost:
		return cli.Usage("--level is %q, not member, vault, host or surface", o.level)
	case !ofProgram && len(program) > 0:
		return cli.Usage("a program can be tested only with --level member, vault or surface")
	case o.level == "" && o.keyFile+o.out != "":
		return cli.Usage("--key and --out need --level")
	case o.patience <= 0:
		return cli.Usage("--wait must be positive")
	}
	key, err := a.reportKey(o.keyFile)
	if err != nil {
		return err
	}
	if ofProgram {
		test := a.testMember
		if ofSurface {
			test = a.testSurface
		}
		target, tests, err := test(cmd, o, program)
		if err != nil {
			return err
		}
		return a.signReport(o, key, target, tests)
	}
	target := cmp.Or(o.target, a.Cfg.Node[0]+"/.well-known/agent-card.json")
	all, err := a.testHost(cmd, target)
	if err != nil {
		return err
	}
	if o.level == "" {
		return a.showUnsigned(all)
	}
	return a.signReport(o, key, target, conformance.HostTests(all))
}

func (a *app) testHost(cmd *cobra.Command, card string) ([]conform.Finding, error) {
	token, err := a.AdminToken(cmd)
	if err != nil {
		return nil, err
	}
	h, err := a.HTTP()
	if err != nil {
		return nil, err
	}
	all, err := conform.Run(cmd.Context(), conform.Target{CardURL: card, Token: token, Client: h})
	return all, notTested(err)
}

func (a *app) showUnsigned(all []conform.Finding) error {
	failed := 0
	var found []cli.Finding
	for _, f := range all {
		one := cli.Finding{Test: f.Test, Rule: f.Rule}
		if f.Err != nil {
			one.Error = f.Err.Error()
			failed++
		}
		found = append(found, one)
	}
	if err := a.Show(found, func(w io.Writer) { cli.ShowFindings(w, found) }); err != nil || failed == 0 {
		return err
	}
	return machine.Refuse("not_conformant", "read what the host did instead, above", "the host fails %d of %d tests", failed, len(found))
}

// notTested is why there is no verdict.
func notTested(err error) error {
	var s *conform.Stopped
	if !errors.As(err, &s) {
		return err
	}
	fix := cmp.Or(member.Printable(s.Fix, 300), "try again when the host lets you")
	switch {
	case s.Status == http.StatusUnauthorized || s.Status == http.StatusForbidden:
		fix = "name the file with the token of the host's operator: --admin-token-file FILE"
	case s.Status == 0:
		fix = "check the address of the host's card: --target URL"
	}
	return machine.Refuse(cmp.Or(member.Printable(s.Code, 64), "not_tested"), fix, "%s; this is no verdict on the host", member.Printable(s.Error(), 400)).With("wait_ms", s.WaitMS)
}
