//go:build e2e

package embedded_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/node"
)

func TestAllFourNodesRestartAtOtherAddressesAndWrite(t *testing.T) {
	var moved []string
	l := newLab(t, quick, func(i int, c *node.Config) {
		if moved != nil {
			c.Listen, c.Peers = moved[i:i+1], moved[:1] // they know where one of them is
		}
	})
	ids := l.write(1, l.urls[0]).wait()
	for i := range 4 {
		l.must(l.Kill(i))
	}
	for _, host := range []string{"/dns4/localhost", "/ip4/127.0.0.1", "/ip4/127.0.0.1", "/ip4/127.0.0.1"} {
		moved = append(moved, fmt.Sprintf("%s/tcp/%d", host, freeport.Find(t)))
	}
	for i := 3; i >= 0; i-- {
		l.must(l.Revive(l.ctx, i))
	}
	ids = append(ids, l.write(1, l.urls...).wait()...)
	l.agree(l.living()...)
	l.holds(l.urls[3], ids)
	l.await("the log to have the new addresses", func() bool {
		peers, err := l.Node(1).Peers(l.ctx)
		var logged []string
		for _, p := range peers {
			logged = append(logged, p.Addresses...)
		}
		return err == nil && slices.Equal(slices.Sorted(slices.Values(logged)), slices.Sorted(slices.Values(moved)))
	})
}
