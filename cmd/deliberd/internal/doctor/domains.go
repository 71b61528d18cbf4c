package doctor

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/registry"
)

// startingDomains are those of the starting policies, which every organization uses. Their calls are
// classified, so each operator's people decide only their own.
const startingDomains = "tools.*"

// checkDomains warns of domains in which one operator's principals can decide for another's, and of
// records that are about to be lost or cannot be used.
func (e *exam) checkDomains(ctx context.Context) []Finding {
	if e.Shared == nil || e.Records == nil || e.status == nil {
		return []Finding{found(Skipped, "", "needs a running node, and an identity (--as)")}
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	list, err := e.Shared(ctx)
	if err != nil {
		return []Finding{found(Skipped, "", "the grants cannot be read: %v", err)}
	}
	views, defects, err := e.Records(ctx)
	out := append(sharedFindings(list), recordFindings(views, defects)...)
	if err != nil {
		out = append(out, found(Skipped, "", "%s", domaincheck.Unchecked(err)))
	}
	return out
}

// recordFindings names no member, because a debug bundle includes the findings.
func recordFindings(views []registry.DomainView, defects []registry.DomainDefect) (out []Finding) {
	for _, v := range views {
		if r := v.Reset; r != nil && (v.Record == nil || v.Record.Domain == v.Claim) {
			at := time.UnixMilli(int64(r.At)).UTC().Format(time.RFC3339)
			out = append(out, found(Warning, domaincheck.ResetAdvice(*r), "%s", domaincheck.Reset(*r, at)))
		}
	}
	for _, d := range defects {
		out = append(out, defectFinding(d))
	}
	return out
}

func defectFinding(d registry.DomainDefect) Finding {
	var faults []string
	if len(d.Dead) > 0 {
		faults = append(faults, fmt.Sprintf("it has dead pins: %d of its members cannot sign", len(d.Dead)))
	}
	if d.Unmet != "" {
		faults = append(faults, "its rule cannot be met: "+d.Unmet)
	}
	if d.Grantable {
		faults = append(faults, "only more holders or a reset can change it")
	} else if d.Frozen {
		faults = append(faults, "only a reset can change it")
	}
	if d.Unchecked {
		faults = append(faults, d.Omission())
	}
	show := "`deliberd domain show '" + d.Domain + "'`"
	if len(faults) == 0 { // a rule may be meant to exclude some, such as its own members
		return found(OK, "", "the rule of %s cannot be met for %d of its requesters; %s names them", d.Domain, len(d.Requesters), show)
	}
	return found(Warning, show+" has the details, and the repair", "the record of %s: %s", d.Domain, strings.Join(faults, "; "))
}

func sharedFindings(list registry.SharedList) (out []Finding) {
	const fix = "if that is not intended, claim it with `deliberd domain claim`, or grant narrower patterns"
	for _, d := range list.Domains {
		operators := strings.Join(d.Operators, ", ")
		if list.Confined && registry.Covers(startingDomains, d.Pattern) {
			out = append(out, found(OK, "", "%s share %s, where each decides its own classified tool calls", operators, d.Pattern))
			continue
		}
		out = append(out, found(Warning, fix, "%s share %s, which nobody owns: any operator's principals can decide there", operators, d.Pattern))
	}
	if list.Omitted > 0 {
		out = append(out, found(Warning, fix, "%d more domains are shared and not owned", list.Omitted))
	}
	return orElse(out, "no unowned domain has grants from several operators")
}
