package dumps

import (
	"errors"
	"testing"

	"go.uber.org/goleak"
)

// This file has what the tests of the package share.

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreCurrent())
}

func noError(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}
