// An error of the disk must say what to do.

package datadir

import (
	"errors"
	"fmt"
	"io"
	"syscall"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

func TestTroubleWithTheDiskSaysWhatToDo(t *testing.T) {
	for cause, code := range map[error]string{syscall.EIO: CodeDiskFailed, store.ErrDamaged: CodeCorrupt, io.EOF: ""} {
		err := ExplainDisk(fmt.Errorf("writing: %w", cause), "data")
		if r, ok := machine.IsRefusal(err); !errors.Is(err, cause) || ok != (code != "") || ok && (r.Code != code || r.Fix == "") {
			t.Errorf("%v: %v", cause, err)
		}
	}
}
