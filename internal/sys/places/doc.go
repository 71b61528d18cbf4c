// Package places says where a file lies for a project: in its repository, among the agents' own
// files, among scratch files or in a git directory, and whether it is secret or disposable. It only
// reads the file system and runs no program, because a hook starts for every tool call.
//
// Every path that it takes is absolute, clean and without links, as [protect.Resolve] returns it.
//
// A rule that denies `"**/.env"` stops `grep -r PASSWORD .`, and lets `grep -r TODO .` pass. The hook follows the
// search's globs, and its treatment of hidden files and `.gitignore`. A file counts if the hook cannot evaluate the
// pattern, or the file has 256 KiB or more. The hook skips `.git` and directories of dependencies, such as
// `node_modules`. It lists at most 4,000 directories and 40,000 entries for a call, level by level, and does not see
// files or links beyond that. Once a call's different searches have visited 400,000 entries, a further one counts as
// printing any file. A `grep` or `rg` that prints only names or counts reaches no content. At those bounds, the look
// for secrets takes about 0.2 s of processor time on a 2 GHz Xeon (`go test -run '^$' -bench Search
// ./internal/sys/places`).
//
// A part has the effect `secrets` if it reads or changes one of these files. Naming one, as `ls`, `test -f` and `git
// check-ignore` do, does not count.
//
//   - Secret: `.env`, `.env.production`, `prod.env`, `.envrc`, `secrets.yaml`, `credentials.json`, `.netrc`,
//     `*.tfstate`. Not secret: `.env.example` and other templates, `secrets.go`.
//   - Secret: `id_rsa`, `*.key`, `*.p12`, a `*.pem` with a private key. Not secret: public keys, certificates, keys
//     below `testdata` or `fixtures`.
//   - Secret: `~/.ssh`, `~/.aws`, `~/.config/gh`, `~/.npmrc`, `~/.kube/config`, `~/.docker/config.json` and the like,
//     the agents' credentials, `/proc/*/environ`.
//   - Secret: a project's `.npmrc`, `.yarnrc.yml` or `*.tfvars` that has a token or a password. Not secret: one that
//     only names a variable for it.
//
// Where git is not asked, deleting has the effect `destroy`, unless the files are in `temp`, or are usual output and
// caches in the repository: `node_modules`, `dist`, `build`, `target`, `coverage`, `__pycache__`, `*.log`, git's lock
// files and the like.
//
//   - An existing `dist`, `build`, `target`, `out`, `obj` or `coverage` counts only if a `.gitignore` excludes it and
//     git tracks nothing in it. Outside git its name is enough. It never counts below `src`, `lib`, `internal`, `pkg`
//     or `cmd`.
//   - A directory in `temp` does not count if it has a git checkout within two levels.
//   - After `T=$(mktemp -d)`, the word `"$T"` is in `temp`. `"$T/a"` is not, because it is `/a` if `mktemp` fails.
//
// Two places need a closer definition:
//
//   - `repository`: The git repository that contains the project, with all its worktrees. A worktree counts only if
//     its `.git` file and the repository name each other. Without a repository below the home directory, it is the
//     project.
//   - `agent`: Claude Code's plans, memory and stored tool output, and Codex's `memories`, of any project. For this
//     repository only: the files of Claude Code's subagents and tasks, and the memory, plans and stored output of
//     Gemini CLI. It has no settings, credentials or main transcripts. `CLAUDE_CONFIG_DIR`, `CODEX_HOME` and
//     `GEMINI_CLI_HOME` apply.
//
// Names count from the project, or from the root of a worktree that lies outside it or in `.claude/worktrees`,
// `.codex/worktrees` or `.gemini/worktrees`. So `"**/.claude"` does not match every file of an agent's worktree. A
// rule that holds or denies `project/PATH` applies in such a worktree too. One that holds or denies edits of
// `"**/HEAD"` also has `git`.
package places
