// Package outage tells a cluster that cannot respond now from one that has refused a request.
package outage

import (
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath"
)

// Is reports whether an error says that the cluster cannot answer
// now, so that trying again makes sense.
func Is(err error) bool {
	r, ok := machine.IsRefusal(err)
	if !ok {
		return err != nil
	}
	switch r.Code {
	case raftpath.CodeNoLeader, raftpath.CodeUnavailable, raftpath.CodeNotLeader, raftpath.CodeNotReady, raftpath.CodeBusy, raftpath.CodeDiskFull:
		return true
	}
	return false
}
