package hosting

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"maps"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// broken is a node's host with a fault.
type broken struct {
	*Service
	submit func(from a2a.Caller, envelope []byte) (a2a.Answer, error)
	events func(viewer a2a.Caller) a2a.Caller
}

func (b *broken) Submit(ctx context.Context, from a2a.Caller, envelope []byte) (a2a.Answer, error) {
	if b.submit != nil {
		return b.submit(from, envelope)
	}
	return b.Service.Submit(ctx, from, envelope)
}

func (b *broken) Events(ctx context.Context, viewer a2a.Caller, after uint64, wait bool) (a2a.Page, error) {
	if b.events != nil {
		viewer = b.events(viewer)
	}
	return b.Service.Events(ctx, viewer, after, wait)
}

// tampering changes the state once, behind the tenth event of a member.
func tampering(l *lab, change func()) *lab {
	submitted := 0
	l.changed = func(kind string) {
		if kind == string(host.KindSubmit) {
			if submitted++; submitted == 10 {
				change()
			}
		}
	}
	return l
}

// edit replaces a text in all values under a prefix.
func (l *lab) edit(prefix, old, by string) {
	edited := false
	for k, v := range l.bench.Tx {
		if strings.HasPrefix(k, prefix) && bytes.Contains(v, []byte(old)) {
			l.bench.Tx[k], edited = bytes.ReplaceAll(v, []byte(old), []byte(by)), true
		}
	}
	if !edited {
		l.t.Errorf("nothing under %s holds %s", prefix, old)
	}
}

func TestABrokenHostFails(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fails string // the test that must notice; others may, too
		lab   func(t *testing.T) *lab
	}{
		"it cuts its log off": {"C-09", func(t *testing.T) *lab {
			var before machinetest.Mem
			submitted := 0
			l := newLab(t, 1, func(n *labNode) a2a.Host {
				return &broken{Service: n.Service, events: func(viewer a2a.Caller) a2a.Caller {
					n.lab.mu.Lock()
					defer n.lab.mu.Unlock()
					if submitted == 10 && before != nil { // all six of C-09 are acknowledged
						n.lab.bench.Tx, n.state, before = before, maps.Clone(before), nil
					}
					return viewer
				}}
			})
			l.changed = func(kind string) {
				if kind != string(host.KindSubmit) {
					return
				}
				if submitted++; submitted == 4 {
					before = maps.Clone(l.bench.Tx)
				}
			}
			return l
		}},
		"it edits its last entry": {"C-05", func(t *testing.T) *lab {
			l := newLab(t, 1, nil)
			return tampering(l, func() {
				var room struct{ Head string }
				for k, v := range l.bench.Tx {
					if strings.HasPrefix(k, "room/") && json.Unmarshal(v, &room) == nil {
						l.edit(k, room.Head, strings.Repeat("0", 64))
					}
				}
			})
		}},
		"it keeps two logs": {"C-13", func(t *testing.T) *lab {
			l := newLab(t, 2, nil)
			return tampering(l, func() {
				fork := *l.bench
				fork.Tx = maps.Clone(l.bench.Tx)
				l.nodes[1].bench = &fork
			})
		}},
		"it acknowledges what it does not keep": {"C-09", func(t *testing.T) *lab {
			l := newLab(t, 1, func(n *labNode) a2a.Host {
				b := &broken{Service: n.Service}
				b.submit = func(from a2a.Caller, envelope []byte) (a2a.Answer, error) {
					n.lab.mu.Lock()
					before := maps.Clone(n.lab.bench.Tx)
					n.lab.mu.Unlock()
					a, err := n.Service.Submit(t.Context(), from, envelope)
					if bytes.Contains(envelope, []byte("coalition.observe")) {
						n.lab.mu.Lock()
						n.lab.bench.Tx, n.state = before, maps.Clone(before)
						n.lab.mu.Unlock()
					}
					return a, err
				}
				return b
			})
			return l
		}},
		"it shows everybody what is for one": {"C-11", func(t *testing.T) *lab {
			return newLab(t, 1, func(n *labNode) a2a.Host {
				return &broken{Service: n.Service, events: func(viewer a2a.Caller) a2a.Caller {
					viewer.Participant = "p1"
					return viewer
				}}
			})
		}},
		"it widens the scope of an event": {"C-11", func(t *testing.T) *lab {
			l := newLab(t, 1, nil)
			l.changed = func(string) {
				for k, v := range l.bench.Tx {
					if strings.HasPrefix(k, "log/") {
						l.bench.Tx[k] = bytes.ReplaceAll(v, []byte(`{"audience":"participants","participants":["p1"]}`), []byte(`{"audience":"coalition"}`))
					}
				}
			}
			return l
		}},
		"it signs receipts with another key": {"C-02", func(t *testing.T) *lab {
			return newLab(t, 1, func(n *labNode) a2a.Host {
				b := &broken{Service: n.Service}
				b.submit = func(from a2a.Caller, envelope []byte) (a2a.Answer, error) {
					a, err := n.Service.Submit(t.Context(), from, envelope)
					if a.Receipt != nil {
						a.Receipt = forged(t, a.Receipt)
					}
					return a, err
				}
				return b
			})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			failures := c.lab(t).failures()
			if t.Log(failures); failures[c.fails] == nil {
				t.Errorf("%s passes", c.fails)
			}
		})
	}
}

// forged is an envelope signed by somebody else under the same kid.
func forged(t *testing.T, text []byte) []byte {
	m, err := coalition.Read(text)
	if err != nil {
		t.Fatal(err)
	}
	var head struct{ KID string }
	protected, _, _ := strings.Cut(m.Sig, ".")
	raw, err := base64.RawURLEncoding.DecodeString(protected)
	if err == nil {
		err = json.Unmarshal(raw, &head)
	}
	if err != nil {
		t.Fatal(err)
	}
	key, err := coalition.NewKey(bytes.Repeat([]byte{7}, 32), head.KID)
	if err != nil {
		t.Fatal(err)
	}
	m, err = key.Sign(m.Envelope, m.Body())
	if err != nil {
		t.Fatal(err)
	}
	return m.Text()
}
