package store

import "github.com/deliberd/deliberd/internal/sys/checked"

// ErrDamaged is a database file that does not hold what was written to it.
var ErrDamaged = checked.ErrDamaged

// Verify checks a bbolt file, if it exists and nobody has it open, and errs with
// [ErrDamaged]: its structure and, from data format 3 on, the checksums of all records.
func Verify(path string) error { return checked.Verify(path) }
