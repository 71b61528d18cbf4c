package machine

import (
	"errors"
	"fmt"
	"testing"
)

func TestARefusalMatchesOnlyABareOneOfItsCode(t *testing.T) {
	t.Parallel()
	err := fmt.Errorf("wrapped: %w", Malformed("no"))
	for target, want := range map[error]bool{&Refusal{Code: CodeMalformed}: true, &Refusal{Code: CodeNotFound}: false, Malformed("other"): false} {
		if got := errors.Is(err, target); got != want {
			t.Errorf("errors.Is(%v, %v) = %v, want %v", err, target, got, want)
		}
	}
}
