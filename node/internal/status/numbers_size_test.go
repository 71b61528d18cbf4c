// Measuring the data directory must stay cheap as it grows.

package status

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestALargeDataDirectoryIsMeasuredLessOften(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for took, want := range map[time.Duration]int64{time.Millisecond: 720, 100 * time.Millisecond: 36, time.Minute: 6} {
			var size dataSize
			count := func() int64 {
				time.Sleep(took)
				return size.bytes + 1
			}
			for began := time.Now(); time.Since(began) < time.Hour; time.Sleep(5 * time.Second) {
				size = size.refreshed(count)
			}
			if size.bytes != want {
				t.Errorf("a measurement of %v ran %d times in an hour, want %d", took, size.bytes, want)
			}
		}
	})
}
