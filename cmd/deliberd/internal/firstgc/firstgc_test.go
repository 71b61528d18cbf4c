package firstgc

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func percent() uint64 {
	sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// collectUntilRestored ends only when the cleanup has run.
func collectUntilRestored() {
	for percent() == startPercent {
		runtime.GC()
	}
}

func TestTheEarlierRateReturnsAfterTheFirstCollection(t *testing.T) {
	collectUntilRestored() // the cleanup of init
	defer debug.SetGCPercent(debug.SetGCPercent(150))
	postpone()
	if got := percent(); got != startPercent {
		t.Fatalf("before the first collection: GOGC is %d, want %d", got, startPercent)
	}
	collectUntilRestored()
	if got := percent(); got != 150 {
		t.Errorf("after it: GOGC is %d, want 150", got)
	}
}

func TestARateThatTheProgramChoseIsKept(t *testing.T) {
	collectUntilRestored() // the cleanup of init
	defer debug.SetGCPercent(debug.SetGCPercent(1600))
	restore(100)
	if got := percent(); got != 1600 {
		t.Errorf("GOGC is %d, want 1600", got)
	}
}

func TestAUsersGOGCAppliesFromTheStart(t *testing.T) {
	testmode.E2E(t)
	if os.Getenv("GOGC") == "12345" { // high enough that no collection has run
		if got := percent(); got != 12345 {
			t.Errorf("GOGC is %d, want 12345", got)
		}
		return
	}
	again := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	again.Env = append(os.Environ(), "GOGC=12345")
	if out, err := again.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
