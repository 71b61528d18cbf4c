package room

import (
	"net/netip"
	"sync"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/machine"
)

// How often a room's passphrase can be tried at one node in an hour.
const (
	guessesOfNetwork = 10
	guessesOfRoom    = 300

	maxGuessers = 1 << 16
)

// guesser is a network that tries a room's passphrase, or all of them together.
type guesser struct {
	room    string
	network netip.Prefix
	all     bool
}

// guesses counts the tries of passphrases. A refused try counts nowhere, so one network cannot use up a room's tries.
type guesses struct {
	mu   sync.Mutex
	used *keyed.LRU[guesser, machine.Usage]
}

func newGuesses() *guesses {
	used := keyed.NewLRU[guesser, machine.Usage](maxGuessers)
	return &guesses{used: used}
}

// networkOf is an IPv4 address, or the 48 bits that one subscriber may have in IPv6.
func networkOf(remote string) netip.Prefix {
	from, _ := netip.ParseAddrPort(remote) // callers without an address count as one
	address := from.Addr().Unmap()
	return netip.PrefixFrom(address, min(address.BitLen(), 48)).Masked()
}

func (g *guesses) charge(room, remote string) error {
	one, all := guesser{room: room, network: networkOf(remote)}, guesser{room: room, all: true}
	g.mu.Lock()
	defer g.mu.Unlock()
	ofOne, _ := g.used.Get(one)
	ofAll, _ := g.used.Get(all)
	now := api.SteadyNow()
	wait := max(
		ofOne.Charge(machine.Quota{Actions: guessesOfNetwork, Bytes: 1}, 0, now),
		ofAll.Charge(machine.Quota{Actions: guessesOfRoom, Bytes: 1}, 0, now))
	if wait > 0 {
		return machine.Refuse(machine.CodeOverQuota, "wait a few minutes, use another network, or open your own link",
			"too many passphrases were tried").With("wait_ms", wait)
	}
	g.used.Add(one, ofOne)
	g.used.Add(all, ofAll)
	return nil
}
