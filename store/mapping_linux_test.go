//go:build e2e

package store

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
)

func TestAStoreOpensUnderALimitOnVirtualMemory(t *testing.T) {
	t.Parallel()
	if os.Getenv("DELIBERD_TEST_LIMITED") == "" { // the limit would hold for all other tests too
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), "DELIBERD_TEST_LIMITED=1")
		if out, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	var pages uint64
	statm, err := os.ReadFile("/proc/self/statm")
	if _, scanErr := fmt.Sscan(string(statm), &pages); err != nil || scanErr != nil {
		t.Fatal(err, scanErr)
	}
	limit := pages*uint64(os.Getpagesize()) + 2<<30
	if err := syscall.Setrlimit(syscall.RLIMIT_AS, &syscall.Rlimit{Cur: limit, Max: limit}); err != nil {
		t.Fatal(err)
	}
	s, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}
