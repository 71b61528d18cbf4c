// Other members cannot use a loopback address.

package core

import (
	"slices"
	"testing"
)

func TestListeningOnAllInterfacesAnnouncesNoLoopback(t *testing.T) {
	const all, loopback, public = "/ip4/0.0.0.0/tcp/1", "/ip4/127.0.0.1/tcp/1", "/ip4/192.0.2.1/tcp/1"
	for _, c := range []struct{ listen, bound, want []string }{
		{[]string{all, "/ip6/::/tcp/1"}, []string{loopback, public, "/ip6/::1/tcp/1"}, []string{public}},
		{[]string{all}, []string{loopback}, []string{loopback}},
		{[]string{"/ip4/127.0.0.1/tcp/0", public}, []string{loopback, public}, []string{loopback, public}},
	} {
		if got := withoutImpliedLoopback(c.bound, c.listen); !slices.Equal(got, c.want) {
			t.Errorf("listening on %v announces %v, want %v", c.listen, got, c.want)
		}
	}
}
