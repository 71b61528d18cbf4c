package embedded_test

import (
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/node"
	proven "github.com/deliberd/deliberd/proof/evidence"
)

func TestARoundThatIsFrozenDuringAResetGetsItsVerdict(t *testing.T) {
	if ranVirtually(t, TestARoundThatIsFrozenDuringAResetGetsItsVerdict) {
		return
	}
	var ahead [4]atomic.Int64
	l := newLab(t, quick, func(i int, c *node.Config) {
		c.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead[i].Load())) }
	})
	// With two voters that lack their PBFT journals, the log is attested and no round is certified.
	move := func(i int, from, to string) {
		l.must(l.Kill(i))
		l.must(os.Rename(filepath.Join(l.dir(i), from), filepath.Join(l.dir(i), to)))
		l.must(l.Revive(l.ctx, i))
	}
	move(2, "signed.pbft", "aside")
	move(3, "signed.pbft", "aside")
	round := l.freeze(l.urls...)

	leader := l.leader()
	for i := range ahead {
		if i != leader {
			ahead[i].Store(int64(20 * time.Second))
		}
	}
	writers := l.write(-1, l.urls...)
	l.await("a reset", func() bool { return l.status(l.Node(0)).Attested.Generation > 0 })
	ahead[leader].Store(int64(20 * time.Second))
	writers.end()

	move(3, "aside", "signed.pbft")
	if v := l.verdict(l.urls[0], round); v.Certificate == nil || v.Certificate.Signers != 3 {
		t.Errorf("the verdict: %+v", v)
	}
	genesis, err := node.LoadGenesis(l.dir(0))
	l.must(err)
	_, err = proven.Verify(l.export(round), genesis)
	l.check(err)
}
