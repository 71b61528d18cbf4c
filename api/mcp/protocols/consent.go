package protocols

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

const (
	codeDeclined = "declined" // the person said no
	codeEnded    = "ended"    // there is nothing left to ask a person about
)

// consent returns nil if a body may be signed. An agent signs for itself. What bears the
// name of a human or an operator is taken for that person's word, so the person is asked.
func (a action) consent(ctx context.Context, p *mcp.Participant, req *sdk.CallToolRequest, body object) error {
	kind, err := p.Kind(ctx)
	if err != nil || kind == machine.Agent {
		return err
	}
	yes, err := a.asker.Ask(ctx, req, p.Credential, func() (elicit.Question, error) { return a.question(ctx, p, body) })
	if r, ok := machine.IsRefusal(err); ok && r.Code == elicit.CodeUnsupported {
		r.Fix += "; or the person signs it with the deliberd command line; a model that acts for itself needs an agent's key"
	}
	if err == nil && !yes {
		return machine.Refuse(codeDeclined, "ask the person what they want instead", "%s said no, so nothing was signed", p.Client.Me().ID)
	}
	return err
}

// question shows all of a body, and its subject as the cluster has it now.
func (a action) question(ctx context.Context, p *mcp.Participant, body object) (elicit.Question, error) {
	q := elicit.Question{Subject: toolOf()[a.kind.Name]}
	signed, err := inFull(body)
	if err != nil {
		return q, err
	}
	q.Message = fmt.Sprintf("Sign this as %s? It stays on record.\n%s: %s\n\n%s", p.Client.Me().ID, q.Subject, a.kind.Summary, signed)
	if hash := body.text("hash"); a.kind.Name == string(deliberatic.KindVote) && hash != "" {
		text, err := amendment(ctx, p.Client, hash)
		q.Message += "\n\nThe text with this hash:\n\n" + text
		return q, err
	}
	id := body.text(a.subject)
	if id == "" {
		return q, nil
	}
	view, err := a.view(ctx, p, id)
	if err != nil {
		return q, err
	}
	afterwards := a.kind.Name == string(deliberatic.KindOutcome) || a.kind.Name == string(agora.KindEvaluate) ||
		a.kind.Name == string(agora.KindAcknowledge)
	if endingOf(view) != "" && !afterwards {
		return q, machine.Refuse(codeEnded, "read the outcome with "+a.get(), "%q has ended, so nothing was signed", id)
	}
	stands, err := a.read(view)
	if err != nil {
		return q, err
	}
	facts, err := inFull(stands.facts(signed))
	q.Subject, q.Revision = fmt.Sprintf("%q", id), stands.revision
	q.Message += fmt.Sprintf("\n\nIt is about %s, revision %d:\n\n%s", q.Subject, q.Revision, facts)
	return q, err
}

// amendment outlines a text of the open vote on the constitution.
func amendment(ctx context.Context, c *client.Client, hash string) (string, error) {
	now, err := client.Query(ctx, c, deliberatic.QueryConstitution, deliberatic.ConstitutionParams{})
	if err != nil {
		return "", err
	}
	for _, text := range cmp.Or(now.Vote, &deliberatic.Ballot{}).Texts {
		if text.Hash != hash {
			continue
		}
		v, err := client.Query(ctx, c, deliberatic.QueryConstitution, deliberatic.ConstitutionParams{Author: text.Author})
		if err != nil {
			return "", err
		}
		if v.Shown.Hash == hash { // its author may have replaced it meanwhile
			return inFull(map[string]any{"author": text.Author, "lines": strings.Split(v.Shown.Text, "\n")})
		}
	}
	return "", machine.Refuse(machine.CodeNotFound, "deliberatic.constitution shows the vote and its texts", "no open vote has a text with this hash")
}

// inFull outlines a value, or refuses: nobody consents to a part that was not shown.
func inFull(v any) (string, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return "", err
	}
	outline, whole := mcp.Outline(text)
	if !whole {
		return "", machine.Refuse(string(canon.TooLarge), "say less, or have the person read and sign it with the deliberd command line", "this is too long to show a person in full")
	}
	return outline, nil
}
