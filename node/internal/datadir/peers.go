// A node without a usable state cannot read who the members are, so two files name whom it may call.

package datadir

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/node/internal/peers"
)

// Peer is a member and where to find it.
type Peer struct {
	ID    string   `json:"id"`
	Addrs []string `json:"addrs"`
}

// JoinRecord is what a joined node remembers: by which invitation
// it came, and whom it may call before it has the state.
type JoinRecord struct {
	Invitation string `json:"invitation"` // x of the invitation's public key
	Peers      []Peer `json:"peers"`
}

// LoadJoin reads it; it is empty for a founder and before a join.
func LoadJoin(dir string) (w JoinRecord, err error) {
	raw, err := os.ReadFile(filepath.Join(dir, PeersFile))
	if errors.Is(err, fs.ErrNotExist) {
		return w, nil
	}
	if err != nil {
		return w, err
	}
	if err := canon.Decode(raw, &w); err != nil {
		return w, fmt.Errorf("%s: %w", PeersFile, err)
	}
	return w, nil
}

// OtherVoters reads votersFile. It knows none if the file is missing or unreadable.
func (r *Repair) OtherVoters() (voters []Peer) {
	text, err := os.ReadFile(r.path(votersFile))
	if err != nil || json.Unmarshal(text, &voters) != nil {
		return nil
	}
	return voters
}

// KnownPeers are whom the node may call while its state does not name the present members.
func (r *Repair) KnownPeers() []Peer {
	joined, err := LoadJoin(r.dir)
	if err != nil {
		r.log.Warn("the members that let this node join are unknown", "err", err)
	}
	if !r.Repairing() {
		return joined.Peers
	}
	return append(joined.Peers, r.OtherVoters()...)
}

// NoteVoters brings votersFile up to date.
func (r *Repair) NoteVoters(c *peers.Set) error {
	voters := []Peer{}
	for _, m := range c.Members {
		if m.Node != r.self && slices.Contains(c.Voters, m.Node) {
			voters = append(voters, Peer{ID: m.Node, Addrs: m.Addrs})
		}
	}
	text, err := json.Marshal(voters)
	if old, _ := os.ReadFile(r.path(votersFile)); err != nil || bytes.Equal(old, text) {
		return err
	}
	return disk.Replace(r.path(votersFile), text)
}
