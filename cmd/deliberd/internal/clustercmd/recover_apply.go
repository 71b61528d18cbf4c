package clustercmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) recoverApply() *cobra.Command {
	return withRecord(&cobra.Command{
		Use:   "apply RECORD",
		Short: "Apply a fully signed recovery record at the survivors",
		Long: `Apply a fully signed recovery record at every node in --node. All survivors must be running.
The command needs no token or identity, and is safe to repeat.`,
		Example: "  deliberd recover apply recovery.json --node https://a.example,https://b.example",
	}, a.applyRecord)
}

// applyRecord hands a record to all configured nodes at once. These may include the lost
// ones, so failures do not matter once every survivor has confirmed it.
func (a *app) applyRecord(cmd *cobra.Command, file string, r *recovery.Record) error {
	if err := r.Check(r.Epoch); err != nil {
		return err
	}
	if len(a.Cfg.Node) == 0 {
		return cli.Usage("no node is named: add --node URL")
	}
	type result struct {
		url, node string
		err       error
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
	defer cancel()
	results := make(chan result, len(a.Cfg.Node))
	for _, url := range a.Cfg.Node {
		go func() {
			node, err := a.applyAt(ctx, url, r)
			results <- result{url, node, err}
		}()
	}
	var applied []string
	var failed []result
	for range a.Cfg.Node {
		if got := <-results; got.err != nil {
			failed = append(failed, got)
		} else if !slices.Contains(applied, got.node) {
			applied = append(applied, got.node)
		}
		if slices.Sort(applied); len(applied) == len(r.Closings) {
			return a.showRecord(file, r, applied)
		}
	}
	if len(failed) == 0 {
		return a.showRecord(file, r, applied)
	}
	for _, f := range failed[:len(failed)-1] {
		fmt.Fprintf(a.Err, "%s: %s\n", f.url, cli.Visible(cli.Describe(f.err).Message))
	}
	last := failed[len(failed)-1] // a lost node fails first
	e := a.DescribeTyped(last.err)
	e.Message = fmt.Sprintf("%d of %d survivors have applied %s; %s: %s", len(applied), len(r.Closings), file, last.url, e.Message)
	return e
}

// applyAt returns the ID of the survivor that has applied the record.
func (a *app) applyAt(ctx context.Context, url string, r *recovery.Record) (string, error) {
	text, err := a.post(ctx, url, recovery.ApplyPath, "", r.Encode())
	if err != nil {
		return "", err
	}
	var applied recovery.Applied
	if json.Unmarshal(text, &applied) != nil || !slices.Contains(r.Survivors(), applied.Node) {
		return "", machine.Refuse(client.CodeBadAnswer, "check the node's address", "the response is not that of a survivor")
	}
	return applied.Node, nil
}

// post sends a request to one node, and returns the response's body.
func (a *app) post(ctx context.Context, node, path, token string, body []byte) ([]byte, error) {
	var text []byte
	res, err := a.request(ctx, http.MethodPost, node, path, token, body)
	if err == nil {
		defer res.Close()
		text, err = io.ReadAll(io.LimitReader(res, canon.MaxBytes))
	}
	if err != nil && ctx.Err() != nil {
		return nil, machine.Refuse(api.CodeTimeout, "see the node's log, and run the command again with a longer --timeout", "no response within %s", a.Timeout)
	}
	return text, err
}
