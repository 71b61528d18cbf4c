package effects

import (
	"path"
	"slices"
	"strings"
)

// written lists the files that one of the usual programs for that purpose creates, changes or removes.
func (c *call) written() []string {
	switch {
	case c.Does&Read != 0:
	case among(c.name, "rm unlink rimraf shred truncate tee sponge patch"), among(c.name, "perl ruby") && c.has("-i"):
		return c.operands
	case c.name == "touch":
		return parse("* -drt= --date= --reference=", c.args).operands
	case among(c.name, "sed gsed yq") && c.has("-i --in-place --inplace"):
		return c.Files
	case among(c.name, "awk gawk") && slices.Contains(c.args, "inplace"):
		return from(c.args, slices.Index(c.args, "inplace")+2) // after the program
	case c.name == "sort":
		return parse("* -okt= --output=", c.args).values("-o --output")
	case c.name == "mv":
		return slices.Concat(c.Copy.Sources, c.Copy.Targets())
	case c.name == "rsync":
		return slices.Concat(c.Copy.Targets(), c.values("--log-file --write-batch --only-write-batch"))
	case among(c.name, copiers):
		return c.Copy.Targets()
	case c.name == "curl":
		return c.downloads("--output-dir", "-o --output", c.has("-O --remote-name"))
	case c.name == "wget":
		return c.downloads("-P --directory-prefix", "-O --output-document", !c.has("-O --output-document --spider"))
	case c.name == "dd":
		return outputsOf(c.operands)
	case c.name == "git" && among(wordAt(c.Action, 1), "mv rm"):
		return c.writtenByGit()
	}
	return nil
}

func (c *call) writtenByGit() []string {
	files := from(c.Files, 1) // after its directory
	if n := len(files) - 1; c.Action[1] == "mv" && n > 0 {
		move := copier{call: c, arguments: c.arguments}.to(files[:n], files[n])
		return slices.Concat(move.Sources, move.Targets())
	}
	return files
}

// downloads lists the files that options name, and perhaps those that are named after the addresses.
func (c *call) downloads(directory, output string, byAddress bool) (files []string) {
	names := c.values(output)
	for _, operand := range c.operands {
		if address, _, _ := strings.Cut(operand, "?"); byAddress && strings.Contains(address, "://") {
			names = append(names, path.Base(address))
		}
	}
	for _, name := range names {
		files = append(files, below(c.last(directory), name))
	}
	return files
}

func outputsOf(operands []string) (files []string) {
	for _, operand := range operands {
		if name, isOutput := strings.CutPrefix(operand, "of="); isOutput {
			files = append(files, name)
		}
	}
	return files
}
