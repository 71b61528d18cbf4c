package checked

import (
	"bytes"
	"context"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
)

// The pace of a scrub: at most 4 MiB a second, in transactions too short to hold up writers.
const (
	scrubBytes = 256 << 10
	scrubPause = time.Second / 16
	// ScrubRest is the time before each pass.
	ScrubRest = 10 * time.Minute
)

// Pace slows a reader down to the rate of a scrub.
type Pace struct{ read int }

// Wait counts bytes that were read, and sleeps when they have added up. It fails once ctx has ended.
func (p *Pace) Wait(ctx context.Context, read int) error {
	if p.read += read; p.read >= scrubBytes {
		_ = sleep.For(ctx, scrubPause*time.Duration(p.read)/scrubBytes)
		p.read = 0
	}
	return ctx.Err()
}

// Repeat runs pass again and again, each time after a rest, until it fails or ctx ends.
func Repeat(ctx context.Context, rest time.Duration, pass func() error) error {
	for sleep.For(ctx, rest) == nil {
		if err := pass(); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// Scrub reads the whole space behind view, at a bounded rate.
func Scrub(ctx context.Context, view func(func(machine.Tx) error) error) error {
	var pace Pace
	for from := []byte{}; from != nil; {
		var next []byte
		read := 0
		err := view(func(tx machine.Tx) error {
			return tx.Range(from, nil, func(k, v []byte) (bool, error) {
				if read += len(k) + len(v) + trailer + elementSize; read >= scrubBytes {
					next = append(bytes.Clone(k), 0)
				}
				return next == nil, nil
			})
		})
		if err == nil {
			err = pace.Wait(ctx, read)
		}
		if from = next; err != nil {
			return err
		}
	}
	return nil
}
