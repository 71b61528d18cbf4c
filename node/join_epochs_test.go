package node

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
			refusedWith(t, err, attest.CodeContradicted)
		} else if err != nil || !reflect.DeepEqual(got, linksOf(want)) {
			t.Errorf("%s: got %d links and %v, want %s", given, len(got), err, want)
		}
	}
}

func TestLinksComeInPagesThatFitAResponse(t *testing.T) {
	links := slices.Repeat([]proof.Leaf{{Note: strings.Repeat("n", linkPageBytes*2/5)}}, 3)
	for skipped, want := range []string{"2 true", "2 false", "1 false", "0 false", "0 false"} {
		if page, more := linkPage(links, uint64(skipped)); fmt.Sprint(len(page), more) != want {
			t.Errorf("after %d links: got %d and %v, want %s", skipped, len(page), more, want)
		}
	}
}

func TestNoMemberHidesTheOthersOfAnInvitation(t *testing.T) {
	key, err := sign.KeyFromSeed(make([]byte, 32))
	if err != nil {
		t.Fatal(err)
	}
	a := key.Public().PeerID()
	decoded, _ := peer.Decode(a)
	named := []knownPeer{{a, []string{"/tcp/9", "junk"}}, {peer.ToCid(decoded).String(), []string{"/tcp/8"}}}
	inv := membership.Invitation{Addrs: []string{"/tcp/1/p2p/" + a, "/tcp/2/p2p/b", "/tcp/3", "/tcp/4/p2p/observer"}}
	usable := func(_, addr string) bool { return addr != "junk" }
	got := withVoters(named, inv, []machine.Member{{Node: a}, {Node: "b"}, {Node: "c"}}, usable)
	if want := "[{a [/tcp/9 /tcp/1/p2p/a]} {b [/tcp/2/p2p/b]} {c []}]"; strings.ReplaceAll(fmt.Sprint(got), a, "a") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
