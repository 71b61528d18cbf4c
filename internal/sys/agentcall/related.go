package agentcall

import (
	"slices"
	"strings"
)

// toolchains lists groups of actions that are about equally safe, and that are used together. A person
// who allows `go test` has let the project's code run, and gains nothing from a question about `go vet`.
var toolchains = []string{
	"git add, git commit, git mv, git switch, git checkout -b, git fetch",
	"go build, go test, go vet, gofmt, goimports, golangci-lint run",
	"cargo build, cargo check, cargo test, cargo clippy, cargo fmt",
	"dotnet build, dotnet test, dotnet format",
	"swift build, swift test",
	"pytest, ruff check, ruff format, mypy",
	"tsc, eslint, prettier, vitest, jest",
}

// taskRunners run a project's tasks by name, and checks has the tasks that are offered together.
const (
	taskRunners = "npm run, pnpm run, yarn run, bun run, pnpm, yarn, make, just, task, mise run, deno task"
	checks      = "build test lint typecheck check format"
)

// related lists the actions that are offered together with a command's own. words begins with the n words
// of its action, of which the first ones may name a program that runs the rest, such as `uv run`.
func related(words []string, n int) (actions [][]string) {
	for runner := range strings.SplitSeq(taskRunners, ", ") {
		before, found := cutEnd(words[:n-1], strings.Fields(runner))
		if found && slices.Contains(strings.Fields(checks), words[n-1]) {
			for task := range strings.FieldsSeq(checks) {
				actions = append(actions, slices.Concat(before, strings.Fields(runner), []string{task}))
			}
			return actions
		}
	}
	for _, toolchain := range toolchains {
		before, found := inToolchain(words, n, toolchain)
		if !found {
			continue
		}
		for action := range strings.SplitSeq(toolchain, ", ") {
			actions = append(actions, slices.Concat(before, strings.Fields(action)))
		}
		return actions
	}
	return nil
}

// inToolchain returns the words before the action of a toolchain that ends the first n words, or one more.
func inToolchain(words []string, n int, toolchain string) (before []string, found bool) {
	for action := range strings.SplitSeq(toolchain, ", ") {
		for _, end := range []int{n, min(n+1, len(words))} {
			if before, found = cutEnd(words[:end], strings.Fields(action)); found && len(before) < n {
				return before, true
			}
		}
	}
	return nil, false
}

func cutEnd(words, end []string) (before []string, found bool) {
	n := len(words) - len(end)
	if n < 0 || !slices.Equal(words[n:], end) {
		return nil, false
	}
	return words[:n], true
}
