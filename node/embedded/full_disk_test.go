package embedded_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/testkit/smalldisk"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/store"
)

func TestFullDisksTakeRemediesAndNobodyUsesUpAnothersShare(t *testing.T) {
	for _, nodes := range []int{1, 4} {
		for _, free := range []uint64{store.Reserve * 3 / 2, 0} {
			t.Run(fmt.Sprintf("%d nodes with %d MiB", nodes, free>>20), func(t *testing.T) { remedyFullDisks(t, nodes, free) })
		}
	}
}

func remedyFullDisks(t *testing.T, nodes int, free uint64) {
	var disks []string
	for range nodes {
		disks = append(disks, smalldisk.Mount(t, 4*store.Reserve))
	}
	l := newLabOf(t, nodes, quick, func(i int, c *node.Config) {
		to := filepath.Join(disks[i], "data")
		if _, err := os.Stat(to); err != nil {
			if err := os.CopyFS(to, os.DirFS(c.Dir)); err != nil {
				t.Fatal(err)
			}
		}
		c.Dir = to
	})
	l.addOperator("dune")
	for i := range 14 { // small shares are soon used up
		l.addOperator(fmt.Sprint("other", i))
	}
	l.write(1, l.urls...).wait()
	l.agree(l.living()...)
	for _, disk := range disks {
		smalldisk.Fill(t, disk, free)
	}
	for _, n := range l.living() {
		l.await("a full disk", func() bool { return l.status(n).DiskFull })
	}
	refused := func(who, url, kind string, body any) bool {
		_, err := l.patient(0, who, url).Do(l.ctx, kind, body)
		return client.CodeOf(err) == api.CodeDiskFull
	}
	for _, url := range l.urls {
		l.await("the refusal of an ordinary write", func() bool { return refused("ada", url, "acp.submit", submission) })
	}
	for _, who := range []string{"dune", "ada"} {
		useless := object{"id": "nobody", "reason": strings.Repeat(`"`, 500)}
		for sent := 0; !refused(who, l.urls[0], "registry.revoke", useless); sent++ {
			if sent == 100 {
				t.Fatalf("the share of %s has no end", who)
			}
		}
	}

	l.operate("registry.revoke", object{"id": "ada", "reason": "stolen"})
	l.operate(string(membership.KindRetireOperator), membership.RetireOperator{ID: "dune"})
	l.operate(string(membership.KindRetain), archive.Policy{AfterMS: 1000})
	l.await("archived decisions", func() bool { return l.retention().Decisions > 0 })
	l.operate(string(membership.KindErase), archive.Subject{Kind: archive.Principal, ID: "ada"})
	l.agree(l.living()...)
}
