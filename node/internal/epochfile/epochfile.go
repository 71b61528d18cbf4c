// Package epochfile keeps the links from a cluster's genesis to its present voters in a data directory.
// A node without a state, such as one that joins or repairs itself, knows from them that earlier voters
// have been replaced. Whoever reads the links verifies them.
package epochfile

import (
	"bytes"
	"cmp"
	"encoding/json"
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
		links, err = decode(text)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return links, nil
}

// decode takes one link at a time, because a long chain exceeds the size that package canon reads.
func decode(text []byte) ([]proof.Leaf, error) {
	var texts []json.RawMessage
	if err := json.Unmarshal(text, &texts); err != nil {
		return nil, err
	}
	links := make([]proof.Leaf, len(texts))
	for i := range texts {
		if err := canon.DecodeExact(texts[i], &links[i]); err != nil {
			return nil, err
		}
	}
	return links, nil
}

// Follow takes a verifier to the next epoch by a peer's link, and returns the link to store. It verifies the link as
// [Read] will return it, because a peer could otherwise add unsigned parts that spoil the file.
func Follow(trust *proof.Trust, sent proof.Leaf) (link proof.Leaf, _ error) {
	text, err := canon.Marshal(sent)
	if err == nil {
		err = canon.DecodeExact(text, &link)
	}
	if err != nil {
		return link, err
	}
	before := trust.Epoch()
	if err := trust.Follow([]proof.Leaf{link}); err != nil || trust.Epoch() == before {
		return link, cmp.Or(err, errors.New("it repeats a change of the voters"))
	}
	return link, nil
}

// Write replaces the links atomically, unless there are none.
func Write(dir string, links []proof.Leaf) error {
	if len(links) == 0 {
		return nil
	}
	texts := make([][]byte, len(links))
	for i, link := range links {
		texts[i] = canon.MustMarshal(link)
	}
	return disk.Replace(filepath.Join(dir, name), fmt.Appendf(nil, "[%s]", bytes.Join(texts, []byte(","))))
}
