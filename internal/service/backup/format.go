// Package backup writes and verifies backup files, and makes the genesis that continues one.
//
// A backup is
//
//	magic  length:u32  header  state  [archive]  signature  "\n"
//
// The header is lines of canonical JSON: a [Header], then one for each link. The state is the
// canonical stream of package store. The signature is a detached JWS by the identity key of
// the node that served the backup, over the SHA-256 of each of the other parts.
//
// Only format 2 has the archive: `length:u32 file` for each segment that the state has logged,
// in order. The length is 0 if the node lacked the file.
//
// A quorum's signed checkpoint covers the leaves of the decision log. For the rest of the
// state there is only that node's signature: voters sign a state's hash too rarely.
package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"hash"
	"io"
	"iter"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/store"
)

// Path is the route at which a node's operator downloads a backup.
const Path = "/admin/backup"

// WithArchive is the query parameter that asks for the archive files too.
const WithArchive = "archive"

// CodeBadBackup is the refusal of a file that is not a whole, unchanged backup.
const CodeBadBackup = "bad_backup"

const (
	magic        = "deliberd/backup/1\n"
	magicArchive = "deliberd/backup/2\n"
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

// Write streams a backup that key signs. state writes the state's canonical stream. Unless files
// is nil, it then yields the archive file of each logged segment, or nil for a missing one.
func Write(w io.Writer, h Header, key sign.Key, state func(io.Writer) (store.Sum, error), files iter.Seq[[]byte]) error {
	h.Node = key.Public().PeerID()
	header, err := h.encode()
	if err != nil {
		return err
	}
	start := magic
	if files != nil {
		start = magicArchive
	}
	if _, err := w.Write(appendField([]byte(start), header)); err != nil {
		return err
	}
	sum, err := state(w)
	if err != nil {
		return err
	}
	var archive hash.Hash
	if files != nil {
		archive = sha256.New()
		for file := range files {
			if _, err := io.MultiWriter(w, archive).Write(appendField(nil, file)); err != nil {
				return err
			}
		}
	}
	signature, err := key.Detached(signatureTyp, signed(header, sum, archive))
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, signature+"\n")
	return err
}

func appendField(to, text []byte) []byte {
	return append(binary.BigEndian.AppendUint32(to, uint32(len(text))), text...)
}

// signed is the payload of a backup's signature. archive is nil in format 1.
func signed(header []byte, state store.Sum, archive hash.Hash) []byte {
	sum := sha256.Sum256(header)
	parts := map[string]string{"header": hex.EncodeToString(sum[:]), "state": hex.EncodeToString(state[:])}
	if archive != nil {
		parts["archive"] = hex.EncodeToString(archive.Sum(nil))
	}
	return canon.MustMarshal(parts)
}
