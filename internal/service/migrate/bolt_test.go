package migrate

import (
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

// machine.Save passes a pooled buffer, which any goroutine may overwrite before the commit.
func TestAWrittenValueDoesNotChangeWithTheCallersBuffer(t *testing.T) {
	t.Parallel()
	w, err := newWriter(filepath.Join(t.TempDir(), stateFile), batchBytes)
	must(t, err)
	defer w.close()
	for name, tx := range map[string]machine.Tx{"writer": w, "bucket": w.bucket} {
		buffer := []byte("kept")
		must(t, tx.Put([]byte(name), buffer))
		copy(buffer, "lost")
		if got, err := tx.Get([]byte(name)); string(got) != "kept" {
			t.Errorf("the %s holds %q (%v)", name, got, err)
		}
	}
}
