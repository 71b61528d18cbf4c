package node

import (
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/raftpath"
)

// onStaged hears of entries that this node has synced and applied. They may not be ordered yet.
func (n *Node) onStaged(outcomes []raftpath.Outcome) {
	n.idle.Wake()
	awaited := n.feed.waiting.Load() > 0
	ends := make([]fsm.Outcome, 0, len(outcomes))
	for _, o := range outcomes {
		if out, ok := o.Events.(fsm.Outcome); ok {
			ends, awaited = append(ends, out), awaited || slices.ContainsFunc(out.Records, urgent)
			if ended := n.unsignedEnd(out); ended > 0 {
				n.wg.Go(func() { n.waiveSignatures(ended) })
			}
		}
	}
	if n.finality.Applied(ends...); awaited {
		n.finality.Hurry()
	}
	for _, out := range ends {
		n.prepareEarly(out)
	}
}

// urgent reports whether the node itself waits for an event to be attested.
func urgent(r fsm.Record) bool {
	return changesMembers(r) || strings.HasPrefix(r.Type, host.Name+".") || r.Type == "deliberatic.frozen"
}

// onApplied hears of entries that are ordered, and may yet be revoked.
func (n *Node) onApplied(outcomes []raftpath.Outcome) {
	members, coalitions := false, false
	n.watchClock(outcomes)
	for _, o := range outcomes {
		out, _ := o.Events.(fsm.Outcome)
		for _, r := range out.Records {
			members = members || changesMembers(r)
			coalitions = coalitions || strings.HasPrefix(r.Type, host.Name+".")
			n.changes.Notify(r.Subject)
		}
	}
	n.feed.grew()
	if members {
		n.refreshPeers()
	}
	if coalitions {
		n.coalitionsChanged(outcomes[len(outcomes)-1].Seq)
	}
}

// onFinalized hears of entries that are attested. What a node cannot take back begins here.
func (n *Node) onFinalized(outcomes []raftpath.Outcome) {
	members := false
	for _, o := range outcomes {
		out, _ := o.Events.(fsm.Outcome)
		for _, r := range out.Records {
			members = members || changesMembers(r)
			n.changes.Notify(r.Subject)
			n.follow(r)
		}
	}
	if members {
		n.refreshPeers()
	}
	n.onFinal()
}

func (n *Node) afterRevocation() {
	n.refreshPeers()
	n.onRevoked()
}

// clockBound is how far ahead of this node's clock a stamp passes unremarked.
const clockBound = 5 * time.Second

// watchClock warns, once a minute, of stamps from a clock ahead of this one.
func (n *Node) watchClock(outcomes []raftpath.Outcome) {
	if len(outcomes) == 0 {
		return
	}
	ahead := time.UnixMilli(int64(outcomes[len(outcomes)-1].Stamp)).Sub(n.cfg.Clock())
	n.stampAhead.Store(int64(ahead))
	if ahead > clockBound && time.Since(n.warned) > time.Minute {
		n.warned = time.Now()
		n.log.Warn("the cluster's time is ahead of this node's clock: compare the clocks of the nodes", "ahead", ahead.Round(time.Second))
	}
}

// onProgress hears how a catch-up goes.
func (n *Node) onProgress(p raftpath.Progress) {
	if p.Done && n.level.Load() {
		return // it was level before: an observer hears this again and again
	}
	if n.cfg.OnProgress != nil {
		n.cfg.OnProgress(p)
	}
	n.level.Store(p.Done)
}

// onReplaced makes up for the entries that a fetched state has skipped.
func (n *Node) onReplaced() {
	if err := n.finality.Restart(); err != nil {
		n.log.Error("attesting the log failed, and will be tried again", "err", err)
	}
	n.followState()
	n.forgetEndedInstances()
}

// followState brings subscribers, connections and PBFT in line with the state.
func (n *Node) followState() {
	n.onFinal()
	n.refreshPeers()
	if err := n.joinInstances(); err != nil {
		n.log.Error("taking part in contested rounds failed", "err", err)
	}
}
