package panel

import (
	"flag"
	"testing"
)

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "6") // the tests wait for elections and time limits
	m.Run()
}
