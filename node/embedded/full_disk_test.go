//go:build e2e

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
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/store"
)

func TestFullDisksTakeRemediesAndNobodyUsesUpAnothersShare(t *testing.T) {
	for _, nodes := range []int{1, 4} {
		for _, free := range []uint64{store.Reserve * 3 / 2, 0} {
			t.Run(fmt.Sprintf("%d nodes with %d MiB", nodes, free>>20), func(t *testing.T) { remedyFullDisks(t, nodes, free) })
		}
	}
}

func labOnSmallDisks(t *testing.T, nodes int) (*lab, []string) {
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
	return l, disks
}

// delegateOperator adds a client that signs for the operator with a delegated key.
func (l *lab) delegateOperator(name string) {
	made, err := client.NewIdentity(embedded.OperatorID)
	l.must(err)
	l.cast[name] = client.IdentityOf(l.Operator().Cluster, made.ID, made.Key())
	held, err := registry.NewHeldKey(l.Operator().Cluster, made.ID, made.Key())
	l.must(err)
	l.operate("registry.delegate", registry.Delegate{HeldKey: held, Name: name, Scope: []string{}, LifeMS: 3600_000})
}

func remedyFullDisks(t *testing.T, nodes int, free uint64) {
	l, disks := labOnSmallDisks(t, nodes)
	l.addOperator("dune")
	l.delegateOperator("laptop")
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
	for _, who := range []string{"dune", "laptop", "ada"} {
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

func TestALeaderWithRoomOrdersRemediesForTwoFullFollowers(t *testing.T) {
	for _, free := range []uint64{store.Reserve * 3 / 2, store.Reserve / 2, 0} {
		t.Run(fmt.Sprintf("%d MiB", free>>20), func(t *testing.T) { remedyStaggeredDisks(t, free) })
	}
}

func remedyStaggeredDisks(t *testing.T, free uint64) {
	l, disks := labOnSmallDisks(t, 3)
	fourth := l.startVoter(embedded.OperatorID, "dune", l.addOperator("dune"))
	l.write(1, l.urls...).wait()
	roomy := 0
	for i := range disks {
		if l.status(l.Node(i)).Role == "leader" {
			roomy = i
		}
	}
	url := l.urls[roomy]
	fill := func(i int, free uint64) {
		smalldisk.Fill(t, disks[i], free)
		l.await("a full disk", func() bool { return l.status(l.Node(i)).DiskFull })
	}
	write := func() error {
		_, err := l.patient(0, "ada", url).Do(l.ctx, "acp.submit", submission)
		return err
	}

	fill((roomy+1)%3, 0)
	for range 10 { // one voter causes no rationing, and falls behind
		l.await("an ordinary write", func() bool { return write() == nil })
	}
	fill((roomy+2)%3, free)
	l.await("the refusal of an ordinary write", func() bool { return client.CodeOf(write()) == api.CodeDiskFull })

	l.operate("registry.revoke", object{"id": "ada", "reason": "stolen"})
	p, _, err := client.Do(l.ctx, l.as("dune", url), membership.KindRetain, archive.Policy{AfterMS: 1000})
	if err != nil || p.Done {
		t.Fatalf("want a change that waits for the other operator: %+v, %v", p, err)
	}
	l.operate(string(membership.KindApprove), membership.Approve{Change: p.Change})
	l.await("archived decisions", func() bool { return l.retention().Decisions > 0 })
	l.agree(append(l.living(), fourth)...)
}
