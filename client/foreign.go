package client

import (
	"cmp"

	"github.com/deliberd/deliberd/machine"
)

// foreignNodes lets one call pass over the nodes of other clusters, such as an old node that
// still runs after a restore. Those order nothing of the call, and the next node gets the same
// signed action, so it cannot run twice.
type foreignNodes struct {
	seen map[*endpoint]bool
	own  *Error // the latest error of any other node
}

// note takes the error of the node at a position. It returns the error to report if the call ends
// now, and whether another attempt may succeed.
func (f *foreignNodes) note(c *Client, at uint32, e *Error) (report *Error, again bool) {
	if e.Code != machine.CodeWrongCluster {
		if f.own = e; len(f.seen) > 0 && e.Code == CodeUnreachable {
			e.Fix += "; the nodes that answer belong to another cluster than the identity (after a restore, see `deliberd genesis accept`)"
		}
		return e, e.elsewhere()
	}
	if f.seen == nil {
		f.seen = map[*endpoint]bool{}
	}
	if f.seen[c.endpoint(at)] = true; len(f.seen) == len(c.endpoints) {
		return e, false
	}
	return cmp.Or(f.own, e), true
}
