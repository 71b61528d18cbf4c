package loss

// A write either replaces a file, which can lose content, or edits it. Both make the file the run's own, unless it
// keeps somebody else's work.

import (
	"context"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/runfiles"
)

const (
	maxShown     = 4       // differences, and scripts with their text
	maxShownText = 8 << 10 // bytes of each
)

// write is a file that the call writes.
type write struct {
	file    string
	content string // all that it has afterwards, if that is known
	whole   bool   // it is replaced
	mixed   bool   // it gets content that is not the run's, and that git lacks
}

// replace notes that some files get new content, which is empty if it is not known.
func (e examiner) replace(content string, files ...string) survey {
	var t target
	for _, file := range files {
		if places.IsDir(file) {
			continue
		}
		e.writes = append(e.writes, write{file: file, content: content, whole: true})
		arrives := len(e.stock.movedTo(e.ctx, file)) > 0 // so today's lines are not those that it will have
		if content == "" || arrives || !keepsLines(e.stock.content(file), content) {
			t.paths = append(t.paths, file)
		}
	}
	return e.stock.survey(e.ctx, t)
}

// edit notes that some files are changed in part.
func (e examiner) edit(content string, files ...string) survey {
	for _, file := range files {
		if !places.IsDir(file) {
			e.writes = append(e.writes, write{file: file, content: content})
		}
	}
	return survey{}
}

// keepsLines reports whether a new text only adds lines to an old one.
func keepsLines(old, now string) bool {
	missing := strings.Split(strings.TrimSuffix(old, "\n"), "\n")
	for line := range strings.SplitSeq(now, "\n") {
		if len(missing) > 0 && missing[0] == line {
			missing = missing[1:]
		}
	}
	return old != "" && len(missing) == 0
}

// Passed notes in the run's ledger what the call is about to write.
func (f *Findings) Passed(ctx context.Context) {
	if !f.stock.run.Kept() || len(f.writes) == 0 && len(f.lost) == 0 && !f.programs && !f.adds {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, maxTime)
	defer cancel()
	t := target{index: true}
	for _, w := range f.writes {
		if _, given := f.lost[w.file]; !given && exists(w.file) && f.stock.place.RootOf(w.file) != "" {
			t.paths = append(t.paths, w.file)
		}
	}
	others := f.stock.survey(ctx, t)
	call := runfiles.Call{Programs: f.programs, Census: f.programs && f.stock.run.NeedsCensus()}
	call.Gone = f.stock.run.Gone()
	if f.programs {
		call.Found = f.stock.census(ctx, f.named(), call.Census)
	}
	for _, list := range f.staging {
		call.Staged = append(call.Staged, list(ctx)...)
	}
	call.GivenUp = slices.DeleteFunc(slices.Sorted(maps.Keys(f.lost)), func(file string) bool {
		return !f.stock.run.Found(file) && !f.stock.run.Mixed(file) && !slices.Contains(call.Found, file)
	})
	mixed := map[string]bool{}
	for _, w := range f.writes {
		_, keeps := others.lost[w.file]
		mixed[w.file] = mixed[w.file] || w.mixed || keeps || !others.complete || f.keepsOutside(w)
		noted := runfiles.Write{Path: w.file, Mixed: mixed[w.file], Sum: runfiles.Sum(w.content)}
		if _, given := f.lost[w.file]; !given && !noted.Mixed {
			noted.Was = runfiles.Sum(f.stock.content(w.file))
		}
		call.Writes = append(call.Writes, noted)
	}
	f.stock.run.Note(call)
}

// keepsOutside reports whether a write keeps somebody else's work in a file that is in no repository, such as ~/.zshrc.
func (f *Findings) keepsOutside(w write) bool {
	s := f.stock
	return !w.whole && s.place.RootOf(w.file) == "" && startOf(w.file, 1) != "" &&
		(s.run.Mixed(w.file) || s.place.TempDirs(w.file) == nil && !s.owns(w.file))
}

// Diffs shows what the call's writes of whole files change. It leaves out each file that is secret or ignored, or of
// which git cannot say so.
func (f *Findings) Diffs(ctx context.Context) (diffs []toolcall.Diff) {
	ctx, cancel := context.WithTimeout(ctx, maxTime)
	defer cancel()
	for _, w := range f.writes {
		root := f.stock.place.RootOf(filepath.Dir(w.file))
		if len(diffs) == maxShown || !w.whole || w.content == "" || root == "" || f.secret(w.file) ||
			slices.Contains(namesIn(root, w.file), ".git") || f.stock.content(w.file) == "" {
			continue
		}
		t := f.stock.tree(ctx, root)
		if t.ignored(ctx, w.file)[w.file] || t.err != nil {
			continue
		}
		out, err := t.git.Feed(ctx, w.content, "diff", "--no-index", "--no-color", "--unified=3", "--", w.file, "-")
		_, hunks, found := strings.Cut(out, "\n@@ ")
		if exit, ok := errors.AsType[*git.ExitError](err); ok && exit.Status == 1 && found {
			text, cut := shown(f.masked("@@ " + hunks))
			diffs = append(diffs, toolcall.Diff{Path: f.name(w.file), Text: text, Cut: cut})
		}
	}
	return diffs
}

// masked is a text without the secrets in its beginning, of which only a part is [shown].
func (f *Findings) masked(text string) string {
	n := min(len(text), maxScript)
	return f.privacy.Mask(text[:n]) + text[n:]
}

// shown is as much of a text as approvers see.
func shown(text string) (start string, cut bool) {
	return strings.ToValidUTF8(text[:min(len(text), maxShownText)], "?"), len(text) > maxShownText
}
