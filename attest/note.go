package attest

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/mod/sumdb/note"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// finalPurpose names what a note's keys sign, as C2SP signed-note wants it.
const finalPurpose = "deliberd/final/1"

// viewBytes are the epoch and generation before a signature in a note's line.
const viewBytes = 16

// Note writes the proof that a head is attested as a C2SP tlog-checkpoint:
// "deliberd/<genesis>", size, root, and a line for each voter's [Final].
func (v *Voters) Note(c *Certificate) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s%s\n%d\n%s\n\n", origin, v.genesis, c.Head.Size, base64.StdEncoding.EncodeToString(c.Head.Root[:]))
	for _, vote := range c.Votes {
		line := binary.BigEndian.AppendUint32(nil, v.keyID(vote.Voter))
		line = binary.BigEndian.AppendUint64(line, c.View.Epoch)
		line = binary.BigEndian.AppendUint64(line, c.View.Generation)
		line = append(line, vote.Signature[:]...)
		fmt.Fprintf(&b, "— %s %s\n", v.Node(vote.Voter), base64.StdEncoding.EncodeToString(line))
	}
	return b.String()
}

const origin = "deliberd/"

// keyID tells a voter's attestation key from its others.
func (v *Voters) keyID(voter int) uint32 {
	key := v.committee.Key(voter)
	sum := sha256.Sum256(slices.Concat([]byte(v.Node(voter)+"\n\xff"+finalPurpose), key[:]))
	return binary.BigEndian.Uint32(sum[:4])
}

// ReadHead reads what a note says, without its signatures. It refuses with malformed.
func ReadHead(text string) (genesis string, head Head, err error) {
	bad := machine.Refuse(pbft.CodeMalformed, "", "not a note of a deliberd cluster")
	lines := strings.SplitN(text, "\n", 4)
	unprintable := func(c rune) bool { return c != '\n' && (!ucd.IsPrint(c) || c == utf8.RuneError) }
	if len(lines) < 4 || strings.ContainsFunc(text, unprintable) { // it is shown on terminals
		return "", Head{}, bad
	}
	genesis, ok := strings.CutPrefix(lines[0], origin)
	size, err := strconv.ParseUint(lines[1], 10, 64)
	root, rootErr := base64.StdEncoding.Strict().DecodeString(lines[2])
	if !ok || err != nil || rootErr != nil || len(root) != len(head.Root) || size == 0 || lines[1] != strconv.FormatUint(size, 10) {
		return "", Head{}, bad
	}
	return genesis, Head{size, pbft.Digest(root)}, nil
}

// Open reads a note and checks that a quorum of these voters signed it, all in
// one view. Signatures of other keys, such as a witness's, are ignored, as C2SP requires. The
// rest must be the text that [Voters.Note] writes. It refuses with
// malformed, wrong_cluster, other_domain, bad_signature or bad_certificate.
func (v *Voters) Open(text string) (*Certificate, error) {
	genesis, head, err := ReadHead(text)
	if err != nil {
		return nil, err
	}
	if genesis != v.genesis {
		return nil, machine.Refuse(CodeWrongCluster, "check that the genesis is this cluster's", "a note of cluster %.12s…, not %.12s…", genesis, v.genesis)
	}
	lines := &lines{voters: v, head: head}
	switch _, err = note.Open([]byte(text), lines); {
	case lines.refused != nil:
		return nil, lines.refused
	case errors.As(err, new(*note.UnverifiedNoteError)):
		return nil, machine.Refuse(pbft.CodeBadCertificate, "", "no voter of epoch %d has signed it", v.Epoch())
	case err != nil:
		return nil, machine.Refuse(pbft.CodeMalformed, "", "not a note of a deliberd cluster: %v", err)
	}
	c := &Certificate{Statement{View: lines.view, Kind: Final, Head: head}, lines.votes}
	if err := v.Check(c); err != nil {
		return nil, err
	}
	if v.Note(c) != keepSignatures(text, lines.knows) {
		return nil, machine.Refuse(pbft.CodeMalformed, "", "not written as this cluster's notes are")
	}
	return c, nil
}

