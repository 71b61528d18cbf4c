// Package effects says what well-known commands and tools do: whether they only read, or publish,
// merge, deploy, spend, reach secrets or destroy work. It is a list, so it recognizes the ordinary
// ways to do these things, and not a program that hides what it does. It reads no files.
//
// A command is judged by these rules:
//
//   - Options count. `sort -o`, `sed -i`, `git diff --output` and an `awk` program that calls `system` are not
//     `read`. Nor is an unlisted option of a program such as `grep`, `sed` or `find`, which has options that write or
//     run something.
//   - Only an installed program reads. It has a bare name, or is in a system directory such as `/usr/bin`. `./cat` is
//     not `read`, but `./git push` is `publish`.
//   - A trial has no effect: `git push --dry-run`, `kubectl delete --help`. A project's script may ignore these
//     options, so `./deploy.sh --dry-run` is still `deploy`.
//   - Deleting what loses no work is not `destroy`, as for scratch files and build output.
//   - `find` goes by the names that it selects. `find . -name '*.pyc' -delete` has no effect, and `find . -name .env
//     | xargs cat` is `secrets` if there is such a file.
//   - Scripts and tasks go by their names. `./deploy.sh`, `deploy/prod.sh`, `make release` and `just db-reset` have
//     effects, and `npm run test:deploy` and `make release-notes` have none.
//   - An unknown program goes by its name and its first two subcommands (`acme site deploy`). It also has the effects
//     of a known command among its arguments (`acme git push`).
//
// A part also has the effects of the known commands in these texts:
//
//   - a line that cannot be parsed, split at operators and line ends, also within quotes and here-documents, as in
//     `echo (; git push`
//   - a literal array that a command uses, as in `a=(push origin); git "${a[@]}"`
//   - a quoted argument of an unknown program, as in `tmux new -d 'git push'`
//   - the strings in inline code that starts processes, the secrets that inline code opens or prints, and the files
//     that it gives to the usual functions for deleting, as in `subprocess.run(['git', 'push'])`, `open('.env')`,
//     `shutil.rmtree('src')`
//   - a script that the line writes with `cat`, `tee`, `echo` or `printf`, and then runs, as in `echo 'git push' >
//     p.sh; sh p.sh`
package effects
