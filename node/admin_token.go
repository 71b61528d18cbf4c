// A token in the data directory shows that a request comes from the node's operator.

package node

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/disk"
)

// AdminTokenFile holds the bearer token of the routes under /admin, readable by
// its user only. It reaches the Coalitions of the node's operator.
const AdminTokenFile = "admin.token"

// EnsureAdminToken is a data folder's token; a folder without one gets the given
// one, or a new one where that is empty.
func EnsureAdminToken(dir, given string) (string, error) {
	path := filepath.Join(dir, AdminTokenFile)
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	if kept := strings.TrimSpace(string(text)); kept != "" {
		return kept, nil
	}
	if given == "" {
		given = rand.Text() + rand.Text()
	}
	return given, disk.Replace(path, []byte(given+"\n"))
}
