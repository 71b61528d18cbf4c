package cli

import (
	"context"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/node"
)

// AdminToken reads the token for a node's /admin routes.
func (a *App) AdminToken(cmd *cobra.Command) (string, error) {
	file, err := cmd.Flags().GetString("admin-token-file")
	if err != nil {
		return "", err
	}
	files := []string{file}
	if file == "" { // deliberd dev keeps one for all its nodes beside their configuration
		config, _ := a.configFile()
		files = []string{filepath.Join(a.Cfg.Data, node.AdminTokenFile), filepath.Join(filepath.Dir(config), node.AdminTokenFile)}
	}
	for _, f := range files {
		if token, err := input.Read(f, 4096); err == nil {
			return strings.TrimSpace(token.Trimmed()), nil
		}
	}
	return "", &UsageError{"cannot read " + strings.Join(files, " or "),
		"run it where the node's data directory is, or name the file with --admin-token-file; that of `deliberd dev` is " + DevDir + "/" + node.AdminTokenFile + " unless --dir says otherwise"}
}

// Operator makes the command's client of the /admin routes.
func (a *App) Operator(cmd *cobra.Command, f func(context.Context, *member.Operator) error) error {
	token, err := a.AdminToken(cmd)
	if err != nil {
		return err
	}
	h, err := a.HTTP()
	if err != nil {
		return err
	}
	o, err := member.NewOperator(a.Cfg.Node, token, h)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
	defer cancel()
	return f(ctx, o)
}

// HTTP is the client for hosts; nil is the usual one.
func (a *App) HTTP() (*http.Client, error) {
	if a.Cfg.CACert == "" {
		return nil, nil
	}
	return trusting(a.Cfg.CACert)
}

func AdminFlag(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().String("admin-token-file", "", "file with the node's admin token (default: admin.token in the data directory)")
	return cmd
}

// LiveNode is the first configured node of the identity's cluster, or else one that responds, or else the first.
func (a *App) LiveNode(ctx context.Context) string {
	me, _ := a.Me() // the admin token needs none
	node := a.Cfg.Node[0]
	for _, url := range a.Cfg.Node {
		c, err := a.DialTo([]string{url}, true)
		if err != nil {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		st, err := c.Status(ctx)
		if cancel(); err != nil {
			continue
		}
		if node = url; me == nil || me.Cluster == "" || me.Cluster == st.ClusterID {
			break
		}
	}
	if !strings.Contains(node, "://") {
		return "http://" + node
	}
	return node
}

// DevDir is where a development cluster lives unless told otherwise.
const DevDir = "deliberd-dev"

// TokenAdmin runs f against the first node.
func (a *App) TokenAdmin(cmd *cobra.Command, f func(context.Context, hosted.Admin) error) (err error) {
	if len(a.Cfg.Node) == 0 {
		return Usage("no node is named: add --node URL")
	}
	admin := hosted.Admin{Node: a.Cfg.Node[0]}
	if admin.Token, err = a.AdminToken(cmd); err != nil {
		return err
	}
	if admin.HTTP, err = a.HTTP(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
	defer cancel()
	return f(ctx, admin)
}
