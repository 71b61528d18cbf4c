package domaincheck

import (
	"cmp"
	"context"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// The node checks the rules, in its present state or after an action. These functions only ask it.

// Defects lists what is wrong with the records within a pattern, which may be empty.
func Defects(ctx context.Context, c *client.Client, within string, options ...client.ReadOption) ([]registry.DomainDefect, error) {
	list, err := client.Query(ctx, c, registry.QueryDefects, registry.DefectsParams{Within: within}, options...)
	return list.Defects, err
}

// Step is an action for [Preview].
func Step[B, R any](kind machine.ActionOf[B, R], body B) membership.PreviewStep {
	return membership.PreviewStep{Kind: string(kind), Body: canon.MustMarshal(body)}
}

// Preview shows what the caller's actions, of which there is at least one, would do once they are approved.
func Preview(ctx context.Context, c *client.Client, steps ...membership.PreviewStep) (membership.Effect, error) {
	action := &membership.PreviewAction{Kind: steps[0].Kind, Body: steps[0].Body, Signer: c.Me().Key().KID(), Then: steps[1:]}
	return client.Query(ctx, c, membership.QueryPreview, membership.PreviewParams{Action: action})
}

// Unchecked explains an error of [Defects] or [Preview].
func Unchecked(err error) string {
	return "the domains' rules were not checked (" + cmp.Or(client.CodeOf(err), err.Error()) + ")"
}

// Warnings puts the result of [Preview] into sentences.
func Warnings(e membership.Effect, err error) (out []string) {
	if err != nil {
		return []string{Unchecked(err)}
	}
	for _, d := range e.Defects {
		out = append(out, d.Warnings()...)
	}
	for _, b := range e.Barred {
		out = append(out, b.Warning())
	}
	return out
}

// NoPreview explains an error of membership.preview.
func NoPreview(err error) string {
	return "what this change does is not shown, because its preview failed: " + err.Error()
}
