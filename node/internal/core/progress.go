// An entry is staged, then ordered, and then attested or revoked. This file reports each step to the parts.

package core

import (
	"slices"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath"
)

// onStaged hears of entries that this node has synced and applied. They may not be ordered yet.
func (n *Core) onStaged(outcomes []raftpath.Outcome) {
	n.idle.Wake()
	awaited := n.feed.waiting.Load() > 0
	ends := make([]fsm.Outcome, 0, len(outcomes))
	for _, o := range outcomes {
		if out, ok := o.Events.(fsm.Outcome); ok {
			ends, awaited = append(ends, out), awaited || slices.ContainsFunc(out.Records, n.urgent)
			if ended := n.signers.unsignedEnd(out); ended > 0 {
				n.life.Go(func() { n.signers.waiveSignatures(ended) })
			}
		}
	}
	if n.finality.Applied(ends...); awaited {
		n.finality.Hurry()
	}
	for _, out := range ends {
		n.contests.prepareEarly(out)
	}
}

// urgent reports whether the node itself waits for an event to be attested.
func (n *Core) urgent(r fsm.Record) bool {
	return changesMembers(r) || n.hooks.Urgent(r) || r.Type == "deliberatic.frozen"
}

// onApplied hears of entries that are ordered, and may yet be revoked.
func (n *Core) onApplied(outcomes []raftpath.Outcome) {
	members := false
	n.clock.watchClock(outcomes)
	for _, o := range outcomes {
		out, _ := o.Events.(fsm.Outcome)
		for _, r := range out.Records {
			members = members || changesMembers(r)
			n.hooks.Ordered(r)
		}
	}
	n.feed.grew()
	if members {
		n.refreshPeers()
	}
	if len(outcomes) > 0 {
		n.hooks.Applied(outcomes[len(outcomes)-1].Seq)
	}
}

// onFinalized hears of entries that are attested. What a node cannot take back begins here.
func (n *Core) onFinalized(outcomes []raftpath.Outcome) {
	members := false
	for _, o := range outcomes {
		out, _ := o.Events.(fsm.Outcome)
		for _, r := range out.Records {
			members = members || changesMembers(r)
			n.hooks.Attested(r)
			n.contests.follow(r)
		}
	}
	if members {
		n.refreshPeers()
	}
	n.onFinal()
}

func (n *Core) afterRevocation() {
	n.refreshPeers()
	n.onRevoked()
}

// onProgress hears how a catch-up goes.
func (n *Core) onProgress(p raftpath.Progress) {
	if p.Done && n.level.Load() {
		return // it was level before: an observer hears this again and again
	}
	if n.cfg.OnProgress != nil {
		n.cfg.OnProgress(p)
	}
	n.level.Store(p.Done)
}

// onReplaced makes up for the entries that a fetched state has skipped.
func (n *Core) onReplaced() {
	if err := n.finality.Restart(); err != nil {
		n.log.Error("attesting the log failed, and will be tried again", "err", err)
	}
	n.followState()
	n.contests.forgetEndedInstances()
}

// followState brings subscribers, connections and PBFT in line with the state.
func (n *Core) followState() {
	n.onFinal()
	n.refreshPeers()
	if err := n.contests.joinInstances(); err != nil {
		n.log.Error("taking part in contested rounds failed", "err", err)
	}
}

// refreshPeers reads the set again after membership has changed. A node whose
// build lacks the version that the cluster has gone over to stops then: as the
// leader it would order nothing, and keep its place.
func (n *Core) refreshPeers() {
	err := n.peers.refresh()
	if r, ok := machine.IsRefusal(err); ok && r.Code == fsm.CodeVersion {
		n.life.Go(func() { // the log waits for this function
			n.handOver()
			n.path.Halt(err)
		})
		return
	}
	if err != nil {
		n.log.Error("reading the members failed", "err", err)
		return
	}
	select {
	case n.duty <- struct{}{}:
	default:
	}
}
