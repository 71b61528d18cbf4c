package propose

import (
	"fmt"
	"testing"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/machine"
)

// This file has what the tests of the package share.

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreCurrent())
}

func code(err error) string {
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return fmt.Sprint(err)
}
