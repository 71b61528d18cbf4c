package decidecmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) constitutionAmend() *cobra.Command {
	cmd := cli.Does(a.App, deliberatic.KindAmend, "amend FILE", "  deliberd constitution amend v3.yaml --as ada",
		a.constitutionText, func(b deliberatic.Ballot) { printLines(a.Out, "", ballotText(b)) })
	cmd.Long = `Submit a candidate text for the vote on the next version of the constitution.

A vote opens when enough dissents have been vindicated, as defined in the
constitution's "amendment" section. Each operator, and each author of a dissent
that counted toward the vote, may submit one text.`
	return cmd
}

func (a *app) constitutionVote() *cobra.Command {
	cmd := cli.Calls(string(deliberatic.KindVote), "vote AUTHOR|none", "  deliberd constitution vote ada --as ops\n  deliberd constitution vote none --as ops",
		func(cmd *cobra.Command, given []string) error {
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				v, err := client.Query(ctx, c, deliberatic.QueryConstitution, deliberatic.ConstitutionParams{})
				if err != nil {
					return err
				}
				body, err := voteFor(given[0], v.Vote)
				if err != nil {
					return err
				}
				result, answer, err := client.Do(ctx, c, deliberatic.KindVote, body)
				if err != nil {
					return err
				}
				return a.Show(answer, func(w io.Writer) { printLines(w, "", ballotText(result)) })
			})
		})
	cmd.Long = `Vote for the text that AUTHOR submitted, or for none (operators only). Your most
recent vote counts. To read a text: deliberd constitution show --author AUTHOR`
	return cmd
}

// voteFor is the vote for an author's text as it stands now.
func voteFor(author string, b *deliberatic.Ballot) (deliberatic.VoteBody, error) {
	if b == nil {
		return deliberatic.VoteBody{}, machine.Refuse(deliberatic.CodeNoVote, "deliberatic.constitution shows when one may begin", "no vote on the constitution is in progress")
	}
	body := deliberatic.VoteBody{Version: b.Version}
	i := slices.IndexFunc(b.Texts, func(p deliberatic.Proposal) bool { return p.Author == author })
	if author == "none" || i < 0 && strings.EqualFold(author, "none") {
		return body, nil
	}
	if i < 0 {
		return body, cli.Usage("%s has submitted no text; `deliberd constitution show` lists who has", author)
	}
	body.Hash = b.Texts[i].Hash
	return body, nil
}

func printLines(w io.Writer, prefix string, lines []string) {
	for _, line := range lines {
		fmt.Fprintln(w, prefix+line)
	}
}

// ballotText says how a vote stands.
func ballotText(b deliberatic.Ballot) []string {
	head := fmt.Sprintf("vote on version %d: a text needs %d of the operators, until %s", b.Version, b.Needed, cli.Stamp(b.Deadline))
	if b.Result != "" {
		head = fmt.Sprintf("vote on version %d: %s", b.Version, strings.ReplaceAll(string(b.Result), "_", " "))
	}
	lines := []string{head}
	for _, p := range b.Texts {
		lines = append(lines, fmt.Sprintf("  text of %s (%s): %s", p.Author, cli.Cell(p.Name), votesText(p.Votes)))
	}
	return append(lines, "  none of them: "+votesText(b.None))
}

// precedentsText lists the precedents among so many vindicated dissents. Others' texts are escaped, so that they
// cannot end a line, and with it a YAML comment.
func precedentsText(list []deliberatic.Precedent, vindicated int) (lines []string) {
	add := func(format string, args ...any) { lines = append(lines, toolcall.Escape(fmt.Sprintf(format, args...))) }
	for _, p := range list {
		s := p.Summary
		if s == nil {
			add("  %s in round %s, which is archived or erased", p.Dissenter, p.Round)
			continue
		}
		add("  %s in round %s: %s", p.Dissenter, p.Round, s.Title)
		add("    opposed the verdict %s%s; vindicated by %s", s.Verdict, cli.Yes(s.Answer != "", " with "+s.Answer), s.VindicatedBy)
		for line := range strings.Lines(s.Argued) {
			add("    | %s", strings.TrimSuffix(line, "\n"))
		}
	}
	if rest := vindicated - len(list); rest > 0 {
		add("  %d not listed here; see `deliberd reputation dissents --status vindicated`", rest)
	}
	return lines
}

// printAmendment shows the context of a request to amend or to vote, and nothing for any other request.
func printAmendment(w io.Writer, c *deliberatic.AmendmentContext) {
	if c == nil {
		return
	}
	printLines(w, "  ", ballotText(c.Ballot))
	fmt.Fprintln(w, "  vindicated dissents:")
	printLines(w, "  ", precedentsText(c.Precedents, c.Vindicated))
	text, _ := json.Marshal(strings.TrimSuffix(c.Current, "\n")) // any string can be written
	printValue(w, "current text", text)
}

func votesText(operators []string) string {
	if len(operators) == 0 {
		return "no votes"
	}
	return strconv.Itoa(len(operators)) + " (" + strings.Join(operators, ", ") + ")"
}
