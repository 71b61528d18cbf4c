package tck

import (
	"cmp"
	"crypto/rand"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api/a2a/tasks"
)

// scenario is what the kit expects after a message. The zero value completes the task.
type scenario struct {
	works  bool          // the task is WORKING first
	chunks []tasks.Part  // of its one artifact, each in an event of its own
	wait   time.Duration // before the last state
	last   tasks.State   // COMPLETED when empty
	says   string        // the last status message
}

func texts(all ...string) (parts []tasks.Part) {
	for _, text := range all {
		parts = append(parts, tasks.Text(text))
	}
	return parts
}

var file = []tasks.Part{{Raw: []byte("Generated file content"), Filename: "output.txt", MediaType: "text/plain"}}

// scenarios by the prefix of the message's id.
var scenarios = map[string]scenario{
	"tck-complete-task":           {says: "Hello from TCK"},
	"tck-input-required":          {last: tasks.InputRequired},
	"tck-artifact-text":           {chunks: texts("Generated text content")},
	"tck-artifact-file":           {chunks: file},
	"tck-artifact-file-url":       {chunks: []tasks.Part{{URL: "https://example.com/output.txt", Filename: "output.txt", MediaType: "text/plain"}}},
	"tck-artifact-data":           {chunks: []tasks.Part{tasks.Data(map[string]any{"key": "value", "count": 42})}},
	"tck-stream-001":              {works: true, chunks: texts("Stream hello from TCK")},
	"tck-stream-003":              {works: true, chunks: texts("Stream task lifecycle")},
	"tck-stream-ordering-001":     {works: true, chunks: texts("Ordered output")},
	"tck-stream-artifact-text":    {works: true, chunks: texts("Streamed text content")},
	"tck-stream-artifact-file":    {works: true, chunks: file},
	"tck-stream-artifact-chunked": {works: true, chunks: texts("chunk-1 ", "chunk-2")},
	"test-resubscribe-message-id": {works: true, wait: 4 * time.Second},
}

// scenarioOf is the scenario with the longest prefix of a message's id.
func scenarioOf(id string) scenario {
	longest := ""
	for prefix := range scenarios {
		if strings.HasPrefix(id, prefix) && len(prefix) > len(longest) {
			longest = prefix
		}
	}
	return scenarios[longest]
}

// play needs the lock.
func (a *Agent) play(r *record, s scenario) {
	if s.works {
		r.move(tasks.Working, nil)
	}
	id := rand.Text()
	for i, part := range s.chunks {
		e := r.task.ArtifactEvent(tasks.Artifact{ID: id, Parts: []tasks.Part{part}})
		e.Artifact.Append, e.Artifact.LastChunk = i > 0, i == len(s.chunks)-1
		r.emit(e)
	}
	var says *tasks.Message
	if s.says != "" {
		says = reply(r.task.ContextID, r.task.ID, s.says)
	}
	last := cmp.Or(s.last, tasks.Completed)
	if s.wait == 0 {
		r.move(last, says)
		return
	}
	time.AfterFunc(s.wait, func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		r.move(last, says)
	})
}
