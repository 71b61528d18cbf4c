package mutate

// A failure alone proves nothing, since it may have another cause than the patch. A mutant is caught only through
// Trial.Confirm, which repeats the failing run on the unchanged module: the control.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sync/errgroup"
)

// These are the reasons for which a mutant that applies and compiles is not caught.
var (
	ErrSurvived = errors.New("survived")
	ErrControl  = errors.New("the unchanged code fails too")
	ErrSkipped  = errors.New("skipped") // this machine cannot run the check; it does not fail the run
)

// Check looks for a mutant's fault in the trial's tree, and calls Confirm if it finds it.
// It returns an error if it cannot judge the mutant.
type Check func(context.Context, *Trial) error

// Trial is one attempt to catch a mutant.
type Trial struct {
	Mutant
	Tree    *Tree
	Finding any   // what the check has seen, for the report
	Err     error // after Run: nil if the mutant was caught

	control *Tree
	caught  bool
}

// Confirm counts the mutant as caught if repeat, which makes the failing run again, passes on the control.
func (t *Trial) Confirm(finding any, repeat func(control *Tree) error) error {
	if err := repeat(t.control); err != nil {
		return fmt.Errorf("%w: %w", ErrControl, err)
	}
	t.Finding, t.caught = finding, true
	return nil
}

// Caught reports whether Confirm has succeeded.
func (t *Trial) Caught() bool { return t.caught }

func (t *Trial) outcome() string {
	if t.Err != nil {
		return "NOT CAUGHT: " + t.Err.Error()
	}
	return fmt.Sprint("caught: ", t.Finding)
}

func (t *Trial) run(ctx context.Context, check Check) error {
	files, err := t.apply(t.control.root)
	if err != nil {
		return err
	}
	t.Tree, err = NewTree(t.control.root, files)
	if err != nil {
		return err
	}
	defer t.Tree.Remove()
	err = check(ctx, t)
	if err == nil && !t.caught {
		return ErrSurvived
	}
	return err
}

// Run tries mutants, several at a time, and reports each on standard error. It returns an error unless all are caught
// or skipped. It returns no trials if a patch is stale or the context ends.
func Run(ctx context.Context, root string, mutants []Mutant, parallel int, check Check) ([]*Trial, error) {
	if err := Stale(root, mutants); err != nil {
		return nil, err
	}
	control, err := NewTree(root, nil)
	if err != nil {
		return nil, err
	}
	defer control.Remove()
	var trials []*Trial
	var workers errgroup.Group
	workers.SetLimit(max(parallel, 1))
	for _, m := range mutants {
		t := &Trial{Mutant: m, control: control}
		trials = append(trials, t)
		workers.Go(func() error {
			if ctx.Err() == nil {
				t.Err = t.run(ctx, check)
				fmt.Fprintf(os.Stderr, "%-40s %s\n", t.Name, t.outcome())
			}
			return ctx.Err()
		})
	}
	if err := workers.Wait(); err != nil {
		return nil, err
	}
	return trials, verdict(trials)
}

// verdict names the trials that failed. It wraps their errors only if all mutants could be judged.
func verdict(trials []*Trial) (failed error) {
	judged := true
	for _, t := range trials {
		if t.Err != nil && !errors.Is(t.Err, ErrSkipped) {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", t.Name, t.Err))
			judged = judged && isJudgment(t.Err)
		}
	}
	if !judged {
		return errors.New(failed.Error())
	}
	return failed
}

func isJudgment(err error) bool { return errors.Is(err, ErrSurvived) || errors.Is(err, ErrControl) }

// Main runs a command in the current module. It exits with 1 if a mutant survives or the control fails,
// and with 2 after any other error.
func Main(command func(ctx context.Context, root string) error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process
	root, err := ModuleRoot(".")
	if err == nil {
		err = command(ctx, root)
	}
	if err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, "mutants:", err)
	if isJudgment(err) {
		os.Exit(1)
	}
	os.Exit(2)
}
