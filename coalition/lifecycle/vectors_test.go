package lifecycle_test

import (
	"errors"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/lifecycle/lifecycletest"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// host keeps a log's order and nothing else.
type host struct {
	t    testing.TB
	tx   machinetest.Mem
	id   string
	seq  uint64
	seen map[string]bool
}

func newHost(t testing.TB, id string) *host {
	return &host{t: t, tx: machinetest.Mem{}, id: id, seen: map[string]bool{}}
}

func (h *host) Tx() machine.Tx { return h.tx }

func (h *host) Injects(string) bool { return false }

func (h *host) Send(m lifecycletest.Message) coalition.Code {
	if h.seen[m.ID] {
		return lifecycletest.Duplicate
	}
	err := lifecycle.Open(h.tx, nil, h.id).Apply(lifecycle.Event{
		Seq: h.seq + 1, ID: m.ID, At: m.At, Type: m.Type, From: m.From, Scope: m.Scope, Payload: m.Payload, DeadlineFirst: true,
	})
	var r *coalition.Refusal
	if errors.As(err, &r) {
		return r.Code
	} else if err != nil {
		h.t.Fatal(err)
	}
	h.seq++
	h.seen[m.ID] = m.ID != ""
	return ""
}

func TestTheVectors(t *testing.T) {
	file := vectors.LoadIn(t, "testdata", "lifecycle") // some cases are about faults that only a host checks
	ran := lifecycletest.Run(t, file, func(t *testing.T, id string) lifecycletest.Host { return newHost(t, id) })
	if ran == 0 {
		t.Error("no case ran")
	}
}
