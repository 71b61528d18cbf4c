package policycache

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

func TestTheVotersWhoProveAPolicyAreRememberedForAllClients(t *testing.T) {
	t.Setenv("XDG_DATA_HOME", t.TempDir())
	founded := newPaper().set("one", 1, 0)
	grown := founded.handOver().idle(1).proves(0)
	cfg := Config{Name: Name{Domain: domain}, Cluster: founded.genesis.Hash()}
	objection := func(e evidence) string {
		r, ok := machine.IsRefusal(knownvoters.Of(cfg.Cluster).Check(e.Genesis, e.Proof.Links, e.Proof.Leaf.Note))
		if !ok {
			return ""
		}
		return r.Code
	}
	forged := founded.idle(20).proves(0)
	if got := objection(forged); got != "" {
		t.Fatalf("an empty memory objects with %s", got)
	}
	cfg.Dir = t.TempDir()
	must(0, os.MkdirAll(filepath.Dir(cfg.path()), 0o700))
	if err := (&Source{cfg: cfg}).keep([]*version{must(cfg.verify(grown))}); err != nil {
		t.Fatal(err)
	}
	garbled := founded.idle(20).proves(0)
	garbled.Proof.Links = []proof.Leaf{{}}
	for want, e := range map[string]evidence{
		attest.CodeWrongProof: garbled,
		"":                    grown, proof.CodeEpochEnded: forged, proof.CodeEpochConflict: founded.idle(1).handOver().idle(1).proves(0),
	} {
		if got := objection(e); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheVotersOfACachedPolicyBindTheProcessWithoutADisk(t *testing.T) {
	t.Setenv("XDG_DATA_HOME", t.TempDir())
	founded := newPaper().set("one", 1, 0)
	cfg := Config{Name: Name{Domain: domain}, Cluster: founded.genesis.Hash()}
	(&Source{cfg: cfg}).adopt(must(cfg.verify(founded.handOver().idle(1).proves(0))))
	memory := knownvoters.Of(cfg.Cluster)
	memory.Learn([]string{"other", "voters"})
	if learned := memory.Learned(); len(learned) != 1 || knownvoters.Any() {
		t.Errorf("the process has the pins %v; the disk has some: %v", learned, knownvoters.Any())
	}
}

func TestReplacedVotersFillNoEmptyCache(t *testing.T) {
	t.Setenv("XDG_DATA_HOME", t.TempDir())
	l := newSerialLab(t)
	l.set(domain, named("one"))
	knownvoters.Of(l.cfg.Cluster).Learn([]string{"2-9-" + l.cfg.Cluster})
	l.want(CodeNoPolicy)
}
