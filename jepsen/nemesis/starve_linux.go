package nemesis

import (
	"bytes"
	"context"
	"net/http"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/deliberd/deliberd/jepsen/cluster"
)

var starvation = []Nemesis{
	{Name: "no-memory", Summary: "A node gets no more memory, while large requests arrive.", traits: usesLimits | fatal,
		inject: limited(unix.RLIMIT_DATA, 1<<20, "out of memory", "cannot allocate memory", "pthread_create failed")},
	{Name: "no-descriptors", Summary: "A node can open no file or socket, while connections arrive.", traits: usesLimits | fatal,
		inject: limited(unix.RLIMIT_NOFILE, 0, "too many open files")},
	{Name: "no-cpu", Summary: "A node runs for 2 to 10 ms out of 100.", inject: throttle},
}

// limited lowers a resource limit to next to nothing and makes the node need more.
// The effect is one of these complaints in its output.
func limited(resource int, requestSize int, complaints ...string) func(*injection) (string, error) {
	return func(in *injection) (effect string, err error) {
		pid, logged := in.node.PID(), in.node.Logged()
		var before unix.Rlimit
		if pid == 0 || unix.Prlimit(pid, resource, nil, &before) != nil || unix.Prlimit(pid, resource, &unix.Rlimit{Cur: 1, Max: before.Max}, nil) != nil {
			return "", skipped(in.node.Name + " is down")
		}
		in.repeat(100*time.Millisecond, func(ctx context.Context) {
			if effect == "" {
				in.flood(ctx, make([]byte, requestSize))
			}
			for _, c := range complaints {
				if strings.Contains(logged(), c) {
					effect = "it said: " + c
				}
			}
		})
		if in.node.PID() == pid {
			_ = unix.Prlimit(pid, resource, &before, nil) // it may just have ended
		}
		return effect, nil
	}
}

// flood sends the target many requests at once, each on a connection that is not used again.
func (in *injection) flood(ctx context.Context, body []byte) {
	var sending sync.WaitGroup
	for range 48 {
		sending.Go(func() {
			request, err := http.NewRequestWithContext(ctx, http.MethodPost, in.node.URL+"/rpc", bytes.NewReader(body))
			if err != nil {
				return
			}
			request.Close = true
			request.Header.Set("Content-Type", "application/json")
			if answer, err := in.HTTP.Do(request); err == nil {
				_ = answer.Body.Close() // a refusal
			}
		})
	}
	sending.Wait()
}

// throttle does what a CPU quota does, but needs no cgroup.
func throttle(in *injection) (string, error) {
	slice, periods := in.millis(2, 10), 0
	in.repeat(slice, func(ctx context.Context) {
		defer in.node.Pause()()
		if cluster.Sleep(ctx, 100*time.Millisecond-slice) && in.node.PID() != 0 {
			periods++
		}
	})
	return seen(periods > 0, "it ran for %v in each of %d periods", slice, periods), nil
}
