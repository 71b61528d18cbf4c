package conformance

import (
	"flag"
	"testing"
)

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "6") // each host waits for an election
	m.Run()
}
