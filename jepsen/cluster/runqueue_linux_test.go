package cluster

import (
	"testing"
	"testing/fstest"
	"time"
)

func TestWaitsForAProcessorAddUpOverTimeAndNotOverThreads(t *testing.T) {
	var queue runQueue
	for _, step := range []struct {
		name    string
		threads map[string]string
		want    time.Duration
	}{
		{"both wait", map[string]string{"1": "900 30 1", "2": "900 20 1"}, 30},
		{"the other waits longer", map[string]string{"1": "950 35 2", "2": "950 30 2"}, 40},
		{"one has just ended", map[string]string{"1": "990 35 3", "2": ""}, 40},
		{"down", nil, 40},
		{"restarted", map[string]string{"3": "5 7 1"}, 47},
	} {
		threads := fstest.MapFS{}
		for id, text := range step.threads {
			threads[id+"/schedstat"] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := queue.read(threads); got != step.want {
			t.Errorf("%s: got %v, want %v", step.name, got, step.want)
		}
	}
}
