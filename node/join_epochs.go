package node

import (
	"bytes"
	"context"
	"maps"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/proof"
)

// With only the genesis, a joining node would take a log that the founders have forged with their first
// keys. So it asks every member of its invitation for the links to the present voters. A founder may be among them.

const (
	linkPageBytes = 1 << 20 // half of what a response may have
	maxLinkPages  = 16
	linkWait      = 3 * time.Second // for one page, because a member may be down
)

// askLinks returns the longest chain of links that the invitation's members give.
func askLinks(ctx context.Context, h *p2p.Host, inv membership.Invitation, g membership.Genesis) ([]proof.Leaf, error) {
	addrs := map[string][]string{}
	for _, addr := range inv.Addrs {
		addrs[path.Base(addr)] = append(addrs[path.Base(addr)], addr) // it ends with the peer id
	}
	members := slices.Sorted(maps.Keys(addrs))
	chains := make([][]proof.Leaf, len(members))
	var all sync.WaitGroup
	for i, id := range members {
		if h.SetAddrs(id, addrs[id]) == nil {
			all.Go(func() { chains[i] = linksAt(ctx, h, id, g) })
		}
	}
	all.Wait()
	return longestChain(members, chains)
}

// linksAt returns one member's links, as far as they come and verify. A member of an earlier release gives none.
func linksAt(ctx context.Context, h *p2p.Host, member string, g membership.Genesis) (links []proof.Leaf) {
	trust, err := proof.NewTrust(g)
	if err != nil {
		return nil
	}
	trust.AcceptRecoveries(func(string) bool { return true }) // as a node does that has no state
	for range maxLinkPages {
		page := askLinkPage(ctx, h, member, uint64(len(links)))
		for _, l := range page.Links {
			if before := trust.Epoch(); trust.Follow([]proof.Leaf{l}) != nil || trust.Epoch() == before {
				return links
			}
			links = append(links, l)
		}
		if !page.MoreLinks {
			break
		}
	}
	return links
}

// askLinkPage returns an empty page if the member gives none.
func askLinkPage(ctx context.Context, h *p2p.Host, member string, skipped uint64) (page joinResponse) {
	ctx, cancel := context.WithTimeout(ctx, linkWait)
	defer cancel()
	text, err := h.Call(ctx, member, p2p.Join, canon.MustMarshal(joinRequest{LinksFrom: &skipped}))
	if err != nil || canon.Decode(text, &page) != nil {
		return joinResponse{}
	}
	return page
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
	return headA == headB && bytes.Equal(a.Text, b.Text)
}

// linkPage returns as many links after the first ones as fit into a response.
func linkPage(links []proof.Leaf, skipped uint64) (page []proof.Leaf, more bool) {
	links = links[min(skipped, uint64(len(links))):]
	size := 0
	for i, l := range links {
		if size += len(canon.MustMarshal(l)); size > linkPageBytes && i > 0 {
			return links[:i], true
		}
	}
	return links, false
}
