package apply_test

import (
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
)

// These interfaces are matched only at run time, so a difference would silently skip their checks.
var (
	_ apply.ParallelChecker = raftpath.Checker(nil)
	_ apply.Checkpointer    = raftpath.Checkpointer(nil)
)
