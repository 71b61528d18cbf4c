package pack

import (
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

var comparison = lazyregexp.New(`^ *(>=|<=|==|!=|>|<|=)? *(\d{1,9}(?:\.\d{1,9}){0,2}) *$`)

// admitted are the results of comparing two versions that satisfy each operator.
var admitted = map[string][]int{">=": {0, 1}, "<=": {-1, 0}, "==": {0}, "=": {0}, "": {0}, "!=": {-1, 1}, ">": {1}, "<": {-1}}

func versionNumbers(version string) []int {
	numbers := make([]int, 3)
	for i, part := range strings.Split(version, ".") {
		numbers[i], _ = strconv.Atoi(part)
	}
	return numbers
}

// checkCore checks that a range of protocol versions includes this host's.
func (l *loader) checkCore(versions string) {
	included := true
	for part := range strings.SplitSeq(versions, ",") {
		found := comparison.FindStringSubmatch(part)
		if found == nil {
			l.top.report(RuleManifest, "/core", `must be a range of versions such as ">=0.1,<0.2"`)
			return
		}
		included = included && slices.Contains(admitted[found[1]], slices.Compare(versionNumbers(coalition.Version), versionNumbers(found[2])))
	}
	if !included {
		l.top.report(RuleCoreRange, "/core", "%.64q does not include %s, the protocol version of this host", versions, coalition.Version)
	}
}
