package conform

import "context"

// CheckLine is the finding of one line alone, which takes a fraction of the time of a [Run].
func CheckLine(ctx context.Context, t Target, id string) error {
	r := &run{ctx: ctx, Target: t}
	identify(r)
	for _, line := range lines {
		if line.id == id {
			line.check(r)
		}
	}
	return r.err
}
