package finality

import (
	"bytes"
	"log/slog"
	"testing"
	"testing/fstest"
	"time"

	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/jepsen/history"
)

// The fault harness learns from the log that a voter has stopped signing.
func TestTheHarnessReadsEachPromiseOnceFromTheLog(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		recorder := history.NewRecorder()
		recorder.History().IDs[q.cfg.Self] = "n1"
		var log bytes.Buffer
		q.cfg.Logger = slog.New(slog.NewJSONHandler(&log, nil))
		q.drive()
		q.greet(0, 0)
		q.write()
		time.Sleep(time.Second)

		start := q.start(1)
		asked := recorder.Now()
		q.greet(0, start.View.Generation)
		wait()
		q.say(views.Message{Start: start})
		wait()
		q.must(q.Close())

		q.must(recorder.ReadTraces(fstest.MapFS{"n1.log": {Data: log.Bytes()}}))
		want := history.Promise{At: asked, Node: "n1", Epoch: 1, Generation: start.View.Generation}
		if got := recorder.History().Promises; len(got) != 1 || got[0] != want {
			q.t.Errorf("the harness has read %+v, and not %+v, from:\n%s", got, want, &log)
		}
	})
}
