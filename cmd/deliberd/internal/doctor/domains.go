package doctor

import (
	"context"
	"strings"

	"github.com/deliberd/deliberd/registry"
)

// startingDomains are those of the starting policies, which every organization uses. Their calls are
// classified, so each operator's people decide only their own.
const startingDomains = "tools.*"

// checkDomains warns of domains in which one operator's principals can decide for another's.
func (e *exam) checkDomains(ctx context.Context) []Finding {
	if e.Shared == nil || e.status == nil {
		return []Finding{found(Skipped, "", "needs a running node, and an identity (--as)")}
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	list, err := e.Shared(ctx)
	if err != nil {
		return []Finding{found(Skipped, "", "the grants cannot be read: %v", err)}
	}
	return sharedFindings(list)
}

func sharedFindings(list registry.SharedList) (out []Finding) {
	const fix = "if that is not intended, claim it with `deliberd domain claim` (state-machine version 4), or grant narrower patterns"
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
