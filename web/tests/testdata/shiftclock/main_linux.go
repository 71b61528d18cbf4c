// Command shiftclock PID SECONDS sets how far the wall clock of a test's node is ahead.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"syscall"

	"github.com/deliberd/deliberd/jepsen/host"
)

// unsupported is the exit status on a machine that cannot shift clocks, or does not allow it.
const unsupported = 3

func main() {
	var (
		pid     int
		seconds int32
	)
	if _, err := fmt.Sscan(strings.Join(os.Args[1:], " "), &pid, &seconds); err != nil || pid <= 0 {
		log.Fatal("usage: shiftclock PID SECONDS")
	}
	if host.CanShiftClocks() != nil {
		os.Exit(unsupported)
	}
	err := errors.Join(host.ShiftClock(pid, seconds), syscall.Kill(pid, syscall.SIGCONT))
	if errors.Is(err, os.ErrPermission) {
		os.Exit(unsupported)
	} else if err != nil {
		log.Fatal(err)
	}
}
