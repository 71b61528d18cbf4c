package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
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
to a collector over OTLP/HTTP instead of writing it.`,
		Example: "  deliberd evidence report pump.json --trust genesis.json --out pump.pdf\n  deliberd evidence report pump.json --trust genesis.json --otlp http://127.0.0.1:4318",
		Args:    args("FILE"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if format == "" && collector != "" {
				format = "otel"
			}
			if format == "" {
				format = strings.TrimPrefix(filepath.Ext(out), ".")
			}
			render := renderers[format]
			switch {
			case trusted == "":
				return usage("give the cluster's genesis with --trust: a report of what nobody has checked says nothing")
			case render == nil:
				return usage("the format is %q; use one of %s", format, strings.Join(slices.Sorted(maps.Keys(renderers)), ", "))
			case collector != "" && (format != "otel" || out != ""):
				return usage("--otlp sends a trace: give no other --format and no --out")
			}
			text, err := a.readInput(given[0])
			if err != nil {
				return err
			}
			r, err := a.verified(text, trusted)
			if err != nil {
				return err
			}
			var file []byte
			if font != "" {
				if file, err = os.ReadFile(font); err != nil {
					return err
				}
			}
			if text, err = render(r, file); err != nil {
				return err
			}
			switch {
			case collector != "":
				return a.sendTrace(cmd.Context(), collector, text)
			case out == "":
				_, err = a.out.Write(text)
				return err
			}
			if err := os.WriteFile(out, text, 0o644); err != nil {
				return err
			}
			return a.show(map[string]any{"file": out, "round": r.Round.ID, "bytes": len(text)}, func(w io.Writer) { facts(w, "wrote", out, "round", r.Round.ID) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&trusted, "trust", "", "trusted genesis file of the cluster (required)")
	f.StringVar(&format, "format", "", "output format: pdf, csv or otel (default: the extension of --out)")
	f.StringVar(&out, "out", "", "file to write (default: standard output)")
	f.StringVar(&font, "font", "", "TrueType font file for PDF text in scripts that DejaVu Sans does not cover")
	f.StringVar(&collector, "otlp", "", "send the trace to this collector, such as http://127.0.0.1:4318")
	return cmd
}

// verified checks an export against a file with the genesis.
func (a *app) verified(text []byte, trusted string) (*evidence.Report, error) {
	genesis, err := a.readInput(trusted)
	if err != nil {
		return nil, err
	}
	g, err := membership.ParseGenesis(genesis)
	if err != nil {
		return nil, err
	}
	return evidence.Verify(text, g)
}

// codeCollector is the refusal of a trace that a collector did not take.
const codeCollector = "collector_refuses"

// sendTrace posts a trace as OTLP over HTTP says.
func (a *app) sendTrace(ctx context.Context, to string, trace []byte) error {
	at, err := url.Parse(to)
	if err != nil || at.Host == "" || at.Scheme != "http" && at.Scheme != "https" {
		return usage("--otlp is %q; give the address of a collector, such as http://127.0.0.1:4318", to)
	}
	if !strings.HasSuffix(at.Path, "/v1/traces") {
		at = at.JoinPath("v1", "traces")
	}
	ctx, cancel := context.WithTimeout(ctx, a.timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, at.String(), bytes.NewReader(trace))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	client, err := a.http()
	if err != nil {
		return err
	}
	if client == nil {
		client = http.DefaultClient
	}
	res, err := client.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = res.Body.Close() }()
	said, err := io.ReadAll(io.LimitReader(res.Body, 1<<16))
	if err != nil {
		return err
	}
	var answer struct {
		PartialSuccess struct {
			RejectedSpans json.Number `json:"rejectedSpans"`
			ErrorMessage  string      `json:"errorMessage"`
		} `json:"partialSuccess"`
	}
	_ = json.Unmarshal(said, &answer) // an empty answer, or one in another form, is a success too
	if n := answer.PartialSuccess.RejectedSpans; res.StatusCode/100 != 2 || n != "" && n != "0" {
		return machine.Refuse(codeCollector, "see the collector's log", "%s answers %s: %s", at, res.Status, line(string(said), 200))
	}
	return a.show(map[string]any{"sent": at.String()}, func(w io.Writer) { fmt.Fprintln(w, "sent to", at) })
}
