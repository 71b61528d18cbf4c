// Package agentcall reads what a tool call would do: the commands of a shell line, the files of
// an edit, the hosts of a fetch. It maps the tools of coding agents to common kinds, so that one
// policy serves all of them. docs/reference/hooks.md has the rules and their limits.
//
// The parser follows some forms of a shell line, and counts others as not parsed:
//
//   - Followed (structure): Lists, pipes, comments, subshells, blocks, `if`, `case`, `[[ ]]`, loops, functions, `&`,
//     `set -euo pipefail` Not parsed: A syntax error. All that follows `alias`, `shopt`, `setopt`, `declare`, an
//     assignment to `IFS`, or a command whose name is unknown.
//   - Followed (variables): `$HOME`, `$PWD`, and a literal that the line has assigned on every way to the command,
//     also in `${f%.go}`. A `for` over up to 32 literals or files. Not parsed: Any other variable. An unquoted value
//     with spaces or wildcards, which only bash splits and expands. zsh's `$x:h`.
//   - Followed (results): `$(pwd)`. `$?` and a command's output, where `echo` or `printf` prints it or `[` compares
//     it. `> "$T"` after `T=$(mktemp)`, which is a file in `temp`. Not parsed: Any other use of them, also of `<(…)`.
//   - Followed (globs): `*`, `?`, `[abc]`, `{a,b}` and `{1..9}`. A pattern that matches no file stays as it is, like
//     `HEAD^` or `--include=*.go`. Not parsed: `**`, `[a-z]`, `.*`, and zsh's `^` and `#`, if they may match a file.
//     `=cmd`, `~user`, `a=~/b`, a final backslash.
//   - Followed (directories): After `cd a &&`, a command runs in `a`. After `cd a;`, it is judged in both
//     directories. Not parsed: `cd -`, `popd`, more than 8 directories.
//   - Followed (text): Here-documents, and `"$(cat <<'EOF' … EOF)"`. Not parsed: A text in `$(…)` of which bash 3.2,
//     a Mac's `/bin/bash`, would run a piece. It ends the substitution at an unpaired `)`.
//
// A command that another one runs is a part too:
//
//   - The outer command only runs it, and is a wrapper: `timeout`, `nice`, `nohup`, `time`, `env`, `command`,
//     `builtin`, `exec`, `stdbuf`, `caffeinate`, `eval`, `sh -c`, `bash <<'EOF'`, `echo … | sh`
//   - The outer command also needs a rule of its own: `sudo`, `xargs`, `find -exec`, `parallel`, `watch`, `flock`,
//     `ssh`, `docker exec`, `docker run`, `kubectl exec`, `npx`, `uv run`, `bundle exec`, `git rebase -x`, `git
//     submodule foreach`, `git -c alias.…`
//   - The outer command needs a rule, and runs a script: `bash deploy.sh`, `source deploy.sh`, `python deploy.py`,
//     `node deploy.js`. The script counts as run by its path.
//
// The words that `xargs` or `find` fills in are unknown. Variables such as `CI`, `NO_COLOR`, `TZ` and `LC_ALL` do not
// change what runs, and the directory in a variable such as `GOCACHE` or `TMPDIR` counts as an edit.
//
// These files count for commands that search or read a repository:
//
//   - `git show REV:PATH`, `git diff -- :/PATH`: The path, from the repository's root.
//   - `git log -p`, `git show`, `git diff`: Only the paths that it names. Without any, it reads the whole repository
//     and its history, also outside the project and in files that a rule denies.
//   - `git` in or below a bare repository: It cannot be parsed, because that repository's `config` may name a
//     program.
//   - `grep -R`, `find -L`: Also the targets of the links that lead out of its directories.
//   - `grep -r`, `rg`, `git grep`, an agent's search tool: For `secrets`, and for a rule that holds or denies: also
//     each file that it reads and in which its pattern matches.
//   - a command that opens what `find` lists, through `-exec`, `xargs`, a loop or `$(…)`: Likewise each file that
//     fits the `-name` tests, and a `grep` that follows `find`.
package agentcall
