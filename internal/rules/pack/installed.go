package pack

import (
	"bytes"
	"fmt"
	"sync"
)

// State is where packs are installed, such as a Coalition host's reader.
type State interface {
	// PackHash names the pack that a Coalition is bound to; "" if there is none.
	PackHash(coalition string) (string, error)
	// PackHashes names the installed packs, in the order of their names.
	PackHashes() ([]string, error)
	// PackText is an installed pack as [Read] takes it.
	PackText(hash string) ([]byte, error)
}

// compiled caches a *Pack under the hash of its text, so no state can disagree with it.
var compiled sync.Map

// ByHash is an installed pack, which must not be changed; nil for "".
func ByHash(s State, hash string) (*Pack, error) {
	if hash == "" {
		return nil, nil
	}
	if p, ok := compiled.Load(hash); ok {
		return p.(*Pack), nil
	}
	text, err := s.PackText(hash)
	if err != nil {
		return nil, err
	}
	p, err := Read(bytes.Clone(text))
	if err != nil || p.Hash != hash {
		return nil, fmt.Errorf("local state is corrupt: the text of pack %s is not the one that was installed", hash)
	}
	compiled.Store(hash, p)
	return p, nil
}

// Of is the pack that a Coalition is bound to; nil if there is none.
func Of(s State, coalition string) (*Pack, error) {
	hash, err := s.PackHash(coalition)
	if err != nil {
		return nil, err
	}
	return ByHash(s, hash)
}

// Installed lists the installed packs by name. They must not be changed.
func Installed(s State) (all []*Definition, err error) {
	hashes, err := s.PackHashes()
	for _, hash := range hashes {
		p, err := ByHash(s, hash)
		if err != nil {
			return nil, err
		}
		all = append(all, &p.Definition)
	}
	return all, err
}
