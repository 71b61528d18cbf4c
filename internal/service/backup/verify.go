package backup

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/store"
)

// Verified is a backup that [Verify] has read to its end.
type Verified struct {
	Header
	Head    fsm.Head
	Epoch   uint64 // of the state
	State   store.Sum
	Signers int // of the checkpoint
	Faults  int // Byzantine voters that the weakest epoch tolerated
	// Operators are the keys that the state has for its operators, by id.
	Operators map[string]roster.Keys
	// Recoveries are the links that no quorum signed. The caller decides whether to accept them.
	Recoveries []proof.Recovery
	// Archived are the segments that the state has logged, and Needs those whose files the backup lacks.
	Archived, Needs []retention.Logged
}

// Verify reads a backup, which may be compressed, and checks it against the genesis in it, which the caller must
// compare with one that it trusts. It refuses with bad_backup; other errors are r's.
func Verify(r io.Reader) (*Verified, error) {
	source := &watched{Reader: r}
	v, err := verify(source)
	if source.err != nil {
		return nil, source.err
	}
	if err != nil {
		return nil, bad(err)
	}
	return v, nil
}

// watched remembers why reading failed, which says nothing about the backup.
type watched struct {
	io.Reader
	err error
}

func (w *watched) Read(p []byte) (int, error) {
	n, err := w.Reader.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		w.err = err
	}
	return n, err
}

func bad(cause error) error {
	why := cause.Error()
	if r, ok := machine.IsRefusal(cause); ok && r.Code == CodeBadBackup {
		return cause
	} else if ok {
		why = r.Message
	}
	return machine.Refuse(CodeBadBackup, "use another copy, or take a new backup with deliberd backup", "not an intact backup: %s", why)
}

func verify(source io.Reader) (*Verified, error) {
	r, err := Open(source)
	if err != nil {
		return nil, err
	}
	v := &Verified{}
	if err := v.decode(r.header); err != nil {
		return nil, fmt.Errorf("its header: %w", err)
	}
	if err := v.readState(r); err != nil {
		return nil, err
	}
	if v.Needs, err = r.Files(v.Archived, func(retention.Logged, *archivefile.File) error { return nil }); err != nil {
		return nil, err
	}
	if err := v.checkSignature(r); err != nil {
		return nil, err
	}
	return v, v.checkLog()
}

// segmentKey begins the keys under which a state has its [retention.Logged].
const segmentKey = "m" + retention.Name + "\x00s/"

// readState recomputes the decision log. The epoch and the serving node's membership are taken
// from its leaves, since the rest of the state has only that node's signature.
func (v *Verified) readState(r *Reader) (err error) {
	audit, leaves, keys := fsm.NewAudit(), newLeafScan(v.Header), standard.NewMemory()
	v.State, err = store.ReadStream(r, func(key, value []byte) error {
		if bytes.HasPrefix(key, []byte(segmentKey)) {
			v.Archived = append(v.Archived, retention.Logged{})
			return json.Unmarshal(value, &v.Archived[len(v.Archived)-1])
		}
		if own, ok := bytes.CutPrefix(key, []byte(registryKey)); ok {
			return keys.Put(own, value)
		}
		leaf, err := audit.Add(key, value)
		if leaf {
			leaves.add(value)
		}
		return err
	})
	if err != nil {
		return err
	}
	if v.Head, err = audit.Head(); err != nil {
		return err
	}
	var last fsm.Record
	if err := json.Unmarshal(leaves.entry, &last); err != nil || last.Seq != v.Head.Seq || v.Head.Genesis != v.Genesis.Hash() {
		return errors.New("the state's head is not that of the last entry of this cluster")
	}
	if !leaves.member {
		return fmt.Errorf("node %.64q, which signed it, is not a member of the cluster", v.Node)
	}
	v.Epoch = last.Epoch
	v.Operators, err = operatorsIn(keys)
	return err
}

// leafScan follows the leaves that a verifier needs.
type leafScan struct {
	node   string
	about  []byte // in every leaf whose subject is that node
	member bool
	entry  []byte // the last entry's own leaf
}

func newLeafScan(h Header) *leafScan {
	founder := slices.ContainsFunc(h.Genesis.Voters, func(v membership.Voter) bool { return v.Node == h.Node })
	return &leafScan{node: h.Node, about: []byte(`"subject":"` + h.Node + `"`), member: founder}
}

// add takes a leaf. Its text is canonical JSON, which ends with the type.
func (s *leafScan) add(text []byte) {
	if s.entry == nil || bytes.HasSuffix(text, []byte(`,"type":"`+fsm.EntryRecord+`"}`)) {
		s.entry = append(s.entry[:0], text...)
	}
	var r fsm.Record
	if !bytes.Contains(text, s.about) || json.Unmarshal(text, &r) != nil || r.Subject != s.node {
		return
	}
	switch r.Type {
	case "membership.joined", "cluster.joined": // the first release's name
		s.member = true
	case "membership.removed", "cluster.removed":
		s.member = false
	}
}

// checkSignature reads the rest of the file.
func (v *Verified) checkSignature(r *Reader) error {
	rest, err := io.ReadAll(io.LimitReader(r, maxSignature))
	if err != nil {
		return err
	}
	signature, whole := strings.CutSuffix(string(rest), "\n")
	if !whole {
		return errors.New("it does not end with its signature")
	}
	key, err := membership.NodeKey(v.Node)
	if err == nil {
		err = key.VerifyDetached(signatureTyp, signed(r.header, v.State, r.archive), signature)
	}
	return err
}

// checkLog follows the links from the genesis to the checkpoint, which must cover the state's head.
func (v *Verified) checkLog() error {
	trust, err := proof.NewTrust(v.Genesis)
	if err != nil {
		return err
	}
	trust.AcceptRecoveries(func(string) bool { return true })
	if v.First != nil {
		if err := trust.Assume(*v.First); err != nil {
			return err
		}
	}
	head := attest.Head{Size: v.Head.Size}
	if err := head.Root.UnmarshalText([]byte(v.Head.Root)); err != nil {
		return err
	}
	if err := trust.CheckLog(&v.Log, head); err != nil {
		return err
	}
	checkpoint, err := trust.Open(v.Log.Note)
	if err != nil {
		return err
	}
	v.Signers, v.Faults, v.Recoveries = len(checkpoint.Votes), trust.Faults(), trust.Recoveries()
	return nil
}

// Successor starts the genesis that continues the backup. The caller adds the time, the
// nonce, the operators and the voters.
func (v *Verified) Successor() membership.Genesis {
	r := membership.Restore{Cluster: v.Head.Genesis, Epoch: v.Epoch, Seq: v.Head.Seq, Size: v.Head.Size, Root: v.Head.Root, State: hex.EncodeToString(v.State[:])}
	return membership.Genesis{V: membership.GenesisVersion, Name: v.Genesis.Name, Params: v.Genesis.Params, Restores: append(slices.Clone(v.Genesis.Restores), r)}
}
