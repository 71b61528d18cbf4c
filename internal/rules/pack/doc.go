// Package pack reads Discipline Packs (Coalition Protocol v0.1, "Discipline Pack format")
// and applies their rules. It is pure; package packdir reads a directory.
//
// [Load] checks a pack's files and reports every problem with its rule, file and line. Its
// result contains a [Definition]: all that takes effect in a host, in one JSON document
// without references to files. A cluster installs that document under its hash, and [Read]
// checks it again on every node. Only Read and the methods of [Pack] are replicated rules,
// so the file formats can grow without a new state-machine version.
package pack
