package node

import (
	"encoding/json"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/registry"
)

// ordered counts the actions in the log.
func (y *fixture) ordered() (actions, refused int) {
	y.Helper()
	y.Must(y.Node.parts.Store.View(func(tx machine.Tx) error {
		return fsm.Records(tx, 0, func(r fsm.Record) (bool, error) {
			if r.Type != fsm.EntryRecord {
				return true, nil
			}
			var e fsm.EntryData
			err := json.Unmarshal(r.Data, &e)
			actions, refused = actions+e.Actions, refused+e.Refused
			return err == nil, err
		})
	}))
	return actions, refused
}

// A rogue sends far more than its quota through many connections at once, faster
// than anything is applied.
func TestARoguesExcessIsNeverOrdered(t *testing.T) {
	t.Parallel()
	y := newFixture(t)
	y.Do("op", "registry.quota", registry.SetQuota{Principal: "ben", Quota: &machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 10}})
	before, refusedBefore := y.ordered()
	var taken, over atomic.Int64
	var group sync.WaitGroup
	for range 20 {
		rogue := y.As(y.Who("ben"))
		group.Go(func() {
			for range 20 {
				_, err := rogue.Do(y.Ctx, "acp.submit", nodetest.Proposal("observation"))
				switch client.CodeOf(err) {
				case "":
					taken.Add(1)
				case machine.CodeOverQuota:
					over.Add(1)
					if wait, ok := err.(*client.Error).Data["wait_ms"].(float64); !ok || wait <= 0 {
						t.Errorf("it does not say how long to wait: %v", err)
					}
				default:
					t.Error(err)
				}
			}
		})
	}
	began := time.Now()
	group.Wait()
	most := 60 + int64(time.Since(began).Seconds()) + 1
	if taken.Load() < 50 || taken.Load() > most || taken.Load()+over.Load() != 400 {
		t.Errorf("%d were taken, %d are over the quota", taken.Load(), over.Load())
	}
	after, refused := y.ordered()
	if n := int64(after - before); n != taken.Load() || refused != refusedBefore {
		t.Errorf("%d actions were ordered for %d that were taken; %d were refused in apply", n, taken.Load(), refused-refusedBefore)
	}
	y.Do("ada", "acp.submit", nodetest.Proposal("observation")) // others go on
}

func TestANodeKnowsWhoAnswersForWhom(t *testing.T) {
	s := founded(t)
	s.start()
	for principal, want := range map[string]string{"op": "op", s.Node.ID(): "op", "nobody": ""} {
		if got, err := s.Node.Operator(t.Context(), principal); err != nil || got != want {
			t.Errorf("%s: %q, %v", principal, got, err)
		}
	}
}
