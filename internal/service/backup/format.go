// Package backup writes and verifies backup files, and makes the genesis that continues one.
//
// A backup is
//
//	magic  length:u32  header  state  signature  "\n"
//
// The header is lines of canonical JSON: a [Header], then one for each link. The state is the
// canonical stream of package store. The signature is a detached JWS by the identity key of
// the node that served the backup, over the SHA-256 of the header and that of the state.
//
// A quorum's signed checkpoint covers the leaves of the decision log. For the rest of the
// state there is only that node's signature: voters sign a state's hash too rarely.
package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"io"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/store"
)

// Path is the route at which a node's operator downloads a backup.
const Path = "/admin/backup"

// CodeBadBackup is the refusal of a file that is not a whole, unchanged backup.
const CodeBadBackup = "bad_backup"

const (
	magic        = "deliberd/backup/1\n"
	signatureTyp = "deliberd-backup"

	maxHeader    = 64 << 20 // bytes; each change of the voters adds a link
	maxSignature = 1024
)

// Header is what proves the state that follows it.
type Header struct {
	Genesis membership.Genesis `json:"genesis"`
	// First is set where the links of a migrated cluster do not start at the genesis: see
	// [proof.Trust.Assume].
	First *membership.VotersChanged `json:"first_voters,omitempty"`
	Log   proof.Log                 `json:"log"`  // proves the head of the state's decision log
	Node  string                    `json:"node"` // who served and signed the backup
	// Stale: the node could not confirm that it had all that the cluster had attested.
	Stale bool `json:"stale,omitempty"`
}

// encode gives each link its own line: together they can exceed what one JSON text may hold.
func (h Header) encode() ([]byte, error) {
	links := h.Log.Links
	h.Log.Links = []proof.Leaf{}
	text, err := canon.Marshal(h)
	if err != nil {
		return nil, err
	}
	for _, l := range links {
		line, err := canon.Marshal(l)
		if err != nil {
			return nil, err
		}
		text = append(append(text, '\n'), line...)
	}
	return text, nil
}

func (h *Header) decode(text []byte) error {
	first, links, _ := bytes.Cut(text, []byte("\n"))
	if err := canon.DecodeExact(first, h); err != nil {
		return err
	}
	for line := range bytes.Lines(links) {
		var l proof.Leaf
		if err := canon.DecodeExact(bytes.TrimSuffix(line, []byte("\n")), &l); err != nil {
			return err
		}
		h.Log.Links = append(h.Log.Links, l)
	}
	return nil
}

// Write streams a backup that key signs. state writes the state's canonical stream.
func Write(w io.Writer, h Header, key sign.Key, state func(io.Writer) (store.Sum, error)) error {
	h.Node = key.Public().PeerID()
	header, err := h.encode()
	if err != nil {
		return err
	}
	if _, err := w.Write(append(binary.BigEndian.AppendUint32([]byte(magic), uint32(len(header))), header...)); err != nil {
		return err
	}
	sum, err := state(w)
	if err != nil {
		return err
	}
	signature, err := key.Detached(signatureTyp, signed(header, sum))
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, signature+"\n")
	return err
}

// signed is the payload of a backup's signature.
func signed(header []byte, state store.Sum) []byte {
	sum := sha256.Sum256(header)
	return canon.MustMarshal(map[string]string{"header": hex.EncodeToString(sum[:]), "state": hex.EncodeToString(state[:])})
}
