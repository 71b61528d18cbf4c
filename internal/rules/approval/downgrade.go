package approval

import (
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// CodeDowngraded refuses an action that was signed for a cluster below [feature.Authority].
const CodeDowngraded = "downgraded"

// downgradeMark ends the id of an answer that a client up to release 0.6.0 has signed without the call's hashes, because a
// node had refused them. Earlier versions take it for any id, and later ones refuse it. A node
// therefore gains nothing by lying about the version, as with the downgrade sentinel of TLS 1.3.
const downgradeMark = "BEF0REV4"

// CheckDowngrade refuses a marked id under a version that takes the hashes.
func CheckDowngrade(version uint64, id string) *machine.Refusal {
	if version < feature.Authority || !strings.HasSuffix(id, downgradeMark) {
		return nil
	}
	return machine.Refuse(CodeDowngraded, "read the request at another node, and answer it there",
		"a node has said that the cluster is below state-machine version %d, which is not true now", feature.Authority)
}
