package wire

import (
	"fmt"

	"github.com/deliberd/deliberd/machine"
)

// This file has what the tests of the package share.

func code(err error) string {
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return fmt.Sprint(err)
}
