package decidecmd

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

// agentReputation is the first release's name of `reputation show`.
func (a *app) agentReputation() *cobra.Command {
	cmd := a.reputationShow()
	cmd.Use, cmd.Hidden, cmd.Annotations = "reputation [ID]", true, nil // advice names the current command
	cmd.Long = "Deprecated: use `deliberd reputation show`."
	return cmd
}

// firstStatuses are the values that --status of `agora list` had in the first release.
var firstStatuses = []string{"open", "approved", "rejected", "vetoed", "timed_out"}

// withCurrentStatus translates a --status of the first release.
func withCurrentStatus(p agora.ListParams) (agora.ListParams, error) {
	switch status := string(p.Status); {
	case !slices.Contains(firstStatuses, status):
	case p.Outcome != "":
		return p, cli.Usage("give either --status or --outcome")
	case status == "open":
		p.Status = agora.Pending
	default:
		p.Status, p.Outcome = "", agora.Outcome(strings.ReplaceAll(status, "_", "-"))
	}
	return p, nil
}

// orFirstForm makes an Agora command print the first release's JSON for a command line
// that only that release took: one with a bare round id, or with one of its statuses.
func (a *app) orFirstForm(cmd *cobra.Command) *cobra.Command {
	current, method := cmd.RunE, cmd.Annotations[cli.MethodNote]
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		request, ok := firstRequest(cmd, given)
		if !ok || !a.JSON {
			return current(cmd, given)
		}
		if !cli.Declared[method].Action {
			return a.Ask(cmd, method, request, new(json.RawMessage), nil)
		}
		return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
			answer, err := c.Do(ctx, method, request)
			if err != nil {
				return err
			}
			return a.Show(answer, nil)
		})
	}
	return cmd
}

// firstRequest is the request that the first release made of a command line. It reports
// false for a line that later releases take too, or that the command will refuse.
func firstRequest(cmd *cobra.Command, given []string) (map[string]any, bool) {
	flag := func(name string) string {
		text, _ := cmd.Flags().GetString(name) // empty where the command lacks the flag
		return text
	}
	if cmd.Flags().Changed("emergency") || cmd.Flags().Changed("call") { // the first form would drop them
		return nil, false
	}
	request, round := map[string]any{}, flag("round")
	if len(given) > 0 {
		round = given[0]
	}
	if len(given) > 1 {
		request["choice"] = given[1]
	}
	for field, text := range map[string]string{"round_id": round, "reason": flag("reason"), "status": flag("status"), "after": flag("after")} {
		if text != "" {
			request[field] = text
		}
	}
	if limit, _ := cmd.Flags().GetInt("limit"); limit != 0 {
		request["limit"] = limit
	}
	refused := flag("agent") != "" || flag("outcome") != "" || cmd.Name() == "veto" && strings.TrimSpace(flag("reason")) == ""
	return request, !refused && (round != "" && !strings.Contains(round, "/") || slices.Contains(firstStatuses, flag("status")))
}
