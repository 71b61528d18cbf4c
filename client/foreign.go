package client

import (
	"cmp"

	"github.com/deliberd/deliberd/machine"
)

// foreignNodes lets one call pass over the nodes of other clusters, such as an old node that
// still runs after a restore, and over addresses at which something else responds, such as a broken
// proxy. The next node gets the same signed action, so it cannot run twice.
type foreignNodes struct {
	seen         map[*endpoint]bool
	otherCluster bool   // one of those is a node
	own          *Error // the latest error of any other node
}

// note takes the error of the node at a position. It returns the error to report if the call ends
// now, and whether another attempt may succeed.
func (f *foreignNodes) note(c *Client, at uint32, e *Error) (report *Error, again bool) {
	f.otherCluster = f.otherCluster || e.Code == machine.CodeWrongCluster
	if e.Code != machine.CodeWrongCluster && e.Code != CodeBadAnswer {
		if f.own = e; f.otherCluster && e.Code == CodeUnreachable {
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
