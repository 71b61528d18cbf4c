package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/service/resign"
)

func (a *app) resignCommand() *cobra.Command {
	return &cobra.Command{
		Use:         "resign",
		Annotations: map[string]string{cli.MethodNote: resign.Method},
		Short:       "Ask your own node to give up the lead",
		Long: `Ask your own node to give up the lead, for example before maintenance or because its
links are slow. It finishes the writes that it has begun, and stays a voter. It may lead
again after a later change of the leader or of the voters.

Only the node's operator can ask. Of several nodes in --node, the leader is asked.
If the node does not lead, the command says so and succeeds.`,
		Example: "  deliberd peers resign --as ops",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			all, err := a.statuses(cmd.Context())
			if err != nil {
				return err
			}
			all = slices.DeleteFunc(all, func(s nodeStatus) bool { return s.Status == nil })
			leader := slices.IndexFunc(all, func(s nodeStatus) bool { return s.Status.Leader == s.Status.NodeID })
			r, err := a.askToResign(cmd.Context(), all[max(leader, 0)])
			if err != nil {
				return err
			}
			return a.Show(r, func(w io.Writer) {
				outcome := "does not lead, so nothing has changed"
				if r.Resigned {
					outcome = "has given up the lead"
				}
				fmt.Fprintf(w, "node %s %s; the leader is %s\n", cli.ShortID(r.NodeID), outcome, cmp.Or(cli.ShortID(r.Leader), "not known yet"))
			})
		},
	}
}

func (a *app) askToResign(ctx context.Context, at nodeStatus) (result resign.Result, err error) {
	c, err := a.DialTo([]string{at.Node}, false)
	if err != nil {
		return result, err
	}
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	st := at.Status
	action, err := c.Sign(ctx, resign.Method, resign.Body{NodeID: st.NodeID, Epoch: st.Epoch, Generation: st.Generation, Term: st.Term})
	if err != nil {
		return result, err
	}
	text, err := action.Encode()
	if err != nil {
		return result, err
	}
	err = c.Query(ctx, resign.Method, resign.Params{Action: text}, &result)
	return result, err
}
