package loglimit

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func logged() (*slog.Logger, *strings.Builder) {
	out := &strings.Builder{}
	return New(slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: slog.LevelDebug}))), out
}

func TestAFloodIsCountedAndHidesNoOtherPeerOrMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, out := logged()
		for i := range 1000 {
			New(log.With("part", i)).Error("refused", "peer", "a", "n", i)
			log.Debug("detail")
			log.InfoContext(Audit, "issued")
		}
		log.Error("refused", "peer", "b")
		log.Error("stopped", "peer", "a")
		time.Sleep(refill + time.Second)
		log.Error("refused", "peer", "a")
		for text, want := range map[string]int{"peer=a n=": Burst, "peer=b": 1, "stopped": 1, "detail": 1000, "issued": 1000, "peer=a suppressed=990": 1} {
			if got := strings.Count(out.String(), text); got != want {
				t.Errorf("%d lines with %q, want %d", got, text, want)
			}
		}
	})
}

func TestMadeUpSubjectsAndMessagesShareARate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, out := logged()
		for i := range 5000 {
			log.Info("refused", "peer", i)
		}
		if got := strings.Count(out.String(), "\n"); got != maxSubjects+Burst {
			t.Errorf("%d lines about strangers", got)
		}
		time.Sleep(2 * refill)
		log.Info("refused", "peer", "late")
		if !strings.HasSuffix(out.String(), "peer=late\n") {
			t.Error("quiet subjects have not made way")
		}
		out.Reset()
		for i := range 5000 {
			log.Info(fmt.Sprint("message ", i))
		}
		if got := strings.Count(out.String(), "\n"); got > maxMessages+Burst {
			t.Errorf("%d lines with made-up messages", got)
		}
	})
}

func TestLongTextIsShortenedButAStackIsNot(t *testing.T) {
	log, out := logged()
	long := strings.Repeat("x", 1<<20)
	if log.Warn(long, "err", errors.New(long), "text", long); out.Len() > 4*maxText {
		t.Errorf("a line of %d bytes", out.Len())
	}
	if log.Error("panic", "stack", long); out.Len() < len(long) {
		t.Error("the stack was shortened")
	}
}
