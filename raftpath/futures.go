// At a shutdown, hashicorp/raft never resolves the futures of entries that still wait for its main loop or for the
// state machine. Whoever waits for one would block the end of the run, and with it every reset and the node's stop.

package raftpath

import (
	"reflect"

	"github.com/hashicorp/raft"
)

// failAfter makes an unresolved future return [raft.ErrRaftShutdown] once stopped is closed. The library has a field for
// that, which it sets only for other kinds of future. Their types are private, so it takes reflection to reach it.
func failAfter(stopped chan struct{}, f raft.ApplyFuture) raft.ApplyFuture {
	if future := reflect.ValueOf(f); future.Kind() == reflect.Pointer { // any other has failed already
		future.Elem().FieldByName("ShutdownCh").Set(reflect.ValueOf(stopped))
	}
	return f
}
