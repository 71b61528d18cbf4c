// No single member can mislead a joining node about the voters.

package joining

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/proof"
)

func linksOf(letters string) (links []proof.Leaf) {
	for _, letter := range letters {
		links = append(links, proof.Leaf{Text: fmt.Appendf(nil, `"%c"`, letter)})
	}
	return links
}

func TestAJoinTakesTheLongestChainOfLinksAndRefusesAContradiction(t *testing.T) {
	for given, want := range map[string]string{",abc,a": "abc", "ab,,ab": "ab", ",,": "", "ab,ab,axyz": "!", "x,,ab": "!"} {
		var chains [][]proof.Leaf
		for letters := range strings.SplitSeq(given, ",") {
			chains = append(chains, linksOf(letters))
		}
		got, err := longestChain([]string{"n1", "n2", "n3"}, chains)
		if want == "!" {
			nodetest.RefusedWith(t, err, attest.CodeContradicted)
		} else if err != nil || !reflect.DeepEqual(got, linksOf(want)) {
			t.Errorf("%s: got %d links and %v, want %s", given, len(got), err, want)
		}
	}
}

func TestLinksComeInPagesThatFitAResponse(t *testing.T) {
	links := slices.Repeat([]proof.Leaf{{Note: strings.Repeat("n", linkPageBytes*2/5)}}, 3)
	for skipped, want := range []string{"2 true", "2 false", "1 false", "0 false", "0 false"} {
		if page, more := LinkPage(links, uint64(skipped)); fmt.Sprint(len(page), more) != want {
			t.Errorf("after %d links: got %d and %v, want %s", skipped, len(page), more, want)
		}
	}
}

func peerID(t *testing.T, seed byte) string {
	key, err := sign.KeyFromSeed(append(make([]byte, 31), seed))
	if err != nil {
		t.Fatal(err)
	}
	return key.Public().PeerID()
}

func TestNoMemberHidesTheOthersOfAnInvitation(t *testing.T) {
	a, b, c, observer := peerID(t, 0), peerID(t, 1), peerID(t, 2), peerID(t, 3)
	decoded, _ := peer.Decode(a)
	named := []datadir.Peer{{ID: a, Addrs: []string{"/tcp/9", "junk", "/tcp/7/p2p/" + b}}, {ID: peer.ToCid(decoded).String(), Addrs: []string{"/tcp/8"}}}
	inv := membership.Invitation{Addrs: []string{"/tcp/1/p2p/" + a, "/tcp/2/p2p/" + b, "/tcp/3", "/tcp/4/p2p/" + observer}}
	got := map[string]string{}
	for _, p := range withVoters(named, inv, []machine.Member{{Node: a}, {Node: b}, {Node: c}}) {
		got[p.ID] = strings.Join(p.Addrs, " ")
	}
	want := map[string]string{a: "/tcp/9 /tcp/1/p2p/" + a, b: "/tcp/2/p2p/" + b, c: ""}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAMalformedAddressFailsAJoinOnlyIfThereIsNoOther(t *testing.T) {
	inv := membership.Invitation{Addrs: []string{"junk/p2p/" + peerID(t, 0)}}
	_, err := askMembers(t.Context(), nil, inv, Request{}, 1)
	if r, ok := machine.IsRefusal(err); !ok || r.Code != "bad_address" {
		t.Errorf("got %v, want bad_address", err)
	}
	inv.Addrs = append(inv.Addrs, "/tcp/1/p2p/"+peerID(t, 1))
	if err := checkAddrs(inv); err != nil {
		t.Error(err)
	}
}
