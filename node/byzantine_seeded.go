//go:build byzantine

package node

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/adversary"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/pbft"
)

const (
	planFile = "plan" // lists the episodes of the seeded adversary that have begun
	stayFile = "stay" // while it exists, the node does not stop by itself, not even when it is removed
)

func init() {
	refusesToStop = func(n *Node) bool {
		_, err := os.Stat(n.cfg.path(stayFile))
		return err == nil
	}
}

// seededAttack returns nil unless the name is "seeded:N".
func seededAttack(name string) attack {
	var seed uint64
	if _, err := fmt.Sscanf(name, "seeded:%d", &seed); err != nil {
		return nil
	}
	return func(n *Node, ctx context.Context, did func()) {
		a, cfg := n.parts.Host.Adversary()
		cfg.Protocols, cfg.Dialects, cfg.Peers, cfg.Did = append(cfg.Protocols, "log"), n.dialects(), n.others, did
		var running sync.WaitGroup
		defer running.Wait()
		running.Go(func() { a.Run(ctx, seed, cfg) })
		for sleep.For(ctx, 200*time.Millisecond) == nil {
			if err := os.WriteFile(n.cfg.path(planFile), []byte(a.Played()), 0o600); err != nil {
				n.log.Error("the plan cannot be written", "err", err)
			}
		}
	}
}

func (n *Node) dialects() map[string]adversary.Dialect {
	all := n.parts.Path.Dialects()
	f := &forger{n: n, voters: attest.NewVoters(n.cluster, nil)} // signing needs no committee
	if err := f.copyKeys(); err != nil {
		n.log.Error("changed statements will not be signed again", "err", err)
	}
	all[p2p.BFT] = adversary.Dialect{Edit: f.edit, Signatures: true}
	log := all["log"]
	log.Edit = func(frame []byte, _ bool, edit func(any)) []byte {
		e, err := fsm.DecodeEntry(frame)
		if err != nil {
			return nil
		}
		edit(&e)
		return e.Encode()
	}
	all["log"] = log
	return all
}

// forger changes votes and statements, and signs those again that this node had signed.
type forger struct {
	n      *Node
	voters *attest.Voters
	keys   []views.Signer
}

// copyKeys reads the attestation keys from copies of their journals, which are locked.
func (f *forger) copyKeys() error {
	dir := f.n.cfg.path(datadir.AttestDir + ".copy")
	defer os.RemoveAll(dir)
	if err := os.CopyFS(dir, os.DirFS(f.n.cfg.path(datadir.AttestDir))); err != nil {
		return err
	}
	names, err := bftpath.AttestKeys(dir)
	for _, x := range names {
		j, err := bftpath.OpenKeyJournal(dir, x, nil)
		if err != nil {
			return err
		}
		f.keys = append(f.keys, j.Sign)
		if err := j.Close(); err != nil {
			return err
		}
	}
	return err
}

func (f *forger) edit(frame []byte, _ bool, edit func(any)) []byte {
	if !attest.Is(frame) {
		return f.editVotes(frame, edit)
	}
	m, err := views.Decode(frame)
	if err != nil {
		return nil
	}
	own := map[pbft.Signature]views.Signer{}
	f.eachSignature(m, func(at *pbft.Signature, sign func(views.Signer) pbft.Signature) {
		if i := slices.IndexFunc(f.keys, func(key views.Signer) bool { return sign(key) == *at }); i >= 0 {
			own[*at] = f.keys[i]
		}
	})
	edit(&struct{ attest, status, report, start any }{m.Attest, m.Status, m.Report, m.Start})
	f.eachSignature(m, func(at *pbft.Signature, sign func(views.Signer) pbft.Signature) {
		if key := own[*at]; key != nil {
			*at = sign(key)
		}
	})
	return m.Encode()
}

// eachSignature visits the signatures of a message's sender, each with the way to compute it.
func (f *forger) eachSignature(m views.Message, visit func(at *pbft.Signature, sign func(views.Signer) pbft.Signature)) {
	switch {
	case m.Report != nil:
		visit(&m.Report.Signature, func(key views.Signer) pbft.Signature { return key(m.Report.SignedBytes(f.voters)) })
	case m.Start != nil:
		visit(&m.Start.Signature, func(key views.Signer) pbft.Signature { return key(m.Start.SignedBytes(f.voters)) })
	case m.Attest != nil:
		for i := range m.Attest.Statements {
			s := &m.Attest.Statements[i]
			s.View = m.Attest.View // as the recipient decodes it
			visit(&s.Signature, func(key views.Signer) pbft.Signature {
				return f.voters.SignWith(s.Statement, s.Voter, key).Signed().Signature
			})
		}
	}
}

func (f *forger) editVotes(frame []byte, edit func(any)) []byte {
	decoded, err := pbft.DecodeFrame(frame)
	if err != nil {
		return nil
	}
	votes := slices.Clone(decoded.Votes())
	if edit(&votes); len(votes) == 0 || len(votes) > pbft.MaxVotes {
		return nil
	}
	return pbft.Sign(decoded.Domain(), decoded.Signer(), votes, f.n.parts.Keys.PBFT.Private()).Encode()
}
