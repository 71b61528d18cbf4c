package room

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

// oneRoom is a state that has a record only for the room "running".
type oneRoom struct{ machine.Tx }

func (oneRoom) Get(key []byte) ([]byte, error) {
	if strings.HasSuffix(string(key), "/running") {
		return []byte("{}"), nil
	}
	return nil, nil
}

func TestRoomsThatHaveLeftTheStateLeaveTheCache(t *testing.T) {
	s := New(Config{})
	for _, id := range []string{"archived", "running", "erased"} {
		s.keep(&snapshot{id: id})
	}
	s.dropClosed(host.Reader{Tx: oneRoom{}})
	if got := s.cache.Keys(); !slices.Equal(got, []string{"running"}) {
		t.Errorf("the cache has %v, want only the running room", got)
	}
}
