// With only the genesis, a joining node would take a log that the founders have forged with their first keys. So it
// asks every member of its invitation for the links to the present voters. A founder may be among them.

package joining

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/internal/sys/peeraddr"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/epochfile"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/proof"
)

const (
	linkPageBytes = 512 << 10 // half of what a newcomer decodes
	maxLinkPages  = 32
	linkWait      = 3 * time.Second // for one page, because a member may be down
)

// invitedBy has the addresses of an invitation's members, by their ids.
func invitedBy(inv membership.Invitation) map[string][]string {
	addrs := map[string][]string{}
	for _, addr := range inv.Addrs {
		if id, _ := peeraddr.Peer(addr); id != "" {
			addrs[id] = append(addrs[id], addr)
		}
	}
	return addrs
}

// withVoters adds the invitation's addresses of the voters to the peers that one member has named, because that one may hide
// the others. It leaves out the addresses that are not usable, since the host would refuse a peer's whole list for one.
func withVoters(peers []datadir.Peer, inv membership.Invitation, voters []machine.Member) []datadir.Peer {
	addrs, invited := map[string][]string{}, invitedBy(inv)
	for _, p := range peers {
		if key, err := membership.NodeKey(p.ID); err == nil && key.PeerID() == p.ID { // another spelling would displace the true entry
			addrs[p.ID] = p.Addrs[:min(len(p.Addrs), membership.MaxInvitationAddrs)]
		}
	}
	for _, v := range voters {
		addrs[v.Node] = slices.Concat(addrs[v.Node], invited[v.Node])
	}
	var all []datadir.Peer
	for _, id := range slices.Sorted(maps.Keys(addrs)) {
		kept := slices.DeleteFunc(append([]string{}, addrs[id]...), func(addr string) bool { return !peeraddr.LeadsTo(addr, id) })
		all = append(all, datadir.Peer{ID: id, Addrs: kept})
	}
	return all
}

// votersAfter are those to whom verified links lead.
func votersAfter(g membership.Genesis, links []proof.Leaf) []machine.Member {
	trust, err := proof.NewTrust(g)
	if err != nil {
		return nil
	}
	trust.AcceptRecoveries(func(string) bool { return true })
	_ = trust.Follow(links) // linksAt has verified them
	latest, _ := trust.Committee(trust.Epoch())
	return latest.Members
}

// askLinks returns the longest chain of links that the invitation's members give.
func askLinks(ctx context.Context, h *p2p.Host, log *slog.Logger, inv membership.Invitation, g membership.Genesis) ([]proof.Leaf, error) {
	addrs := invitedBy(inv)
	members := slices.Sorted(maps.Keys(addrs))
	chains := make([][]proof.Leaf, len(members))
	var all sync.WaitGroup
	for i, id := range members {
		all.Go(func() {
			err := h.SetAddrs(id, addrs[id])
			if err == nil {
				chains[i], err = linksAt(ctx, h, id, g)
			}
			if err != nil {
				log.Warn("a member has not shown who the present voters are; the join relies on the others", "member", id, "err", err)
			}
		})
	}
	all.Wait()
	return longestChain(members, chains)
}

// linksAt returns one member's links, as far as they come and verify.
func linksAt(ctx context.Context, h *p2p.Host, member string, g membership.Genesis) (links []proof.Leaf, _ error) {
	trust, err := proof.NewTrust(g)
	if err != nil {
		return nil, err
	}
	trust.AcceptRecoveries(func(string) bool { return true }) // as a node does that has no state
	for range maxLinkPages {
		page, err := askLinkPage(ctx, h, member, uint64(len(links)))
		for _, sent := range page.Links {
			link, err := epochfile.Follow(trust, sent)
			if err != nil {
				return links, err
			}
			links = append(links, link)
		}
		if err != nil || !page.MoreLinks {
			return links, err
		}
	}
	return links, errors.New("it shows too many changes of the voters")
}

// askLinkPage repeats its request, because a member that does not know the invitation yet closes the connection.
func askLinkPage(ctx context.Context, h *p2p.Host, member string, skipped uint64) (page Response, _ error) {
	ctx, cancel := context.WithTimeout(ctx, linkWait)
	defer cancel()
	for {
		text, err := h.Call(ctx, member, p2p.Join, canon.MustMarshal(Request{LinksFrom: &skipped}))
		if err == nil {
			err = canon.Decode(text, &page)
			return page, err
		}
		if sleep.For(ctx, linkWait/10) != nil {
			return page, err
		}
	}
}

// longestChain refuses chains that contradict each other. One that ends early contradicts none. It counts
// no majority, because one operator can run many observers.
func longestChain(members []string, chains [][]proof.Leaf) (longest []proof.Leaf, _ error) {
	var of string
	for i, chain := range chains {
		shared := min(len(chain), len(longest))
		if !slices.EqualFunc(chain[:shared], longest[:shared], sameLink) {
			return nil, machine.Refuse(attest.CodeContradicted,
				"tell the cluster's operators, and ask for an invitation whose --addr names only members that you trust",
				"the members %s and %s show different changes of the voters, so one of them lies", of, members[i])
		}
		if len(chain) > len(longest) {
			longest, of = chain, members[i]
		}
	}
	return longest, nil
}

// sameLink ignores which quorum has signed.
func sameLink(a, b proof.Leaf) bool {
	_, headA, _ := attest.ReadHead(a.Note) // a recovery has no note
	_, headB, _ := attest.ReadHead(b.Note)
	return headA == headB && signedPart(a) == signedPart(b)
}

// signedPart is a link's text. Of a recovery it is the record's hash, because anybody can change the rest.
func signedPart(l proof.Leaf) string {
	var leaf fsm.Record
	var data struct{ Record json.RawMessage }
	if l.Note == "" && json.Unmarshal(l.Text, &leaf) == nil && json.Unmarshal(leaf.Data, &data) == nil {
		if record, err := recovery.Parse(data.Record); err == nil {
			return record.Hash()
		}
	}
	return string(l.Text)
}

// LinkPage returns as many links after the first ones as fit into a response.
func LinkPage(links []proof.Leaf, skipped uint64) (page []proof.Leaf, more bool) {
	links = links[min(skipped, uint64(len(links))):]
	size := 0
	for i, l := range links {
		if size += len(canon.MustMarshal(l)); size > linkPageBytes && i > 0 {
			return links[:i], true
		}
	}
	return links, false
}
