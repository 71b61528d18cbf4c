package catchup

import (
	"testing"

	"go.uber.org/goleak"
)

// This file has what the tests of the package share.

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreCurrent())
}
