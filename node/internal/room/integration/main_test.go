package integration

import (
	"flag"
	"testing"
)

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "4") // the tests with several nodes wait for elections
	m.Run()
}
