package domaincheck

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/registry"
)

// List reads all claims and records' patterns.
func List(ctx context.Context, c *client.Client, options ...client.ReadOption) ([]registry.DomainRow, error) {
	all := []registry.DomainRow{}
	for params := (registry.DomainsParams{Limit: registry.MaxLimit}); ; {
		page, err := client.Query(ctx, c, registry.QueryDomains, params, options...)
		if all = append(all, page.Domains...); err != nil || page.Next <= params.After {
			return all, err
		}
		params.After = page.Next
	}
}

// Survey reads every record and every claim whose reset is pending.
func Survey(ctx context.Context, c *client.Client, options ...client.ReadOption) (views []registry.DomainView, _ error) {
	rows, err := List(ctx, c, options...)
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		if row.Version == nil && row.ResetAt == 0 {
			continue
		}
		v, err := client.Query(ctx, c, registry.QueryDomain, registry.DomainParams{Domain: row.Domain}, options...)
		if err != nil {
			return nil, err
		}
		views = append(views, v)
	}
	return views, nil
}

// Ignores gives the owners who confine a pattern, if an operator's grants count nowhere under it.
func Ignores(rows []registry.DomainRow, pattern, operator string) (owners []string, ignored bool) {
	pattern = strings.TrimPrefix(pattern, authority.Evaluation)
	var closest *registry.DomainRow
	for i, row := range rows {
		if authority.Encloses(pattern, row.Domain) && slices.Contains(row.Owners, operator) {
			return nil, false
		}
		if authority.Encloses(row.Domain, pattern) && (closest == nil || authority.Encloses(closest.Domain, row.Domain)) {
			closest = &rows[i]
		}
	}
	if closest == nil {
		return nil, false
	}
	return closest.Owners, !slices.Contains(closest.Owners, operator)
}

// Reset says who has asked for a reset and what it will do. at is its time as the reader writes times.
func Reset(r registry.DomainReset, at string) string {
	return fmt.Sprintf("%s asked for a reset of %s: at %s all records there are removed, and its owners become %s",
		strings.Join(r.By, ", "), r.Claim, at, strings.Join(r.Owners, ", "))
}

// ResetAdvice says what can be done about a reset.
func ResetAdvice(r registry.DomainReset) string {
	return fmt.Sprintf("only %s can call it off, with `deliberd domain withdraw '%s' --reset`; "+
		"verifiers that require the present rule with `proof verify --rule` refuse approvals under a later one",
		strings.Join(r.Owners, " or "), r.Claim)
}

// ResetShortcut says how a reset can happen sooner. It is empty if it cannot.
func ResetShortcut(r registry.DomainReset) string {
	if len(r.Awaits) == 0 {
		return ""
	}
	return "with the agreement of " + authority.Some(r.Awaits) + ", in `deliberd inbox` or the console"
}
