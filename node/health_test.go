package node

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/status"
)

func (s *solo) page(path string) (int, string) {
	s.Helper()
	response, err := http.Get(s.Node.URL() + path)
	s.Must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	s.Must(err)
	return response.StatusCode, string(text)
}

// Not parallel: disk.Watch is global.
func TestANodeWhoseDiskHangsIsNotReadyAndStillResponds(t *testing.T) {
	s := founded(t)
	s.cfg.Timing.DiskStall = 300 * time.Millisecond
	s.start()
	defer disk.Watch(nil)
	for _, file := range []string{status.ProbeFile, "raft.wal", ".journal"} {
		hung := make(chan struct{})
		release := sync.OnceFunc(func() { close(hung) })
		defer release()
		disk.Watch(func(c disk.Change, do func() error) error {
			if strings.HasSuffix(c.Path, file) {
				<-hung
			}
			return do()
		})
		var writer sync.WaitGroup
		if file != status.ProbeFile { // which an idle node writes
			writer.Go(func() {
				news := membership.Announce{Addrs: s.Node.Addrs(), Speaks: s.Node.parts.FSM.Speaks()}
				if _, err := s.Node.core.Act(s.Ctx, string(membership.KindAnnounce), news); err != nil {
					t.Logf("the write while %s hangs: %v", file, err)
				}
			})
		}
		s.Await(func() bool {
			code, text := s.page("/readyz")
			return code == http.StatusServiceUnavailable && strings.Contains(text, "disk_stalled") && strings.Contains(text, file)
		})
		if st, err := s.As(s.Operator).Status(s.Ctx); err != nil || st.Ready || st.DecisionLog.Size == 0 || *st.MayFail != -1 {
			t.Errorf("%s hangs: status is %+v, %v", file, st, err)
		}
		if _, text := s.page("/metrics"); !strings.Contains(text, `deliberd_problems{code="disk_stalled"} 1`) || !strings.Contains(text, "deliberd_ready 0") {
			t.Errorf("%s hangs: the metrics do not show it", file)
		}
		release()
		writer.Wait()
		s.Await(func() bool {
			code, _ := s.page("/readyz")
			return code == http.StatusOK
		})
	}
}

// Not parallel: disk.Watch is global.
func TestAReadThatWaitsForAWriterEndsWhenTheDiskHangs(t *testing.T) {
	s := founded(t)
	s.cfg.Timing.DiskStall = 300 * time.Millisecond
	s.start()
	hung := make(chan struct{})
	defer disk.Watch(nil)
	defer close(hung)
	for began := new(atomic.Bool); !began.Load(); { // a slow disk can end a read before it begins
		_, stalled := status.UnlessStalled(s.Node.monitor, func() bool {
			began.Store(true)
			disk.Watch(func(_ disk.Change, do func() error) error { <-hung; return do() })
			<-hung
			return true
		})
		if len(stalled) != 1 {
			t.Fatalf("got %+v", stalled)
		}
	}
}
