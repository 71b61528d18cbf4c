package node

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/nodetest"
)

// Versions 1 and 2 do not record which responses they have forgotten, so their time cannot be set back after the switch.
func TestANodeSaysThatTheTimeOfAnEarlierVersionIsAheadAndARestoreSetsItBack(t *testing.T) {
	t.Parallel()
	for _, version := range []uint64{1, 2} {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			t.Parallel()
			s, ahead := foundedAt(t, version, 1)[0], new(atomic.Int64)
			s.cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
			ahead.Store(int64(8 * time.Hour))
			s.start()
			ahead.Store(0)

			s.Await(func() bool {
				return slices.ContainsFunc(s.Node.monitor.Problems(), func(p api.Problem) bool {
					return p.Code == "cluster_time_ahead" && strings.Contains(p.Fix, "restore")
				})
			})
			st, err := s.Node.Status(s.Ctx)
			s.Must(err)
			if st.Ready || !strings.Contains(st.Unready, "cluster time is 7h5") && !strings.Contains(st.Unready, "cluster time is 8h0m0s") {
				t.Errorf("ready: %v, %q", st.Ready, st.Unready)
			}
			_, err = s.As(s.Operator).Do(s.Ctx, "agora.propose", nodetest.OneVote)
			wantCode(t, "a write before the restore", err, machine.CodeIDTooOld)
			if text := fmt.Sprint(err); strings.Contains(text, "sender") || !strings.Contains(text, "cluster time is") {
				t.Errorf("the refusal does not blame cluster time: %v", err)
			}

			restored := (&fixture{solo: s}).restored(s.backup())
			restored.Await(func() bool { return len(restored.Node.monitor.Problems()) == 0 })
			answer, err := restored.As(restored.Operator).Do(s.Ctx, "agora.propose", nodetest.OneVote)
			if s.Must(err); time.Until(time.UnixMilli(int64(answer.StampMS))) > 0 {
				t.Errorf("the write is dated %d", answer.StampMS)
			}
		})
	}
}
