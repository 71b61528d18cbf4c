package loss

// A committed script has been seen by somebody, and is judged by its name. Any other is judged by its text.

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const maxScript = 1 << 20 // bytes that are judged

const scriptEndings = ".sh .bash .zsh .py .js .mjs .cjs .ts .rb .pl .php"

// runsModule matches the commands whose script the parser does not make a part of its own, and has that script.
var runsModule = lazyregexp.New(`^(?:bun|deno)(?: run| -\S+)* (\S+\.[cm]?[jt]s)\b`)

func (e examiner) Script(parts []agentcall.Part) (text string) {
	p := parts[len(parts)-1]
	files, mayBeValues := []string{agentcall.About(p).Program}, false
	if agentcall.RunsInputs(p) {
		files, mayBeValues = agentcall.About(p).Inputs, agentcall.About(p).Embedded
	} else if found := runsModule.FindStringSubmatch(strings.Join(p.Words, " ")); found != nil {
		text = "#!" + p.Words[0] + "\n" // so that it is read as code
		for _, dir := range agentcall.About(p).Dirs {
			files = append(files, protect.Resolve(dir, found[1])[0])
		}
	}
	for _, file := range files {
		if e.isText(file) && e.unreviewed(file) {
			listable := func(string) bool { return !mayBeValues || among(endingOf(file), scriptEndings) }
			text += ownDirectory.ReplaceAllString(e.script(file, listable), directoryOf(file)) + "\n"
		}
	}
	return text
}

const dirname = `\$\(dirname "?\$(?:0|\{BASH_SOURCE\[0\]\})"?\)`

// ownDirectory matches the usual ways in which a script finds its directory.
var ownDirectory = lazyregexp.New(`\$\(cd "` + dirname + `" && pwd\)|` + dirname)

// directoryOf stays unknown for a name that would need quotes.
func directoryOf(script string) string {
	if dir := filepath.Dir(script); agentcall.Quote(dir) == dir {
		return dir
	}
	return `$(dirname "$0")`
}

// isText is false for a file that the line replaces before it runs.
func (e examiner) isText(file string) bool {
	start := startOf(file, 512)
	replaces := func(w write) bool { return w.file == file && w.whole && w.content != "" }
	return start != "" && !strings.Contains(start, "\x00") && !slices.ContainsFunc(e.writes, replaces)
}

// unreviewed is false for what is installed, built or committed, unless this run has written it.
func (e examiner) unreviewed(file string) bool {
	s := e.stock
	root := s.place.RootOf(file)
	switch {
	case s.run.Wrote(file):
		return true
	case root == "":
		return s.place.TempDirs(file) != nil && !places.Cached(namesIn("", file))
	case places.Cached(namesIn(root, filepath.Dir(file))), s.committed(e.ctx, root, file):
		return false
	}
	t := s.tree(e.ctx, root)
	if t.tracks(file) {
		return (!t.unchanged(e.ctx, file) || t.onlyStaged(e.ctx, file)) && t.err == nil
	}
	installed := t.ignored(e.ctx, file)[file] && (s.built(root, file) || !s.place.InRepository(file))
	return !installed && t.err == nil
}

// script returns a file's text, and binds the approval to it. The request lists the file only if it is listable,
// because a file that is not run may have data or settings.
func (e examiner) script(file string, listable func(text string) bool) string {
	if text, known := e.texts[file]; known {
		return text
	}
	text := startOf(file, maxContent)
	judged := strings.Clone(text[:min(len(text), maxScript)])
	masked := e.masked(text) // for the hash too, against which a password could be guessed
	script := toolcall.Script{Path: e.name(file), SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(masked)))}
	if len(e.scripts) < maxShown && !e.private(file) {
		script.Text, script.Cut = shown(masked)
	}
	if len(e.scripts) < maxListed && !e.secret(file) && listable(judged) { // the hash of a short secret would give it away
		e.scripts = append(e.scripts, script)
	} else {
		e.versions[file+" text"] = fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
	}
	e.texts[file] = judged
	return judged
}

// private reports whether a script may be ignored, or kept out of any repository, because it has a person's credentials.
func (e examiner) private(file string) bool {
	root := e.stock.place.RootOf(file)
	if e.stock.owns(file) {
		return false
	} else if root == "" {
		return e.stock.run.Mixed(file) || e.stock.place.TempDirs(file) == nil && !protect.Inside(file, e.call.Project)
	}
	t := e.stock.tree(e.ctx, root)
	return t.ignored(e.ctx, file)[file] || t.err != nil
}
