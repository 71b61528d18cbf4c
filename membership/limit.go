// Every node stores what any party writes, so a quorum can limit an operator or a node, and everybody can see who
// has stored how much.

package membership

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/remedy"
	"github.com/deliberd/deliberd/internal/rules/stored"
	"github.com/deliberd/deliberd/machine"
)

// The body of membership.limit, and a row of membership.usage.
type (
	Limit = stored.Limit
	Usage = stored.Usage
)

const changeLimit = "limit"

// KindLimit sets an operator's total or a node's quota. Package fsm takes the total from the event.
var KindLimit = remedy.Declare(declareChange(changeLimit,
	"Set an operator's total of stored bytes, or a node's quota; may need other operators' approval.", rule[Limit]{
		since:   feature.StoredQuotas,
		event:   "membership.limited",
		subject: func(b Limit) string { return b.Principal },
		check:   (*step).checkLimit,
		apply:   (*step).saveNodeQuota,
	}))

// QueryUsage shows stored bytes. They are all 0 before state-machine version 5.
var QueryUsage = machine.DeclareQuery(table, "usage", "Show who has stored how much.", (*step).usage)

// prefixNodeQuota and a peer id are the key of a [machine.Quota] other than the default.
const prefixNodeQuota = "node-quota/"

func (s *step) checkLimit(b Limit) error {
	p, err := s.accountHolder(b.Principal)
	switch {
	case err != nil:
		return err
	case p.Kind == machine.Operator && b.Quota == nil, p.Kind == machine.Node && b.Total == 0:
		return nil
	}
	return machine.Refuse(machine.CodeMalformed, "give an operator a total, or a node a quota; registry.quota sets all other quotas",
		"the %s %s cannot have this limit", p.Kind, p.ID)
}

func (s *step) saveNodeQuota(b Limit) error {
	if b.Quota == nil {
		return s.tx.Delete([]byte(prefixNodeQuota + b.Principal))
	}
	return machine.Save(s.tx, prefixNodeQuota+b.Principal, b.Quota)
}

func (s *step) accountHolder(id string) (machine.Principal, error) {
	p, known, err := s.World.Principal(id)
	if err == nil && !known {
		err = machine.Refuse(machine.CodeNotFound, "registry.list and membership.members list the ids", "%s is no principal and no node", id)
	}
	return p, err
}

// UsageParams are the parameters of membership.usage.
type UsageParams struct {
	Principal string `json:"principal,omitempty" maxLength:"128" doc:"A principal or a node. By default, the 100 that have stored most."`
}

// UsageList is the result of membership.usage.
type UsageList struct {
	Accounts []Usage `json:"accounts"`
}

const listedAccounts = 100

func (s *step) usage(params UsageParams) (out UsageList, err error) {
	out.Accounts = []Usage{}
	books, ok := s.World.(stored.Books)
	if !ok {
		return out, nil
	}
	ids := []string{params.Principal}
	if params.Principal == "" {
		ids, err = books.Largest(listedAccounts)
	}
	if err != nil {
		return out, err
	}
	for _, id := range ids {
		p, err := s.accountHolder(id)
		if err != nil {
			return out, err
		}
		a, err := books.Stored(id)
		if err != nil {
			return out, err
		}
		out.Accounts = append(out.Accounts, Usage{
			Principal: id, Kind: p.Kind, Operator: p.Operator, Quota: p.QuotaOf(), Stored: a.Held, Total: a.Total,
			Recent: a.At(s.Now, stored.TermsOf(p)).Recent, Rate: stored.Rate(p.QuotaOf()),
		})
	}
	return out, nil
}
