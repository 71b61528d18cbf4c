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
	case among(c.name, "cp install ln mv rsync"):
		return c.targets()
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
		return slices.Concat(files[:n], c.landing(files[:n], files[n]))
	}
	return files
}

// targets lists where the copies land. mv also removes its sources.
func (c *call) targets() []string {
	a := parse("* -t= --target-directory=", c.args)
	switch c.name {
	case "install":
		a = parse("* -tmog= --target-directory= --mode= --owner= --group=", c.args)
	case "rsync":
		a = c.arguments
	}
	sources, target := a.operands, ""
	if c.name != "rsync" && a.has("-t --target-directory") {
		target = a.last("-t --target-directory") + "/"
	} else if n := len(sources) - 1; n > 0 && (c.name != "rsync" || !isRemote(sources[n])) {
		sources, target = sources[:n], sources[n]
	} else {
		return nil
	}
	if c.name == "mv" {
		return slices.Concat(sources, c.landing(sources, target))
	}
	return c.landing(sources, target)
}

// landing is the target itself, unless that is a directory for the sources.
func (c *call) landing(sources []string, target string) (files []string) {
	if len(sources) == 1 && !strings.HasSuffix(target, "/") && !c.exists(target+"/") {
		return []string{target}
	}
	if c.name == "rsync" && c.has("--files-from") { // a list names the files, which may land anywhere in the target
		return []string{target}
	}
	if c.name == "cp" && c.has("--parents") || c.name == "rsync" && c.has("-R --relative") && !c.has("--no-R --no-relative") {
		return c.landingWithParents(sources, target)
	}
	for _, source := range sources {
		if c.name != "mv" && strings.HasSuffix(source, "/") || c.has("-T --no-target-directory") { // perhaps only its content
			files = append(files, target)
		}
		files = append(files, strings.TrimSuffix(target, "/")+"/"+path.Base(source))
	}
	return files
}

// landingWithParents puts each source's whole path below the target. For rsync, that path starts after a host or a /./.
func (c *call) landingWithParents(sources []string, target string) (files []string) {
	for _, source := range sources {
		if c.name == "rsync" {
			if isRemote(source) {
				_, source, _ = strings.Cut(source, ":")
			}
			if _, kept, marked := strings.Cut(source, "/./"); marked {
				source = kept
			}
		}
		files = append(files, strings.TrimSuffix(target, "/")+"/"+strings.Trim(source, "/"))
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
