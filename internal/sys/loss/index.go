package loss

// Git is asked before any part of a call has run. So the index counts as a copy of somebody's work only if no other
// part, earlier or later, may write to it.

import (
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
)

// indexCounter counts the parts that may write to the index, also in the scripts that its examiner reads.
type indexCounter struct{ examiner }

func (c indexCounter) Does(parts []agentcall.Part, _ string) (effects.Set, bool) {
	p := parts[len(parts)-1]
	if writesIndex(p) {
		c.indexWriters++
	}
	return agentcall.About(p).Command.Does, false
}

func (f *Findings) anotherWritesIndex(p agentcall.Part) bool {
	return f.indexWriters > 1 || f.indexWriters == 1 && !writesIndex(p)
}

// writesIndex is true for every command of git that is not known to leave the index's content alone.
func writesIndex(p agentcall.Part) bool {
	if len(p.Words) < 2 || filepath.Base(p.Words[0]) != "git" || agentcall.Does(p)&effects.Read != 0 {
		return false
	}
	_, words := subcommand("", p)
	switch command, args := words[0], words[1:]; command {
	case "commit":
		flags := commitFlags()
		return flags.Parse(args) != nil || flags.Changed("all") || flags.NArg() > 0
	case "restore":
		flags := discardFlags()
		return p.Opaque || flags.Parse(args) != nil || flags.Changed("staged")
	case "checkout", "switch":
		onlyBranches := len(args) == 2 && among(args[0], "-b -c")
		return !onlyBranches && slices.Index(args, "--") != 0 && slices.Index(args, ".") != 0
	default:
		return !among(command, "clean fetch push branch tag")
	}
}