// lines verifies a note's signatures and collects them.
type lines struct {
	voters  *Voters
	head    Head
	view    View
	votes   []Vote
	refused error
}

// Verifier implements [note.Verifiers].
func (l *lines) Verifier(name string, hash uint32) (note.Verifier, error) {
	voter := l.voters.Index(name)
	if voter == pbft.Observer || l.voters.keyID(voter) != hash {
		return nil, &note.UnknownVerifierError{Name: name, KeyHash: hash}
	}
	return line{l, voter}, nil
}

// knows reports whether a signature line names a voter's key.
func (l *lines) knows(name string, signature []byte) bool {
	_, err := l.Verifier(name, binary.BigEndian.Uint32(signature))
	return err == nil
}

// keepSignatures drops the well-formed signature lines that keep does not want. A signature
// begins with the four bytes of its key's id.
func keepSignatures(text string, keep func(name string, signature []byte) bool) string {
	body, signatures, found := strings.Cut(text, "\n\n")
	if !found {
		return text
	}
	var kept strings.Builder
	for line := range strings.Lines(signatures) {
		if name, signature := readLine(line); len(signature) <= 4 || keep(name, signature) {
			kept.WriteString(line)
		}
	}
	return body + "\n\n" + kept.String()
}

// readLine reads "— NAME BASE64" and its line break; the signature is nil if the line is anything else.
func readLine(line string) (name string, signature []byte) {
	rest, begins := strings.CutPrefix(line, "— ")
	rest, ends := strings.CutSuffix(rest, "\n")
	name, encoded, _ := strings.Cut(rest, " ")
	signature, err := base64.StdEncoding.DecodeString(encoded)
	if !begins || !ends || err != nil {
		return "", nil
	}
	return name, signature
}

// signatureBytes is the length of a voter's signature in a line.
const signatureBytes = 4 + viewBytes + len(pbft.Signature{})

// WithoutCosignatures is a signed checkpoint without the signatures that cannot be a voter's,
// such as those that witnesses have added. It verifies nothing.
func WithoutCosignatures(text string) string {
	return keepSignatures(text, func(_ string, signature []byte) bool { return len(signature) == signatureBytes })
}

// line verifies one voter's line.
type line struct {
	*lines
	voter int
}

func (l line) Name() string    { return l.voters.Node(l.voter) }
func (l line) KeyHash() uint32 { return l.voters.keyID(l.voter) }

func (l line) Verify(_, sig []byte) bool {
	if len(sig) != viewBytes+len(pbft.Signature{}) {
		return false
	}
	view := View{Epoch: binary.BigEndian.Uint64(sig), Generation: binary.BigEndian.Uint64(sig[8:])}
	if len(l.votes) > 0 && view != l.view {
		l.refused = machine.Refuse(pbft.CodeOtherDomain, "", "its signatures are of %s and of %s", l.view, view)
		return false
	}
	s := Signed{Statement{View: view, Kind: Final, Head: l.head}, l.voter, pbft.Signature(sig[viewBytes:])}
	if _, l.refused = l.voters.Verify(s); l.refused != nil {
		return false
	}
	l.view, l.votes = view, append(l.votes, Vote{l.voter, s.Signature})
	return true
}

// ReadView reads in which view a note's first signature by a voter was made, unverified. It
// refuses with malformed.
func ReadView(text string) (View, error) {
	if _, _, err := ReadHead(text); err != nil {
		return View{}, err
	}
	_, signatures, _ := strings.Cut(WithoutCosignatures(text), "\n\n")
	first, _, _ := strings.Cut(signatures, "\n")
	fields := ucd.Fields(first)
	if len(fields) == 3 {
		if raw, err := base64.StdEncoding.DecodeString(fields[2]); err == nil && len(raw) >= 4+viewBytes {
			return View{Epoch: binary.BigEndian.Uint64(raw[4:]), Generation: binary.BigEndian.Uint64(raw[12:])}, nil
		}
	}
	return View{}, machine.Refuse(pbft.CodeMalformed, "", "the note has no signature")
}
