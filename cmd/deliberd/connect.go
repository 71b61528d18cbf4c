package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// identityPath is the file of an identity: a path, or a name in the keys folder.
func (a *app) identityPath(name string) string {
	if strings.ContainsAny(name, `/\`) || strings.HasSuffix(name, ".json") {
		return name
	}
	return filepath.Join(a.cfg.Keys, name+".json")
}

// me is who acts.
func (a *app) me() (*client.Identity, error) {
	if a.cfg.As == "" {
		return nil, &client.Error{Code: client.CodeNoIdentity, Message: "this command acts for somebody, and nobody is named", Fix: "add --as NAME (or DELIBERD_AS); `deliberd agent new NAME` makes one"}
	}
	a.warnExposed(a.identityPath(a.cfg.As))
	me, err := client.ReadIdentity(a.identityPath(a.cfg.As))
	return me, a.adviseOnMissing(err, a.identityPath(a.cfg.As))
}

// dial makes a client of all configured nodes; anonymous ones can only ask for
// the status.
func (a *app) dial(anonymous bool) (*client.Client, error) { return a.dialTo(a.cfg.Node, anonymous) }

func (a *app) dialTo(nodes []string, anonymous bool, options ...client.Option) (*client.Client, error) {
	if a.cfg.Autostart && !anonymous {
		options = append(options, a.autostarting())
	}
	if a.cfg.CACert != "" {
		h, err := trusting(a.cfg.CACert)
		if err != nil {
			return nil, err
		}
		options = append(options, client.WithHTTP(h))
	}
	if a.unsigned {
		options = append(options, client.Ordered())
	}
	if !anonymous {
		me, err := a.me()
		if err != nil {
			return nil, err
		}
		options = append(options, client.As(me))
	}
	return client.New(nodes, append(options, client.AcceptRecovery(a.cfg.Recoveries...))...)
}

// trusting is an HTTP client that trusts the certificates of a PEM file too.
func trusting(file string) (*http.Client, error) {
	f, err := input.Read(file, 1<<20)
	if err != nil {
		return nil, err
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(f.Lines()) {
		return nil, usage("%s holds no PEM certificate", file)
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	return &http.Client{Transport: transport}, nil
}

// writeSecret writes a text that only its owner may read; an existing file is
// never overwritten.
func writeSecret(path, text string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return &usageError{"there is a file " + path + " already", "name another with --out, or move it away"}
	}
	if err != nil {
		return err
	}
	_, err = f.WriteString(text + "\n")
	return errors.Join(err, f.Close())
}

// call runs f with a client and the time limit of the command line.
func (a *app) call(cmd *cobra.Command, f func(ctx context.Context, c *client.Client) error) error {
	c, err := a.dial(false)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), a.timeout)
	defer cancel()
	return f(ctx, c)
}

// ask runs a query into out and prints it: as JSON as it came, else by text.
func (a *app) ask(cmd *cobra.Command, query string, params any, out any, text func()) error {
	options := stale(cmd)
	return a.call(cmd, func(ctx context.Context, c *client.Client) error {
		var raw json.RawMessage
		if err := c.Query(ctx, query, params, &raw, options...); err != nil {
			return orStale(err, options)
		}
		if a.json {
			return a.show(raw, nil)
		}
		if err := json.Unmarshal(raw, out); err != nil {
			return err
		}
		text()
		return nil
	})
}

// orStale adds to the advice of a failed read what helps without a leader.
func orStale(err error, options []client.ReadOption) error {
	var e *client.Error
	if errors.As(err, &e) && (e.Code == api.CodeNoLeader || e.Code == api.CodeTimeout) && len(options) == 0 {
		e.Fix += "; or add --stale to read what this node knows"
	}
	return err
}

// stale is what the flag --stale means to a query.
func stale(cmd *cobra.Command) []client.ReadOption {
	if on, err := cmd.Flags().GetBool("stale"); err == nil && on {
		return []client.ReadOption{client.Stale()}
	}
	return nil
}

// staleFlag lets a read answer from the node's own state.
func staleFlag(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().Bool("stale", false, "read the node's local state without contacting the leader; the result may be out of date")
	return cmd
}

// rootCause leaves out what repeats the file's name.
func rootCause(err error) error {
	for inner := errors.Unwrap(err); inner != nil; inner = errors.Unwrap(err) {
		err = inner
	}
	return err
}
