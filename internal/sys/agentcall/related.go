package agentcall

import (
	"slices"
	"strings"
)

// toolchains lists groups of actions that are about equally safe, and that are used together. A person
// who allows `go test` has let the project's code run, and gains nothing from a question about `go vet`.
// TASK stands for each of the checks.
var toolchains = []string{
	"git add, git commit, git mv, git switch, git checkout -b, git fetch, git pull",
	"git status, git diff, git log, git show",
	"go build, go test, go vet, gofmt, goimports, golangci-lint run",
	"cargo build, cargo check, cargo test, cargo clippy, cargo fmt",
	"dotnet build, dotnet test, dotnet format",
	"swift build, swift test",
	"pytest, ruff check, ruff format, mypy",
	"tsc, eslint, prettier, biome check, vitest, jest",
	"npm test, npm run TASK",
	"bun test, bun run TASK",
	"pnpm TASK", "pnpm run TASK", "yarn TASK", "yarn run TASK",
	"make TASK", "just TASK", "task TASK", "mise run TASK", "deno task TASK",
}

// checks has the usual names of a project's tasks that only build or check it.
const checks = "build test lint lint:fix typecheck check format"

// related lists the actions that are offered together with a command's own. words begins with the n words
// of its action, of which the first ones may name a program that runs the rest, such as `uv run`.
func related(words []string, n int) [][]string {
	for _, toolchain := range toolchains {
		actions := actionsOf(toolchain)
		before, found := beforeAction(words, n, actions)
		if !found {
			continue
		}
		for i, action := range actions {
			actions[i] = slices.Concat(before, action)
		}
		return actions
	}
	return nil
}

func actionsOf(toolchain string) (actions [][]string) {
	for action := range strings.SplitSeq(toolchain, ", ") {
		runner, runsTasks := strings.CutSuffix(action, "TASK")
		if !runsTasks {
			actions = append(actions, strings.Fields(action))
			continue
		}
		for task := range strings.FieldsSeq(checks) {
			actions = append(actions, strings.Fields(runner+task))
		}
	}
	return actions
}

// beforeAction returns the words before one of the actions, which ends with the first n words or with one more.
func beforeAction(words []string, n int, actions [][]string) (before []string, found bool) {
	for _, action := range actions {
		for _, end := range []int{n, min(n+1, len(words))} {
			if start := end - len(action); 0 <= start && start < n && slices.Equal(words[start:end], action) {
				return words[:start], true
			}
		}
	}
	return nil, false
}
