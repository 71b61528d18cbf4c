package peerset

import (
	"sync"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Each peer has its own bound of open requests, so one cannot use up those of the others.

// Tally counts what each peer has open. The zero value is ready to use.
type Tally struct {
	mu   sync.Mutex
	open map[string]int
}

// Enter counts one more for a peer, or refuses if it has so many.
func (t *Tally) Enter(peer string, most int) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open[peer] >= most {
		return machine.Refuse(wire.CodeBusy, "try again later", "%d such requests of this peer wait here already", most)
	}
	if t.open == nil {
		t.open = map[string]int{}
	}
	t.open[peer]++
	return nil
}

// Leave ends what Enter has counted.
func (t *Tally) Leave(peer string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open[peer]--; t.open[peer] == 0 {
		delete(t.open, peer)
	}
}
