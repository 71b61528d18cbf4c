package decidecmd

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/otlp"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof/evidence"
	"github.com/deliberd/deliberd/proof/report"
)

// renderers make a report, by the format's name.
var renderers = map[string]func(r *evidence.Report, font []byte) ([]byte, error){
	"pdf":  report.PDF,
	"csv":  func(r *evidence.Report, _ []byte) ([]byte, error) { return report.CSV(r) },
	"otel": func(r *evidence.Report, _ []byte) ([]byte, error) { return report.Trace(r) },
}

func (a *app) evidenceReport() *cobra.Command {
	var trusted, format, out, font, collector string
	cmd := &cobra.Command{
		Use:   "report FILE",
		Short: "Render an exported round as a PDF report, CSV table or trace, offline",
		Long: `Verify an exported round and render it as a compliance report (pdf), a table for
spreadsheets (csv) or OpenTelemetry spans in OTLP/JSON (otel). The same input always
produces the same bytes.

Without --format, the extension of --out selects the format. --otlp sends the trace
to a collector over OTLP/HTTP instead of writing it, with the headers, certificates,
compression and timeout of the OTEL_EXPORTER_OTLP_* variables.`,
		Example: "  deliberd evidence report pump.json --trust genesis.json --out pump.pdf\n  deliberd evidence report pump.json --trust genesis.json --otlp http://127.0.0.1:4318",
		Args:    cli.Args("FILE"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if format == "" && collector != "" {
				format = "otel"
			}
			if format == "" {
				format = strings.ToLower(strings.TrimPrefix(filepath.Ext(out), "."))
			}
			render := renderers[format]
			switch {
			case trusted == "":
				return cli.Usage("give the cluster's genesis with --trust: a report of what nobody has checked says nothing")
			case render == nil:
				return cli.Usage("the format is %q; use one of %s", format, strings.Join(slices.Sorted(maps.Keys(renderers)), ", "))
			case collector != "" && (format != "otel" || out != ""):
				return cli.Usage("--otlp sends a trace: give no other --format and no --out")
			}
			var r *evidence.Report
			err := a.CheckExport(given[0], func(text []byte) (err error) {
				r, err = a.verified(text, trusted)
				return err
			})
			if err != nil {
				return err
			}
			var file []byte
			if font != "" {
				if file, err = os.ReadFile(font); err != nil {
					return err
				}
			}
			text, err := render(r, file)
			if err != nil {
				return err
			}
			switch {
			case collector != "":
				return a.sendTrace(cmd, collector, text)
			case out == "":
				_, err = a.Export().Write(text)
				return err
			}
			if err := os.WriteFile(out, text, 0o644); err != nil {
				return err
			}
			return a.Show(map[string]any{"file": out, "round": r.Round.ID, "bytes": len(text)}, func(w io.Writer) { cli.Facts(w, "wrote", out, "round", r.Round.ID) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&trusted, "trust", "", "trust file or genesis file of the cluster (required)")
	f.StringVar(&format, "format", "", "output format: pdf, csv or otel (default: the extension of --out)")
	flags.Keywords(f, "format", slices.Sorted(maps.Keys(renderers))...)
	f.StringVar(&out, "out", "", "file to write (default: standard output)")
	f.StringVar(&font, "font", "", "TrueType font file for PDF text in scripts that DejaVu Sans does not cover")
	f.StringVar(&collector, "otlp", "", "send the trace to this collector, such as http://127.0.0.1:4318; env means OTEL_EXPORTER_OTLP_ENDPOINT")
	return cmd
}

// verified checks an export against a trust file or a genesis.
func (a *app) verified(text []byte, trusted string) (*evidence.Report, error) {
	voters, err := a.ReadVoters(trusted)
	if err != nil {
		return nil, err
	}
	return evidence.VerifyWith(text, voters.Genesis, voters.Verifier)
}

// sendTrace posts a trace to a collector.
func (a *app) sendTrace(cmd *cobra.Command, to string, trace []byte) error {
	collector, err := otlp.New(to, a.Cfg.CACert, os.Getenv)
	if r, ok := machine.IsRefusal(err); ok {
		return &cli.UsageError{Message: "--otlp: " + r.Message, Fix: r.Fix}
	} else if err != nil {
		return err
	}
	if cmd.Flags().Changed("timeout") || collector.Timeout == 0 {
		collector.Timeout = a.Timeout
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), collector.Timeout)
	defer cancel()
	if err := collector.Send(ctx, trace); err != nil {
		return err
	}
	return a.Show(map[string]any{"sent": collector.String()}, func(w io.Writer) { fmt.Fprintln(w, "sent to", collector) })
}
