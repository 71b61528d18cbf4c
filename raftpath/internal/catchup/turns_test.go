package catchup

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// These tests check that no source keeps a node behind for longer than its turn.

// lagging is a prover for which a head is missing since some time.
type lagging struct {
	Verifier
	since time.Time
}

func (l lagging) Lacking() time.Duration { return max(time.Since(l.since), 0) }

func TestATurnEndsWhenAHeadHasBeenMissingForItsLength(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		missingFrom          time.Duration
		doublings, downloads int32
		want                 time.Duration
	}{
		"missing before the turn":  {missingFrom: -time.Minute, want: turnTime},
		"missing later":            {missingFrom: 7500 * time.Millisecond, want: 7500*time.Millisecond + turnTime},
		"one source offers states": {downloads: 1, want: turnTime},
		"far behind":               {doublings: 2, want: 4 * turnTime},
		"far behind, downloading":  {doublings: 1, downloads: 1, want: time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			current := &sourceTurn{client: NewClient(Config{Prover: lagging{since: began.Add(c.missingFrom)}})}
			current.doublings.Store(c.doublings)
			current.client.Sources.downloads.Store(c.downloads)
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			if current.last(ctx); time.Since(began) != c.want {
				t.Errorf("%s: the turn lasts %v, want %v", name, time.Since(began), c.want)
			}
		})
	}
}
