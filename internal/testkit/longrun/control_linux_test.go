package longrun

import (
	"crypto/ed25519"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
)

// control is fixed work that resembles a write: rounds of requests to four servers, which sign and
// sync. It keeps no state, so its time changes only with what else the machine is doing.
type control struct {
	t       *testing.T
	servers []*httptest.Server

	mu    sync.Mutex
	times []float64 // in milliseconds
}

const (
	controlRounds     = 2
	controlSignatures = 8
)

func (r *run) newControl() *control {
	c := &control{t: r.t}
	key, page := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), make([]byte, 4096)
	for range r.All() {
		file, err := os.CreateTemp(r.dir, "control")
		r.must(err)
		r.t.Cleanup(func() { r.must(file.Close()) })
		server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			for range controlSignatures {
				ed25519.Sign(key, page)
			}
			_, err := file.WriteAt(page, 0)
			if err = errors.Join(err, file.Sync()); err != nil {
				r.t.Errorf("the control: %v", err)
			}
		}))
		r.t.Cleanup(server.Close)
		c.servers = append(c.servers, server)
	}
	return c
}

func (c *control) measure(int) {
	began := time.Now()
	for range controlRounds {
		var round errgroup.Group
		for _, server := range c.servers {
			round.Go(func() error {
				response, err := server.Client().Get(server.URL)
				if err != nil {
					return err
				}
				return response.Body.Close()
			})
		}
		if err := round.Wait(); err != nil {
			c.t.Errorf("the control: %v", err)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.times = append(c.times, milliseconds(time.Since(began)))
}

// drain returns the times since its last call.
func (c *control) drain() (times []float64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	times, c.times = c.times, nil
	return times
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
