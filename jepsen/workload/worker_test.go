package workload

import (
	"context"
	"net"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/machine"
)

func TestAWriteIsUnknownUnlessItWasDecidedOrNeverSent(t *testing.T) {
	for _, c := range []struct {
		err         error
		read, write history.Outcome
	}{
		{nil, history.Acknowledged, history.Acknowledged},
		{&client.Error{Code: machine.CodeNotFound}, history.Refused, history.Refused},
		{&client.Error{Code: api.CodeNoLeader}, history.Failed, history.Unknown},
		{context.DeadlineExceeded, history.Failed, history.Unknown},
		{&net.OpError{Op: "read", Err: net.ErrClosed}, history.Failed, history.Unknown},
		{&net.OpError{Op: "dial", Err: net.ErrClosed}, history.Failed, history.Failed},
	} {
		if read, write := outcomeOf(c.err, false), outcomeOf(c.err, true); read != c.read || write != c.write {
			t.Errorf("%v: a read is %s, a write %s", c.err, read, write)
		}
	}
}
