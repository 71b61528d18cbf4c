package cli

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestASecretIsRequestedOnlyIfItsFileCanBeWritten(t *testing.T) {
	t.Parallel()
	for name, writable := range map[string]bool{strings.Repeat("a", 255): true, strings.Repeat("a", 256): false, "missing/token": false} {
		path := filepath.Join(t.TempDir(), name)
		_, checked := SecretFile{Path: path}.Earlier()
		if written := WriteSecret(path, "secret"); (checked == nil) != writable || (written == nil) != writable {
			t.Errorf("%.20s (%d bytes): the check says %v, and the write %v", name, len(name), checked, written)
		}
	}
}
