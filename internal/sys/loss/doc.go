// Package loss finds the content that a call would destroy and that git could not restore, and the scripts that it
// runs and that git does not have. Where git has no answer, a part keeps the effects that its words have.
// docs/reference/changes.md has the rules and their limits.
//
// These cases are no loss:
//
//   - loses none: appending, editing a part of a file, or a write that keeps all its lines; `git branch -D` if
//     another branch, remote-tracking branch or tag has the commits; `git commit -a … && git reset --hard`
//   - git has it: content that is in the index, under any name, and an untouched conflict of git's merge strategy
//     `ort`. Only committed content counts if the command resets the index too, if another git command in the call
//     may write to the index, or if the run has staged, moved or edited somebody else's work.
//   - build output: dependencies, caches, logs and compiled programs; an ignored `dist`, `out` or the like that has a
//     build's products, apart from data such as `.csv` or `.db` files, and documents in `out`
//   - the run's own: a file that the run has written, if it had nobody else's uncommitted work and nobody else has
//     changed it since; on Linux and macOS, an untracked file that appeared during one of the run's programs, unless
//     somebody else's file vanished meanwhile, as with `gzip`
//
// `docker rm $(…)`, `pkill` of a whole interpreter such as `python`, and a GraphQL mutation that deletes also have
// `destroy`.
//
//   - The hook notices a vanished file at the next call, so not within `gzip f && rm f.gz`. It watches the files that
//     a command names, and up to 5,000 untracked files, which it lists at most once a minute.
//   - An MCP tool's request lists its lost files in its `reason`, without a difference. Its relative paths start in
//     the project.
//   - The list can have files that the call spares, as after a `cd` that may fail, after `git add` or `git reset`, or
//     with tests of `find`. After a command that may change `.gitignore`, such as a pull, `git clean` lists the
//     ignored files too.
//   - The request says that its list may be incomplete (`may_lose_more`) if git has no answer for one command, or if
//     an earlier one rearranges files, as `git stash pop` does. No standing approval covers a `destroy` after such a
//     command.
//   - What you create, or change in the run's files, during a command counts as the run's work. A command lasts until
//     its result is in the transcript of Claude Code or Codex, or else until the next call, and at most five minutes.
//     The notes are kept for a week, in `AUDIT-FILE.runs`.
//   - Under a name that is not exact, a write is compared only with files that differ from the index and are not
//     ignored, unless the line's assignments or the environment give the whole name.
//   - A tracked file that only a formatter or generator has changed does not count as the run's own.
package loss
