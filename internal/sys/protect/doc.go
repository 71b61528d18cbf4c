// Package protect finds the arguments of a tool call that lead to protected files. It cannot
// know which arguments are paths or how a server reads them, so it tries every string in
// every usual reading. docs/reference/gate-policy.md has the rules and their limits.
//
// The gate does not know which arguments are paths. It tries every string and field name at any depth, and each word
// with a slash in a single line. A quoted word stays whole. It tries them:
//
//   - as an absolute path, with `~` or `$HOME`, and as a URI such as `file:`;
//   - relative to the server's working directory, to each directory in its command, and to the policy's `roots`;
//   - with `..` and symbolic links resolved, and ignoring surrounding quotes, Unicode normalization and case, which
//     is folded fully, as on a Mac: `ß` is `ss`;
//   - by identity: a hard link to a protected file, or a second mount of a protected directory, is that path;
//   - by its end: a path that ends with a protected directory's name and one of its files, such as
//     `gate/keys/kim.json`, is denied wherever it begins.
//
// A directory *above* a protected path is denied if the call has an argument such as `recursive: true`, or the tool's
// name has one of these words: move, mv, rename, copy, cp, link, symlink, delete, remove, rm, chmod, chown, tree,
// walk, search, find, grep, glob, zip, tar, archive, compress, pack, sync, upload, recursive or recursively.
package protect
