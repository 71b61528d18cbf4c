package pushes

// A shell script's pushes are resolved like those of a line. Any other program that pushes has an unknown target.

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
)

// mayPush tells a program that runs git from a forge's client, whose approval must let no push pass.
func mayPush(part agentcall.Part) bool {
	does := agentcall.Does(part)
	if does&effects.Shared == 0 {
		return false
	}
	named := slices.Contains(part.Words, "push") || slices.Contains(part.Words, "submit") ||
		slices.Index(part.Words, "gt") == 0 // it abbreviates submit
	return named && does&effects.Merge == 0 || slices.ContainsFunc(agentcall.About(part).Inner, mayPush)
}

// examineProgram examines a part that is no `git push`, but may run one.
func (l *line) examineProgram(ctx context.Context, index int) error {
	part := &l.parts[index]
	about := agentcall.About(*part)
	if !about.ShellScript || part.Opaque || l.runsElsewhere(index) || slices.ContainsFunc(about.Environment, steers) {
		c := &command{dirs: about.Dirs}
		if len(c.dirs) == 0 { // as in a line that was not parsed
			c.dirs = []string{l.call.Project}
		}
		l.addUnknown(ctx, c, indirect)
		return nil
	}
	script := line{examination: l.examination, parts: slices.Clone(about.Inner), script: true}
	script.before = l.changers(index, index)
	if err := script.examine(ctx); err != nil {
		return err
	}
	does := agentcall.Does(*part)
	if len(part.Words) == 1 { // otherwise the effect may be that of its arguments
		does &^= effects.Shared
	}
	for _, inner := range script.parts {
		does |= agentcall.Does(inner) & effects.Risky
	}
	agentcall.SetDoes(part, does)
	return nil
}
