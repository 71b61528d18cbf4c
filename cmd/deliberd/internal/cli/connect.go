package cli

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/redial"
	"github.com/deliberd/deliberd/machine"
)

// Dial makes a client of all configured nodes; anonymous ones can only ask for
// the status.
func (a *App) Dial(anonymous bool) (*client.Client, error) {
	if anonymous {
		return a.DialTo(a.Cfg.Node, true)
	}
	return a.DialTo(a.currentNodes(), false)
}

// DialToWrite makes a client that verifies the responses to its writes wherever that is possible.
func (a *App) DialToWrite() (*client.Client, error) {
	return a.DialTo(a.currentNodes(), false, client.ProvenIfPossible(func(reason error) {
		why := Visible(reason.Error())
		if client.CodeOf(reason) == machine.CodeRevoked {
			why = "the key that signed the request can no longer read, which is expected if the request has ended it (revoked)"
		}
		if !a.JSONErrors() {
			fmt.Fprintf(a.Err, "note: this result is the node's word, and could not be verified: %s\n", why)
		}
	}))
}

func (a *App) DialTo(nodes []string, anonymous bool, options ...client.Option) (*client.Client, error) {
	if a.Timeout > DefaultTimeout { // the user wants to wait out an outage
		options = append([]client.Option{client.WithPatience(a.Timeout)}, options...)
	}
	if a.Cfg.Autostart && !anonymous {
		options = append(options, a.autostarting())
	}
	if a.Cfg.CACert != "" {
		h, err := trusting(a.Cfg.CACert)
		if err != nil {
			return nil, err
		}
		options = append(options, client.WithHTTP(h))
	}
	if a.Unsigned {
		options = append(options, client.Ordered())
	}
	if !anonymous {
		me, err := a.Me()
		if err != nil {
			return nil, err
		}
		options = append(options, client.As(me))
	}
	return client.New(nodes, append(options, client.AcceptRecovery(a.Cfg.Recoveries...))...)
}

// Transport reaches other servers than nodes, and trusts the certificates of --cacert too.
func (a *App) Transport() (http.RoundTripper, error) {
	if a.Cfg.CACert == "" {
		return http.DefaultTransport, nil
	}
	h, err := trusting(a.Cfg.CACert)
	if err != nil {
		return nil, err
	}
	return h.Transport, nil
}

// trusting is an HTTP client that trusts the certificates of a list of PEM files too.
func trusting(files string) (*http.Client, error) {
	roots, _, err := input.Authorities(files)
	if errors.Is(err, input.ErrNoCertificate) {
		return nil, Usage("%v", err)
	} else if err != nil {
		return nil, err
	}
	transport := redial.Transport(http.DefaultTransport.(*http.Transport))
	transport.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	return &http.Client{Transport: transport}, nil
}

// WriteSecret writes a text that only its owner may read; an existing file is
// never overwritten.
func WriteSecret(path, text string) error {
	err := disk.WriteNew(path, []byte(text+"\n"), 0o600)
	if errors.Is(err, fs.ErrExist) {
		return &UsageError{"there is a file " + path + " already", "name another with --out, or move it away"}
	}
	return err
}

// DefaultTimeout is that of --timeout. With it, a command reports a cluster that cannot serve after the client's own patience.
const DefaultTimeout = 30 * time.Second

// Call runs f with a client and the time limit of the command line.
func (a *App) Call(cmd *cobra.Command, f func(ctx context.Context, c *client.Client) error) error {
	c, err := a.DialToWrite()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
	defer cancel()
	return f(ctx, c)
}

// Ask runs a query into out and prints it: as JSON as it came, else by text.
func (a *App) Ask(cmd *cobra.Command, query string, params any, out any, text func()) error {
	options := Stale(cmd)
	return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		var raw json.RawMessage
		if err := c.Query(ctx, query, params, &raw, options...); err != nil {
			return a.OrStale(cmd, err)
		}
		if a.JSON {
			return a.Show(raw, nil)
		}
		if err := json.Unmarshal(raw, out); err != nil {
			return err
		}
		text()
		return nil
	})
}

// OrStale adds to the advice of a failed read what helps without a leader, if the command can work without one.
func (a *App) OrStale(cmd *cobra.Command, err error) error {
	const hint = "; or add --stale to read what this node knows"
	if a.Answering || cmd.Flags().Lookup("stale") == nil || len(Stale(cmd)) > 0 {
		return err
	}
	var e *client.Error
	if errors.As(err, &e) && (e.Code == api.CodeNoLeader || e.Code == api.CodeTimeout) {
		e.Fix = strings.TrimSuffix(e.Fix, hint) + hint // a read within this one may have added it
	}
	return err
}

// Stale is what the flag --stale means to a query.
func Stale(cmd *cobra.Command) []client.ReadOption {
	if on, err := cmd.Flags().GetBool("stale"); err == nil && on {
		return []client.ReadOption{client.Stale()}
	}
	return nil
}

// StaleFlag lets a read answer from the node's own state.
func StaleFlag(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().Bool("stale", false, "read the node's local state without contacting the leader; the result may be out of date")
	return cmd
}

// RootCause leaves out what repeats the file's name.
func RootCause(err error) error {
	for inner := errors.Unwrap(err); inner != nil; inner = errors.Unwrap(err) {
		err = inner
	}
	return err
}
