// A problem is logged when it begins and ends, so that one which lasts does not fill the log.

package status

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
)

// remindEvery is how often the log repeats a problem that lasts.
const remindEvery = 24 * time.Hour

// healthLog has the time at which each present code was last logged.
type healthLog map[string]time.Time

// update logs the codes that have appeared or ended.
func (logged healthLog) update(ctx context.Context, log *slog.Logger, level slog.Level, present []api.Problem) {
	now, before := time.Now(), maps.Clone(logged)
	for _, p := range present {
		if now.Sub(before[p.Code]) >= remindEvery { // one code may have several entries
			log.Log(ctx, level, "health: "+p.Code, "what", p.Message, "try", p.Fix)
			logged[p.Code] = now
		}
	}
	for _, code := range slices.Sorted(maps.Keys(logged)) {
		if !slices.ContainsFunc(present, func(p api.Problem) bool { return p.Code == code }) {
			log.Info("health: " + code + " has ended")
			delete(logged, code)
		}
	}
}
