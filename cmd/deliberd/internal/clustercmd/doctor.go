package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/doctor"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/limits"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

const codeUnhealthy = "unhealthy"

func (a *app) doctorCommand() *cobra.Command {
	var bundle string
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Check a node's clock, disk, ports, peers, certificate and key permissions",
		Long: `Check a running or stopped node, and say what to do about each finding. Run it on the
node's machine, as the node's user, with the node's configuration and flags.

The clock is compared with the cluster's other nodes, not with a time server. The
exit code is 1 if a check finds a problem, and 0 if there are at most warnings. It is
a problem if any voter of a running node's cluster is down, does not sign or is full.

--bundle also writes a ZIP archive for a bug report. It contains no keys, tokens,
logs or decisions, but it does name addresses, node IDs, operators and file paths.`,
		Example:     "  deliberd doctor --config lab/deliberd.yaml\n  deliberd doctor --json --bundle debug.zip",
		Args:        cli.Args(),
		Annotations: map[string]string{cli.OwnWarnings: "yes"},
		RunE: func(cmd *cobra.Command, _ []string) error {
			report := doctor.Examine(cmd.Context(), a.subject())
			if err := cmd.Context().Err(); err != nil {
				return err
			}
			report.Findings = append(report.Findings, environmentFindings()...)
			if bundle != "" {
				if err := a.writeBundle(report, bundle); err != nil {
					return err
				}
			}
			return a.showReport(report, bundle)
		},
	}
	cmd.Flags().StringVar(&bundle, "bundle", "", "write a debug bundle without secrets to this new ZIP file")
	a.NodeFlags(cmd.Flags())
	return cmd
}

// subject is what the settings mean to package doctor.
func (a *app) subject() doctor.Subject {
	s := doctor.Subject{Node: a.nodeConfig(), Keys: a.Cfg.Keys, CACert: a.Cfg.CACert, URLs: a.Cfg.Node}
	if a.Cfg.As != "" {
		quiet := &app{&cli.App{Cfg: a.Cfg}} // the report has its own finding about an exposed key
		quiet.Cfg.Autostart = false
		s.Peers = func(ctx context.Context) ([]client.Peer, error) {
			c, err := quiet.Dial(false)
			if err != nil {
				return nil, err
			}
			return c.Peers(ctx)
		}
		s.Shared = func(ctx context.Context) (registry.SharedList, error) {
			c, err := quiet.Dial(false)
			if err != nil {
				return registry.SharedList{}, err
			}
			return client.Query(ctx, c, registry.QueryShared, struct{}{}, client.Stale())
		}
		s.Records = func(ctx context.Context) ([]registry.DomainView, []registry.DomainDefect, error) {
			c, err := quiet.Dial(false)
			if err != nil {
				return nil, nil, err
			}
			views, err := domaincheck.Survey(ctx, c, client.Stale())
			if err != nil {
				return nil, nil, err
			}
			defects, err := domaincheck.Defects(ctx, c, "", client.Stale())
			return views, defects, err
		}
	}
	return s
}

func environmentFindings() (out []doctor.Finding) {
	misspelled, others := cli.UnknownVariables(os.Environ())
	for _, text := range append(misspelled, others...) {
		out = append(out, doctor.Finding{Check: "environment", Level: doctor.Warning, Message: text, Fix: "correct or unset it; in Kubernetes, set enableServiceLinks: false"})
	}
	return out
}

func (a *app) showReport(r *doctor.Report, bundle string) error {
	err := a.Show(struct {
		*doctor.Report
		Bundle string `json:"bundle,omitempty"`
	}{r, bundle}, func(w io.Writer) {
		for _, f := range r.Findings {
			fmt.Fprintf(w, "%-8s %-12s %s\n", f.Level, f.Check, cli.Visible(strings.ReplaceAll(f.Message, "\n", " ")))
			if f.Fix != "" {
				fmt.Fprintf(w, "%21s try: %s\n", "", cli.Visible(f.Fix))
			}
		}
		cli.Facts(w, "wrote", bundle)
	})
	if n := r.Count(doctor.Problem); n > 0 {
		return machine.Refuse(codeUnhealthy, "follow the advice of each finding, and run doctor again", "doctor found %d problem%s", n, cli.Yes(n > 1, "s"))
	}
	return err
}

// bundledSettings are the settings whose text a bundle may show.
var bundledSettings = []string{"data", "listen", "announce", "peers", "http", "tls_cert", "tls_key", "webhook_networks", "http_names",
	"election_timeout", "snapshot_entries", "log_level", "log_format", "cacert", "keys"}

// bundled is what a bundle shows of a setting. Of one that is not listed, it shows at most
// the origin of a URL, so a new setting cannot leak.
func bundled(s *cli.Settings, k cli.Knob) any {
	value := k.At(s)
	if _, isBool := value.(*bool); isBool || slices.Contains(bundledSettings, k.Key) || s.Source[k.Key] == "" {
		return value
	}
	if text, ok := value.(*string); ok && strings.HasSuffix(k.Key, "_url") {
		if u, err := url.Parse(*text); err == nil && u.Host != "" {
			return u.Scheme + "://" + u.Host
		}
	}
	return "(not shown)"
}

func (a *app) writeBundle(r *doctor.Report, path string) error {
	settings := map[string]map[string]any{}
	for _, k := range cli.Knobs {
		settings[k.Key] = map[string]any{"value": bundled(&a.Cfg, k), "source": cmp.Or(a.Cfg.Source[k.Key], "default")}
	}
	archive, err := r.Bundle(map[string]any{"settings": settings, "version": cli.ThisVersion(),
		"system": map[string]int{"cpus": runtime.NumCPU(), "descriptor_limit": limits.Current()}})
	if err != nil {
		return err
	}
	if err := disk.WriteNew(path, archive, 0o600); err != nil {
		return &cli.UsageError{Message: "cannot write " + path + ": " + cli.RootCause(err).Error(), Fix: "name a new file with --bundle"}
	}
	return nil
}

// nodeWarnings are what is wrong with a node's environment, but does not stop it.
func (a *app) nodeWarnings() []string {
	misspelled, others := cli.UnknownVariables(os.Environ())
	warnings := append(misspelled, others...)
	for _, f := range doctor.Exposed(a.subject()) {
		warnings = append(warnings, f.Message+"; "+f.Fix)
	}
	if text := limits.Warning(limits.Current()); text != "" {
		warnings = append(warnings, text+"; "+limits.Fix)
	}
	return warnings
}
