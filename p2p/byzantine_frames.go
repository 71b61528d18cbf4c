//go:build byzantine

package p2p

import (
	"bufio"
	"bytes"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"

	"github.com/deliberd/deliberd/internal/sys/adversary"
)

// adversaries holds the *adversary.Adversary of each host, by peer id.
var adversaries sync.Map

func adversaryOf(id string) *adversary.Adversary {
	a, _ := adversaries.LoadOrStore(id, new(adversary.Adversary))
	return a.(*adversary.Adversary)
}

// tapped is a stream whose frames pass the host's adversary.
type tapped struct {
	network.Stream
	tap *adversary.Tap
}

func tap(s network.Stream) network.Stream {
	name, _ := nameOnWire(s.Protocol())
	c := s.Conn()
	return tapped{s, adversaryOf(c.LocalPeer().String()).Tap(s, c.RemotePeer().String(), name, s.Stat().Direction == network.DirInbound)}
}

func (s tapped) Read(b []byte) (int, error)  { return s.tap.Read(b) }
func (s tapped) Write(b []byte) (int, error) { return s.tap.Write(b) }

// nameOnWire is the inverse of wireID. It reports false for libp2p's own protocols.
func nameOnWire(id protocol.ID) (string, bool) {
	name, ours := strings.CutPrefix(string(id), "/deliberd/")
	return strings.TrimSuffix(name, "/1"), ours
}

// Adversary returns the adversary that sees this host's streams, and a configuration
// with every protocol that the host serves.
func (h *Host) Adversary() (*adversary.Adversary, adversary.Config) {
	cfg := adversary.Config{Open: h.openBare}
	for _, id := range h.h.Mux().Protocols() {
		if name, ours := nameOnWire(id); ours {
			cfg.Protocols = append(cfg.Protocols, name)
		}
	}
	slices.Sort(cfg.Protocols)
	return adversaryOf(h.ID()), cfg
}

func (h *Host) openBare(ctx context.Context, id, proto string) (adversary.Conn, []byte, error) {
	p, err := parsePeer(id)
	if err != nil {
		return nil, nil, err
	}
	var hello bytes.Buffer
	s := &Stream{h: h, w: bufio.NewWriter(&hello)}
	if err := s.writeHello(); err != nil {
		return nil, nil, err
	}
	if err := s.w.Flush(); err != nil {
		return nil, nil, err
	}
	h.forgive(p)
	raw, err := h.h.NewStream(ctx, p, wireID(proto))
	return raw, hello.Bytes()[hello.Len()-helloSize:], err
}
