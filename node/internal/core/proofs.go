// A proof ties a response or an event to a signed checkpoint, so it waits until its leaf is attested.

package core

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// Attest implements api.Backend. The response is taken from its proof, since a reset
// may have replaced an ordered one.
func (n *Core) Attest(ctx context.Context, actor string, answer api.Answer) api.Answer {
	if n.cfg.Unsigned {
		return answer
	}
	proven, err := n.addProof(ctx, actor, answer)
	if err == nil {
		return proven
	}
	level := slog.LevelWarn
	if _, refused := machine.IsRefusal(err); refused || ctx.Err() != nil { // a client can cause these at will
		level = slog.LevelDebug
	}
	n.log.Log(ctx, level, "a response has no proof", "action", answer.ActionID, "err", err)
	return answer
}

// addProof passes the result along, because an erasure may have removed it from the state by now.
func (n *Core) addProof(ctx context.Context, actor string, answer api.Answer) (api.Answer, error) {
	if answer.Finality != api.Attested {
		if err := n.attestation.awaitAnswer(ctx, actor, answer.ActionID, answer.Result); err != nil {
			return answer, err
		}
	}
	p, err := n.finality.ProveResult(actor, answer.ActionID, answer.Result)
	if err != nil {
		return answer, err
	}
	if answer.Finality != api.Attested {
		var kept fsm.Kept
		if err := json.Unmarshal([]byte(p.Answer.Text), &kept); err != nil {
			return answer, err
		}
		if kept.Code != "" {
			return answer, fmt.Errorf("after a reset, the action was refused with %s", kept.Code)
		}
		answer.Seq, answer.StampMS, answer.Result = kept.Seq, kept.Stamp, kept.Result
	}
	answer.Finality, answer.Proof = api.Attested, p
	return answer, nil
}

// Prove implements api.Backend.
func (n *Core) Prove(ctx context.Context, principal string, want api.Wanted) (p *proof.Proof, err error) {
	if err := n.CheckServing(); err != nil {
		return nil, err
	}
	if want.Type != "" {
		if want.Leaf, err = n.events.find(ctx, principal, n.hooks.MayRead(ctx, principal), want); err != nil {
			return nil, err
		}
	}
	if want.Leaf != nil {
		if err = n.attestation.awaitLeaves(ctx, *want.Leaf+1); err == nil {
			p, err = n.finality.ProveFor(n.hooks.MayRead(ctx, principal), *want.Leaf, want.Note)
		}
	} else if err = n.attestation.awaitAnswer(ctx, principal, want.Action, nil); err == nil {
		p, err = n.finality.ProveAnswer(principal, want.Action, want.Note)
	}
	if err == nil {
		p.Genesis = n.restoredGenesis()
		p.Links, err = n.finality.Links(want.Epoch)
	}
	if ended := token.Recheck(ctx); ended != nil {
		return nil, ended
	}
	return p, err
}

// awaitAnswer waits until the entry that holds an action's first answer is attested. It
// refuses with not_found if the action has no answer, as after a revocation. result is nil
// if the caller does not have it.
func (a *attestation) awaitAnswer(ctx context.Context, actor, id string, result json.RawMessage) error {
	for {
		var end machine.Checkpoint
		err := a.store.ViewOrdered(func(tx machine.Tx) error {
			_, seq, err := a.fsm.ProveResult(tx, actor, id, result)
			if err == nil {
				end, err = entryEnd(tx, seq)
			}
			return err
		})
		if err != nil {
			return err
		}
		if attested, err := a.awaitEntry(ctx, end); attested || err != nil {
			return err
		}
	}
}

// export is a round's evidence chain with its proofs. These take several reads, so an
// export of ordered state starts again if that state is revoked between them.
func (n *Core) export(ctx context.Context, principal string, params json.RawMessage, stale bool) (json.RawMessage, error) {
	for {
		var chain json.RawMessage
		var end machine.Checkpoint
		err := n.reads.read(ctx, principal, stale, func(tx machine.Tx) (err error) {
			if end, err = lastEntry(tx); err == nil {
				chain, err = n.fsm.Query(tx, string(deliberatic.QueryExport), principal, params)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		out, err := n.finality.Evidence(ctx, chain, func(f func(machine.Tx) error) error {
			return n.reads.readAfter(ctx, principal, end, f)
		})
		if !errors.Is(err, errRevoked) {
			return out, err
		}
	}
}

// ArchiveFile loads a segment's file and adds what makes it verifiable offline, if it lacks that.
// If only the proof fails, it returns the file too.
func (n *Core) ArchiveFile(logged retention.Logged) (*archivefile.File, error) {
	file, err := n.archives.load(logged.Segment)
	if err != nil || len(file.Proof) > 0 || n.cfg.Unsigned {
		return file, err
	}
	p, err := n.finality.ProveEvent(logged.Seq, archive.ArchivedEvent)
	if err != nil {
		return file, err
	}
	p.Genesis = &n.genesis // for a verifier that has only the genesis of a later restore
	if p.Links, err = n.finality.Links(1); err == nil {
		file.Proof = p.Encode()
	}
	return file, err
}
