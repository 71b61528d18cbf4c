// Package epochfile keeps the links from a cluster's genesis to its present voters in a data directory.
// A node without a state, such as one that joins or repairs itself, knows from them that earlier voters
// have been replaced. Whoever reads the links verifies them.
package epochfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/proof"
)

const name = "epochs.json"

// Read returns no links if the directory has none.
func Read(dir string) (links []proof.Leaf, err error) {
	text, err := os.ReadFile(filepath.Join(dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = canon.DecodeExact(text, &links)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return links, nil
}

// Write replaces the links atomically, unless there are none.
func Write(dir string, links []proof.Leaf) error {
	if len(links) == 0 {
		return nil
	}
	return disk.Replace(filepath.Join(dir, name), canon.MustMarshal(links))
}
