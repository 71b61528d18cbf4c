package interrupt

import (
	"context"
	"errors"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// step is something that happens at a time after the first signal.
type step struct {
	at time.Duration
	do string // "signal", or "done" for the end of the most recent duty
}

func TestWhenASignalledProcessEnds(t *testing.T) {
	cleanUp, child := duty{what: "saving"}, duty{forwards: true}
	for name, c := range map[string]struct {
		duties []duty
		steps  []step
		ends   time.Duration
		told   string
	}{
		"after the grace period":   {ends: Grace},
		"at a second signal":       {steps: []step{{time.Second, "signal"}}, ends: time.Second},
		"not at a repeated signal": {steps: []step{{time.Millisecond, "signal"}}, ends: Grace},
		"after a long clean-up":    {[]duty{cleanUp}, []step{{time.Minute, "done"}}, time.Minute + Grace, "saving"},
		"in a clean-up that hangs": {[]duty{cleanUp}, nil, cleanUpLimit, "saving"},
		"after the last clean-up": {
			[]duty{cleanUp, cleanUp}, []step{{time.Minute, "done"}, {2 * time.Minute, "done"}}, 2*time.Minute + Grace, "saving",
		},
		"at a second signal in a clean-up": {[]duty{cleanUp}, []step{{time.Second, "signal"}}, time.Second, ""},
		"only after the child": {
			[]duty{cleanUp, child},
			[]step{{time.Minute, "signal"}, {time.Hour, "done"}, {time.Hour + time.Second, "signal"}},
			time.Hour + time.Second, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, signals, told := newWatcher(), make(chan os.Signal, 4), make(chan string, 4)
				var open []func()
				for _, d := range c.duties {
					open = append(open, w.declare(&d))
				}
				start := time.Now()
				signals <- syscall.SIGTERM
				go func() {
					for _, s := range c.steps {
						time.Sleep(time.Until(start.Add(s.at)))
						if s.do == "signal" {
							signals <- syscall.SIGTERM
							continue
						}
						open[len(open)-1]()
						open = open[:len(open)-1]
					}
				}()
				w.await(signals, func(what string) { told <- what })
				if took := time.Since(start); took != c.ends {
					t.Errorf("ended after %s, want %s", took, c.ends)
				}
				close(told)
				if what := <-told; what != c.told || len(told) > 0 {
					t.Errorf("told of %q and %d more, want only %q", what, len(told), c.told)
				}
				if cause := context.Cause(w.ctx); !errors.Is(cause, context.Canceled) {
					t.Errorf("the context's cause is %v", cause)
				}
			})
		})
	}
}
