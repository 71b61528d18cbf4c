package effects

import (
	"path"
	"runtime"
	"slices"
	"strings"
)

// copiers are the programs that copy, move or link their sources to a target.
const copiers = "cp install ln mv rsync"

// Copy is what a command copies, moves or links, and where to.
type Copy struct {
	Sources  []string
	Landings []Landing // at least one for each source
	Spares   bool      // it replaces no file that exists
}

// Landing is a place that gets a source's content. A file below the source lands at the same path below the place.
type Landing struct {
	From, To string
}

// Targets lists the places that get the content of a source.
func (c Copy) Targets() (files []string) {
	for _, landing := range c.Landings {
		files = append(files, landing.To)
	}
	return files
}

// copier is a call of one of the copiers, with its arguments as that program parses them.
type copier struct {
	call *call
	arguments
}

// copy is empty for other programs, and if the target is on another host.
func (c *call) copy() Copy {
	if !among(c.name, copiers) {
		return Copy{}
	}
	p := copier{call: c, arguments: c.arguments}
	switch c.name {
	case "cp", "ln", "mv":
		p.arguments = parse("* -tS= --target-directory= --suffix= --sparse= --no-preserve=", c.args)
	case "install":
		p.arguments = parse("* -tSmog= --target-directory= --suffix= --mode= --owner= --group= --strip-program=", c.args)
	}
	if !p.isRsync() && p.has("-t --target-directory") {
		return p.to(p.operands, p.last("-t --target-directory")+"/")
	}
	n := len(p.operands) - 1
	if n < 1 || p.isRsync() && isRemote(p.operands[n]) {
		return Copy{}
	}
	return p.to(p.operands[:n], p.operands[n])
}

func (p copier) isRsync() bool { return p.call.name == "rsync" }

// to puts a source at the target itself, unless that is a directory for the sources.
func (p copier) to(sources []string, target string) Copy {
	found := Copy{Sources: sources, Spares: p.spares()}
	// Before a file, several words are one source and what only looks like others, such as an empty "$@".
	into := strings.HasSuffix(target, "/") || p.call.exists(target+"/") || len(sources) > 1 && !p.call.exists(target)
	for _, source := range sources {
		places := []string{target}
		if into {
			places = p.placesIn(target, source)
		}
		for _, place := range places {
			found.Landings = append(found.Landings, Landing{From: source, To: place})
		}
	}
	return found
}

func (p copier) spares() bool {
	switch p.call.name {
	case "rsync":
		return p.has("-n --dry-run --list-only") || p.has("--ignore-existing") && p.call.Does&Destroy == 0
	case "cp":
		return p.has("-n --no-clobber")
	case "ln":
		return !p.has("-f --force")
	case "mv": // of -f and -n, the last one counts
		for _, o := range slices.Backward(p.options) {
			if among(o.name, "-f --force -n --no-clobber") {
				return among(o.name, "-n --no-clobber")
			}
		}
	}
	return false
}

// placesIn lists where a source may land in a directory.
func (p copier) placesIn(dir, source string) []string {
	in := func(name string) string { return strings.TrimSuffix(dir, "/") + "/" + name }
	switch name := path.Base(source); {
	case p.isRsync() && p.has("--files-from"): // a list names the files, which may land anywhere in the directory
		return []string{dir}
	case p.keepsParents():
		return []string{in(p.keptPath(source))}
	case name == "..", !p.isRsync() && p.has("-T --no-target-directory"), p.isRsync() && strings.HasSuffix(source, "/"):
		return []string{dir}
	case p.call.name == "cp" && strings.HasSuffix(source, "/") && (runtime.GOOS != "linux" || !p.call.exists(dir)):
		// BSD's cp copies only the content of such a source. GNU's does so if the directory does not exist when it runs.
		return []string{dir, in(name)}
	case p.isRsync():
		return []string{in(path.Base(localPath(source)))}
	default:
		return []string{in(name)}
	}
}

func (p copier) keepsParents() bool {
	if p.isRsync() {
		return p.has("-R --relative") && !p.has("--no-R --no-relative")
	}
	return p.call.name == "cp" && p.has("--parents")
}

// keptPath is the part of a source that lands below the target. For rsync, it starts after a /./ if there is one.
func (p copier) keptPath(source string) string {
	if p.isRsync() {
		source = localPath(source)
		if _, kept, marked := strings.Cut(source, "/./"); marked {
			source = kept
		}
	}
	return strings.Trim(source, "/")
}

// localPath is a source of rsync without its host, and without the module of a daemon.
func localPath(source string) string {
	if !isRemote(source) {
		return source
	}
	_, file, _ := strings.Cut(source, ":")
	if address, isURL := strings.CutPrefix(source, "rsync://"); isURL {
		_, file, _ = strings.Cut(address, "/")
		_, file, _ = strings.Cut(file, "/")
	} else if strings.HasPrefix(file, ":") {
		_, file, _ = strings.Cut(file, "/")
	}
	return file
}
