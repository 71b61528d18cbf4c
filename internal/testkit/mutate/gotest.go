package mutate

// Go tests catch a mutant if one of them reports its own failure. A process that is killed, times out or crashes
// outside a test does not say why, so that is an error.

import (
	"context"
	"fmt"
	"regexp"
)

var (
	failedTest = regexp.MustCompile(`(?m)^--- FAIL: (\S+)`)
	passedTest = regexp.MustCompile(`(?m)^--- PASS: `)
)

// Tests runs the full form of a package's tests whose whole name matches a pattern, with the build tag e2e and
// those in the header's field Tags. The finding is the name of the first that fails.
func (t *Trial) Tests(ctx context.Context, pkg, pattern string) error {
	tags := "e2e," + t.Header.Get("Tags")
	failed, err := t.Tree.test(ctx, pkg, tags, pattern)
	if failed == "" {
		return err
	}
	// The control runs the same tests, since one may fail only after another.
	return t.Confirm(failed, func(control *Tree) error {
		_, err := control.test(ctx, pkg, tags, pattern)
		return err
	})
}

// test returns an error unless tests have run and passed. If one of them has failed, it also names that.
func (t *Tree) test(ctx context.Context, pkg, tags, pattern string) (failed string, err error) {
	program, err := t.BuildTests(ctx, pkg, tags)
	if err != nil {
		return "", err
	}
	cmd := t.command(ctx, pkg, program, "-test.v", "-test.failfast", "-test.timeout=5m", "-test.run=^("+pattern+")$")
	// Property tests draw the same cases each time, and write nothing into the source.
	cmd.Env = append(cmd.Env, "RAPID_SEED=1", "RAPID_NOFAILFILE=1", "RAPID_SHRINKTIME=0s")
	cmd.Env = append(cmd.Env, "DELIBERD_LONG=1", "GOMEMLIMIT=2GiB")
	out, err := cmd.CombinedOutput()
	if err != nil {
		if name := failedTest.FindSubmatch(out); name != nil {
			failed = string(name[1])
		}
		return failed, fmt.Errorf("the tests of %s end with %w\n%s", pkg, err, out)
	}
	if !passedTest.Match(out) {
		return "", fmt.Errorf("no test %s has run in %s\n%s", pattern, pkg, out)
	}
	return "", nil
}
