package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/coalition/conform"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/machine"
)

// finding is a [conform.Finding] as --json shows it.
type finding struct {
	Test  string `json:"test"`
	Rule  string `json:"rule"`
	Error string `json:"error,omitempty"`
}

func (a *app) coalitionConform() *cobra.Command {
	var target string
	cmd := &cobra.Command{
		Use:   "conform",
		Short: "Run the Coalition Protocol conformance tests against a host",
		Long: `Run the host conformance tests of Coalition Protocol v0.1 over HTTP. The tests
create a Coalition with two members on the host and then dissolve it. The exit code
is 1 if the host fails a test.`,
		Example: "  deliberd coalition conform --target https://host.example/.well-known/agent-card.json --admin-token-file admin.token",
		Args:    args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			token, err := a.adminToken(cmd)
			if err != nil {
				return err
			}
			h, err := a.http()
			if err != nil {
				return err
			}
			failed := 0
			var found []finding
			all, err := conform.Run(cmd.Context(), conform.Target{CardURL: cmp.Or(target, a.cfg.Node[0]+"/.well-known/agent-card.json"), Token: token, Client: h})
			if err != nil {
				return notTested(err)
			}
			for _, f := range all {
				one := finding{Test: f.Test, Rule: f.Rule}
				if f.Err != nil {
					one.Error = f.Err.Error()
					failed++
				}
				found = append(found, one)
			}
			if err := a.show(found, func(w io.Writer) { showFindings(w, found) }); err != nil || failed == 0 {
				return err
			}
			return machine.Refuse("not_conformant", "read what the host did instead, above", "the host fails %d of %d tests", failed, len(found))
		},
	}
	cmd.Flags().StringVar(&target, "target", "", "URL of the host's agent card (default: the card of the first --node)")
	return adminFlag(cmd)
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

func showFindings(w io.Writer, found []finding) {
	for _, f := range found {
		if f.Error == "" {
			fmt.Fprintf(w, "%s  pass  %s\n", f.Test, f.Rule)
		} else {
			fmt.Fprintf(w, "%s  FAIL  %s: %s\n", f.Test, f.Rule, member.Printable(f.Error, 600))
		}
	}
}
