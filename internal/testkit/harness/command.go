package harness

// Commands run apart from the developer's own settings and local node, and a failure shows all that they printed.

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// Command prepares a command that has dir as its working and home directory, and none of the caller's settings.
func Command(ctx context.Context, dir, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	inherited := slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "DELIBERD_") || strings.HasPrefix(v, "XDG_")
	})
	cmd.Dir, cmd.Env = dir, append(inherited, "HOME="+dir)
	return cmd
}

// Output runs a command, and returns its trimmed standard output even if it fails.
func Output(cmd *exec.Cmd) (string, error) {
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s%s", cmd, err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), err
}

// MustOutput is [Output] for a command that must succeed.
func MustOutput(owner Owner, cmd *exec.Cmd) string {
	out, err := Output(cmd)
	if err != nil {
		owner.Fatal(err)
	}
	return out
}
