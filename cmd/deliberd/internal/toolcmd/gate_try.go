package toolcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/gate/transport"
	"github.com/deliberd/deliberd/internal/buildinfo"
)

func (a *app) gateCallCommand(o *GateOptions) *cobra.Command {
	var proofs proofFiles
	cmd := &cobra.Command{
		Use:     "call TOOL ARGUMENTS [flags] -- COMMAND...",
		Short:   "Call one tool through the gate, as an MCP client would",
		Example: `  deliberd gate call write_file '{"path":"/srv/a","content":"hi"}' --as gate -- npx -y @modelcontextprotocol/server-filesystem /srv`,
		Args:    o.beforeCommand(cli.Args("TOOL", "ARGUMENTS")),
		RunE: func(cmd *cobra.Command, given []string) error {
			defer a.warnOfEarlierProofs(&proofs)
			arguments, err := a.JSONValue("ARGUMENTS", given[1], false)
			if err != nil {
				return err
			}
			call := &mcp.CallToolParams{Name: given[0], Arguments: arguments}
			if err := proofs.check(); err != nil && !o.dryRun && a.gateWouldAsk(cmd.Context(), *o, *call) {
				return err
			}
			return a.throughGate(cmd.Context(), o, func(s *mcp.ClientSession) error {
				result, err := s.CallTool(cmd.Context(), call)
				if err != nil {
					return err
				}
				return a.showGated(result, &proofs)
			})
		},
	}
	cmd.Flags().StringVar(&proofs.path, "proof", "", "write the decision's proof to this file, for deliberd proof verify")
	return cmd
}

// gateWouldAsk is [app.wouldAsk] for a call of an MCP server, whose rule can depend on what the
// server says about the tool.
func (a *app) gateWouldAsk(ctx context.Context, o GateOptions, call mcp.CallToolParams) bool {
	o.dryRun, o.audit = true, os.DevNull
	var refused *client.Error
	err := a.throughGate(ctx, &o, func(s *mcp.ClientSession) error {
		result, err := s.CallTool(ctx, &call)
		if err == nil {
			_, refused, err = gate.ReadResult(result)
		}
		return err
	})
	if err != nil || refused == nil || refused.Code != gate.CodeDryRun {
		return false // the real run reports it
	}
	then := refused.Data["then"]
	return then != string(policy.Allow) && then != string(policy.Deny)
}

// showGated prints a tool's result with its decision, and errs if the call was not made or has failed.
func (a *app) showGated(result *mcp.CallToolResult, proofs *proofFiles) error {
	d, refused, err := gate.ReadResult(result)
	if err != nil {
		return err
	}
	err = a.Show(result, func(w io.Writer) {
		if d != nil {
			fmt.Fprintf(w, "%s %s: %s\n", d.Protocol, d.Subject, d.Outcome)
			for _, o := range d.Objections {
				fmt.Fprintln(w, " ", cli.Visible(o.String()))
			}
		}
		for _, c := range result.Content {
			if text, ok := c.(*mcp.TextContent); ok && refused == nil {
				fmt.Fprintln(a.Export(), text.Text)
			}
		}
	})
	if err == nil && d != nil {
		err = proofs.write(d)
	}
	switch {
	case err != nil:
		return err
	case refused != nil:
		return refused
	case result.IsError:
		return &client.Error{Code: "tool_failed", Message: "the call was made, and the tool has failed", Fix: "read its answer"}
	}
	return nil
}

// throughGate runs a gate, and f as its client.
func (a *app) throughGate(ctx context.Context, o *GateOptions, f func(*mcp.ClientSession) error) error {
	near, far := net.Pipe()
	served := make(chan error, 1)
	go func() {
		defer far.Close()
		served <- a.serveGate(ctx, o, transport.Streams(far, far))
	}()
	starting, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	s, err := mcp.NewClient(&mcp.Implementation{Name: "deliberd", Version: buildinfo.Read().Version}, nil).Connect(starting, &mcp.IOTransport{Reader: near, Writer: near}, nil)
	if err == nil {
		err = f(s)
	} else if gateError(err) == nil {
		fix := "see whether it runs without the gate" + cli.Yes(starting.Err() != nil, ", or wait longer with --timeout")
		err = &client.Error{Code: gate.CodeServerGone, Message: "the MCP server does not answer: " + cli.RootCause(err).Error(), Fix: fix}
	}
	_ = near.Close() // a pipe closes without fail
	return cmp.Or(<-served, gateError(err), err)
}

// gateError is the gate's refusal that a JSON-RPC error carries, or nil.
func gateError(err error) error {
	if wire, ok := errors.AsType[*jsonrpc.Error](err); ok {
		if e := (&client.Error{}); json.Unmarshal(wire.Data, e) == nil && e.Code != "" {
			return e
		}
	}
	return nil
}
