package runfiles

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
)

// Attempts is a directory of ledgers, in which each attempt of a held call notes the version of the files that it
// has found. A retry in another process compares that version with its own. The empty name keeps no notes.
type Attempts string

func (a Attempts) file(attempt string) string {
	return filepath.Join(string(a), fmt.Sprintf("attempt-%.16x", sha256.Sum256([]byte(attempt))))
}

// Note records the version that an attempt has found. An empty version needs no note.
func (a Attempts) Note(attempt, version string) {
	if a == "" || version == "" || os.MkdirAll(string(a), 0o700) != nil {
		return
	}
	forgetOldRuns(string(a))
	_ = os.WriteFile(a.file(attempt), []byte(version), 0o600) // without the note, a retry asks anew
}

// Differs reports whether an attempt has not noted this version. It is false if no notes are kept.
func (a Attempts) Differs(attempt, version string) bool {
	if a == "" {
		return false
	}
	noted, _ := os.ReadFile(a.file(attempt)) // a missing note is the empty version
	return string(noted) != version
}
