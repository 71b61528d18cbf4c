package decidecmd

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/reputation"
)

func (a *app) reputationCommand() *cobra.Command {
	return cli.Group("reputation", "Show agents' ratings, rating history and dissents",
		`  deliberd reputation show bob --domain risk.credit --as ada
  deliberd reputation leaders --domain risk.credit --as ada
  deliberd reputation dissents --status vindicated --as ada`,
		a.reputationShow(), a.reputationLeaders(), a.reputationHistory(), a.reputationDissents())
}

// orMe is the id that is given, or one's own.
func (a *app) orMe(given []string) (string, error) {
	if len(given) == 1 {
		return given[0], nil
	}
	me, err := a.Me()
	if err != nil {
		return "", err
	}
	return me.ID, nil
}

func (a *app) reputationShow() *cobra.Command {
	var p deliberatic.ReputationParams
	cmd := cli.Asks(a.App, deliberatic.QueryReputation, "show [ID]", "  deliberd reputation show --as ada\n  deliberd reputation show bob --domain risk.credit --as ada",
		func(given []string) (_ deliberatic.ReputationParams, err error) {
			p.Agent, err = a.orMe(given)
			return p, err
		}, func(r deliberatic.Reputation) { printReputation(a.Out, r) })
	cmd.Long = `Show an agent's Elo rating, the reputation factor ρ that scales the weight of its
arguments, and its calibration: how well its stated probabilities matched the
outcomes. Without ID, show your own.`
	cmd.Flags().StringVar(&p.Domain, "domain", "", "use the ratings in this domain (default: overall ratings)")
	return cmd
}

func printReputation(w io.Writer, r deliberatic.Reputation) {
	decimal := func(x *float64) string {
		if x == nil {
			return ""
		}
		return strconv.FormatFloat(*x, 'g', 6, 64)
	}
	rating := decimal(&r.Rating)
	if !r.Known {
		rating += ", where everybody starts"
		if r.Domain != "" {
			rating = decimal(&r.Rating) + ", from elsewhere: no round in this domain has been rated"
		}
	}
	claims := ""
	if c := r.Claims; c != (deliberatic.Claims{}) {
		claims = fmt.Sprintf("%d right, %d wrong; %d without a probability", c.Right, c.Wrong, c.UnstatedRight+c.UnstatedWrong)
	}
	cli.Facts(w, "agent", r.Agent, "domain", r.Domain, "rating", rating, "rounds", cli.Number(r.Rounds), "ρ", decimal(&r.Rho), "answers and dissents", claims,
		"stated probabilities", cli.Number(r.Calibration.N), "came true", decimal(r.Calibration.Accuracy), "Brier score", decimal(r.Calibration.Brier), "calibration error", decimal(r.Calibration.ECE),
		"overconfidence", decimal(r.Calibration.OverconfidenceIndex), "underconfidence", decimal(r.Calibration.UnderconfidenceIndex), "updated", cli.Stamp(r.Updated))
}

func (a *app) reputationLeaders() *cobra.Command {
	var p deliberatic.LeadersParams
	cmd := cli.Asks(a.App, deliberatic.QueryLeaders, "leaders", "  deliberd reputation leaders --domain risk.credit --limit 10 --as ada",
		func([]string) (deliberatic.LeadersParams, error) { return p, nil },
		func(page deliberatic.Leaders) {
			var rows [][]string
			for _, r := range page.Agents {
				rows = append(rows, []string{r.Agent, points(r.RatingMicro), strconv.Itoa(r.Rounds), strconv.FormatFloat(r.Rho, 'f', 2, 64), strconv.FormatInt(r.Calibration.N, 10)})
			}
			cli.Table(a.Out, "nobody has been rated there", []string{"AGENT", "RATING", "ROUNDS", "ρ", "STATED PROBABILITIES"}, rows)
			cli.More(a.Out, page.Next)
		})
	cmd.Flags().StringVar(&p.Domain, "domain", "", "use the ratings in this domain (default: overall ratings)")
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

func (a *app) reputationHistory() *cobra.Command {
	var p deliberatic.HistoryParams
	cmd := cli.Asks(a.App, deliberatic.QueryHistory, "history [ID]", "  deliberd reputation history bob --domain risk.credit --as ada",
		func(given []string) (_ deliberatic.HistoryParams, err error) {
			p.Agent, err = a.orMe(given)
			return p, err
		},
		func(page deliberatic.History) {
			var rows [][]string
			for _, c := range page.Changes {
				why := strings.Replace(string(c.Reason), "_unstated", ", no probability stated", 1)
				if c.Reason == deliberatic.ChangeRight || c.Reason == deliberatic.ChangeWrong {
					why = fmt.Sprintf("%s, stated %g %%", why, float64(c.Probability)/10_000)
				}
				rows = append(rows, []string{strconv.Itoa(c.Number), cli.Stamp(c.At), c.Round, why, points(c.Step), points(c.Before + c.Step)})
			}
			cli.Table(a.Out, "nothing has changed there", []string{"CHANGE", "AT", "ROUND", "WHY", "POINTS", "RATING"}, rows)
			if page.Next != 0 {
				cli.More(a.Out, strconv.Itoa(page.Next))
			}
		})
	cmd.Long = `List every change to an agent's rating and calibration, with its round and reason.
Applied in order, the changes reproduce the current rating to a millionth of a point.
Without ID, show your own.`
	f := cmd.Flags()
	f.StringVar(&p.Domain, "domain", "", "use the ratings in this domain (default: overall ratings)")
	f.IntVar(&p.After, "after", 0, "continue after the change with this number")
	f.IntVar(&p.Limit, "limit", 0, "maximum number of changes (default 100)")
	return cmd
}

func (a *app) reputationDissents() *cobra.Command {
	var p deliberatic.DissentsParams
	cmd := cli.Asks(a.App, deliberatic.QueryDissents, "dissents", "  deliberd reputation dissents --agent bob --status vindicated --as ada",
		func([]string) (deliberatic.DissentsParams, error) { return p, nil },
		func(page deliberatic.DissentList) {
			var rows [][]string
			for _, d := range page.Dissents {
				by := "rejected the winner"
				switch {
				case d.Position != "":
					by = "position " + d.Position
				case len(d.Challenges) > 0:
					by = "challenge " + d.Challenges[0]
				}
				rows = append(rows, []string{d.Round, d.Agent, d.Domain, by, string(d.Status), d.By, cli.Stamp(d.SettledAt)})
			}
			cli.Table(a.Out, "no dissents", []string{"ROUND", "WHO", "DOMAIN", "BY", "STATUS", "TOLD BY", "AT"}, rows)
			cli.More(a.Out, page.Next)
		})
	f := cmd.Flags()
	f.StringVar(&p.Agent, "agent", "", "only dissents by this agent or human")
	f.StringVar(&p.Domain, "domain", "", "only dissents in this domain")
	f.StringVar((*string)(&p.Status), "status", "", "filter by status: open, vindicated or refuted")
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

// points writes micro-points in points.
func points(micro int64) string {
	return strconv.FormatFloat(reputation.Rating(micro).Points(), 'f', 1, 64)
}
