package a2a

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/surface"
)

func TestASnapshotsLogEndsWithItsEventsThoughTheLogHasGrown(t *testing.T) {
	t.Parallel()
	f := follower{session: &session{at: 2}}
	live := &surface.Live{Entries: []coalition.ExportLine{{Event: []byte(`{}`), Anchor: 1}, {Anchor: 2}, {Anchor: 3}}}
	out, err := f.snapshotLog(t.Context(), nil, Page{Live: live})
	if err != nil || f.logged != 2 || !strings.HasSuffix(string(out), `"entries":[{"event":{},"anchor":1},{"anchor":2}]}`) {
		t.Errorf("%d entries in %s: %v", f.logged, out, err)
	}
}
