package coalitioncmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/audit"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) stewardCommand() *cobra.Command {
	var spec, rules, address string
	var cost float64
	cmd := &cobra.Command{
		Use:   "steward",
		Short: "Serve a language model's audit of Coalition messages, for steward_url",
		Long: `Serve the Steward's model audit. A language model checks each Coalition message that
has text against rules in plain language. Set steward_url on every node to the URL
that this command prints.

The model sees every such message, whatever its scope. Before it serves, the command
checks that the model judges the rules' examples correctly. See "deliberd help host".`,
		Example: "  deliberd steward --model llama3.2\n  deliberd steward --model llama3.2 --rules rules.yaml",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !(cost >= 0 && cost <= 1e6) {
				return cli.Usage("--cost must be from 0 to 1000000")
			}
			auditor, err := a.auditor(spec, rules)
			if err != nil {
				return err
			}
			auditor.Cost = uint64(math.Ceil(cost * 1e6))
			listener, err := listenLocally(address)
			if err != nil {
				return err
			}
			defer listener.Close()
			if err := auditor.CheckExamples(cmd.Context()); err != nil {
				return err
			}
			url := "http://" + listener.Addr().String() + "/"
			if err := a.Show(map[string]string{"steward_url": url}, func(w io.Writer) { fmt.Fprintln(w, "steward_url:", url) }); err != nil {
				return err
			}
			server := &http.Server{Handler: auditor.Handler(cmd.Context(), a.Logger()), ReadHeaderTimeout: 5 * time.Second, IdleTimeout: 2 * time.Minute}
			defer context.AfterFunc(cmd.Context(), func() { server.Close() })()
			if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
				return err
			}
			return nil
		},
	}
	f := cmd.Flags()
	f.StringVar(&spec, "model", "", "language model that audits, as `NAME[@BASE_URL]` (required)")
	f.StringVar(&rules, "rules", "", "YAML file with rules that replace the three default ones")
	flags.Number(f, &cost, "cost", 0, "what one audit is charged to a Coalition's budget, in minor units such as cents; once that is spent, its messages pass unaudited")
	f.StringVar(&address, "address", "127.0.0.1:7690", "loopback address to listen on (host:port)")
	return cmd
}

func (a *app) auditor(name, rulesFile string) (*audit.Auditor, error) {
	if name == "" {
		return nil, &cli.UsageError{Message: "the audit needs a language model", Fix: "add --model NAME[@BASE_URL]; `deliberd help reference/agents` lists servers and keys"}
	}
	spec, err := llm.ParseSpec(name)
	if err != nil {
		return nil, err
	}
	var declared struct {
		Rules []audit.Rule `yaml:"rules"`
	}
	if rulesFile == "" {
		declared.Rules = audit.Defaults()
	} else if file, err := a.Source().File(rulesFile, 1<<20); err != nil {
		return nil, err
	} else if err := file.YAML(&declared); err != nil {
		return nil, err
	}
	return audit.New(llm.New(spec, llm.Options{Timeout: 2 * time.Minute}), declared.Rules)
}

// listenLocally refuses other addresses than loopback: the service has neither TLS nor authentication.
func listenLocally(address string) (net.Listener, error) {
	host, _, _ := net.SplitHostPort(address) // "" if it is no address
	if host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return nil, &cli.UsageError{Message: fmt.Sprintf("--address %q is not a loopback address with a port", address), Fix: "run one audit beside each node, or put it behind a proxy with TLS and authentication"}
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, machine.Refuse(door.CodeBadAddress, "choose another port with --address", "%v", err)
	}
	return listener, nil
}
