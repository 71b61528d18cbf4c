//go:build e2e

package lifecycle

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/internal/testkit/smalldisk"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

var (
	seeds    = flag.Int64("seeds", ciSeeds, "how many seeds to run, from DELIBERD_SEED on")
	atOnce   = flag.Int("at-once", 4, "how many seeds run at the same time")
	patience = flag.Duration("patience", 2*time.Minute, "how long to wait for a command or a condition")
)

const (
	ciSeeds = 4
	length  = 18 // steps that a seed draws
)

// The first seeds must reach these combinations, whatever becomes of the draws' weights.
const (
	restoreAfterKeyChange = "a restore after a key change"
	archiveBesideOldFiles = "archiving beside the only record of an earlier history's decision"
)

func TestOrdinaryAccidentsLoseNothing(t *testing.T) {
	testmode.LongOnly(t)
	var mounts bool
	t.Run("disks can be mounted", func(t *testing.T) {
		smalldisk.Mount(t, 1<<20)
		mounts = true
	})
	var reached sync.Map
	var runs errgroup.Group // not t.Parallel, whose limit suits tests that seldom wait
	runs.SetLimit(*atOnce)
	first := testmode.Seed(t)
	for i := range *seeds {
		seed := first + i
		runs.Go(func() error {
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { newWorld(t, seed, mounts, &reached).live() })
			return nil
		})
	}
	_ = runs.Wait() // failures are reported through t
	for _, combination := range []string{restoreAfterKeyChange, archiveBesideOldFiles} {
		if _, ok := reached.Load(combination); !ok && !t.Failed() && first == 1 && *seeds >= ciSeeds {
			t.Errorf("no seed has drawn %s; adjust the weights", combination)
		}
	}
}

// world is the run of one seed.
type world struct {
	*testing.T
	model

	seed   int64
	random *rand.Rand
	mounts bool   // disks are file systems of their own, and can be filled
	dir    string // the operator's workstation
	keys   string // the keys directory of the present cluster
	speaks uint64 // the installed build's highest state-machine version; 0: this build's

	ahead    atomic.Int64        // all nodes' clocks against the system's, as a time.Duration
	names    int                 // given so far, to files and machines
	verified map[string][]string // the decisions in an archive file, by its hash
	reached  *sync.Map           // combinations, of all seeds
	began    time.Time
	history  []string
}

func newWorld(t *testing.T, seed int64, mounts bool, reached *sync.Map) *world {
	return &world{
		T: t, seed: seed, random: rand.New(rand.NewPCG(uint64(seed), 0)), mounts: mounts, reached: reached, dir: t.TempDir(),
		model: model{everErased: map[decision]bool{}}, verified: map[string][]string{}, began: time.Now(),
	}
}

// live founds a cluster, draws the steps, and mends what is still broken at the end.
func (w *world) live() {
	defer w.report()
	w.found()
	w.check()
	for range length {
		w.draw().do(w)
		w.check()
	}
	for !w.sound() {
		if w.mendable() == nil {
			w.restore()
		} else {
			w.mend()
		}
		w.check()
	}
}

// note adds a step to the report.
func (w *world) note(format string, args ...any) {
	w.history = append(w.history, fmt.Sprintf("%6.1fs  ", time.Since(w.began).Seconds())+fmt.Sprintf(format, args...))
}

func (w *world) reach(combination string) {
	w.note("this is %s", combination)
	w.reached.Store(combination, true)
}

// report lists the steps. After a failure it adds the nodes' last warnings, and the command that repeats the seed.
func (w *world) report() {
	w.Logf("seed %d:\n%s", w.seed, strings.Join(w.history, "\n"))
	if !w.Failed() {
		return
	}
	for _, m := range w.voters {
		text, _ := os.ReadFile(m.log.Name()) // an empty log shows nothing either
		lines := strings.SplitAfter(string(text), "\n")
		w.Logf("the log of %s ends:\n%s", m, strings.Join(lines[max(0, len(lines)-15):], ""))
	}
	w.Logf("to repeat: DELIBERD_LONG=1 DELIBERD_SEED=%d go test -tags e2e -count=1 ./cmd/deliberd/internal/lifecycle -args -seeds 1", w.seed)
}

// newName numbers the things that the operator makes.
func (w *world) newName(kind string) string {
	w.names++
	return fmt.Sprint(kind, w.names)
}

func (w *world) path(name string) string { return filepath.Join(w.dir, name) }

// chance is true once in n times.
func (w *world) chance(n int) bool { return w.random.IntN(n) == 0 }

func pick[T any](w *world, from []T) T { return from[w.random.IntN(len(from))] }

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// await repeats try until it succeeds.
func (w *world) await(what string, try func() error) {
	w.Helper()
	began := time.Now()
	for err := try(); err != nil; err = try() {
		waited := time.Since(began)
		if waited > *patience {
			w.Fatalf("waited in vain until %s: %v", what, err)
		}
		time.Sleep(100*time.Millisecond + waited/8)
	}
}
