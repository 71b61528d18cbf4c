package loss

// Content is lost unless git has it, a build makes it, or this run has written it.

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/runfiles"
)

const (
	maxEntries = 200_000   // that are listed for one call
	maxContent = 8 << 20   // bytes of a file that is compared
	maxRead    = 128 << 20 // bytes of all such files
	maxAsked   = 4         // files about which git is asked one by one
)

// stock looks at the files of one call.
type stock struct {
	place   *places.Project
	run     *runfiles.Ledger
	trees   map[string]*tree // by root
	builds  map[string]bool  // see [stock.isBuild]
	entries int
	asked   int
	read    int64

	indexChanges bool                 // another part than the current one may write to the index
	moved        map[string]movedWork // by the file that has it today
}

// movedWork is content that git lacks, and that an earlier part moves.
type movedWork struct {
	toolcall.Loss
	to []string // the places where it may be; there are several if a find may or may not select it
}

func newStock(place *places.Project, run *runfiles.Ledger) *stock {
	return &stock{
		place: place, run: run, trees: map[string]*tree{}, builds: map[string]bool{}, moved: map[string]movedWork{},
	}
}

func (s *stock) tree(ctx context.Context, root string) *tree {
	if s.trees[root] == nil {
		s.trees[root] = openTree(ctx, root)
	}
	return s.trees[root]
}

// target is what a part removes or replaces.
type target struct {
	paths     []string               // of files and directories
	only      func(file string) bool // selects among the files there; nil: all
	index     bool                   // their entries in git's index go too
	fromIndex bool                   // they get the content that the index has
}

// survey is what would be lost with a target. Its zero value says that nothing is known.
type survey struct {
	lost     map[string]toolcall.Loss // by file
	complete bool                     // nothing else would be
	unnamed  bool                     // work may be lost under a name that is only known when the line runs
}

func (s *survey) add(more survey) {
	if s.lost == nil {
		s.lost = map[string]toolcall.Loss{}
	}
	maps.Copy(s.lost, more.lost)
	s.complete, s.unnamed = s.complete && more.complete, s.unnamed || more.unnamed
}

func (s *stock) survey(ctx context.Context, t target) survey {
	found := survey{lost: map[string]toolcall.Loss{}, complete: true}
	byRoot := map[string]map[string]fs.FileInfo{}
	for _, path := range t.paths {
		maps.Copy(found.lost, s.movedTo(ctx, path))
		root := s.place.RootOf(path)
		if root == "" || slices.Contains(namesIn(root, path), ".git") {
			found.complete = found.complete && s.place.Disposable(path)
			maps.Copy(found.lost, s.setAside(path, t))
			continue
		}
		whole := s.walk(ctx, path, func(file string, info fs.FileInfo) {
			root := s.place.RootOf(filepath.Dir(file))
			if t.only != nil && !t.only(file) || s.owns(file) {
				return
			}
			if byRoot[root] == nil {
				byRoot[root] = map[string]fs.FileInfo{}
			}
			byRoot[root][file] = info
		})
		found.complete = found.complete && whole
		if t.index && !exists(path) && !s.run.Wrote(path) && s.tree(ctx, root).onlyStaged(ctx, path) {
			found.lost[path] = toolcall.Loss{State: "modified"}
		}
	}
	for _, root := range slices.Sorted(maps.Keys(byRoot)) {
		if files := slices.Collect(maps.Keys(byRoot[root])); len(files) == 1 && s.committed(ctx, root, files[0]) {
			continue
		}
		tree := s.tree(ctx, root)
		if lost := s.lostIn(ctx, tree, byRoot[root], t); tree.err == nil {
			maps.Copy(found.lost, lost)
		} else {
			found.complete = false
		}
	}
	return found
}

// movedTo finds the work that earlier parts move to a path.
func (s *stock) movedTo(ctx context.Context, path string) map[string]toolcall.Loss {
	lost := map[string]toolcall.Loss{}
	if ctx.Err() != nil {
		return lost
	}
	atPath := func(to string) bool {
		rest, ok := strings.CutPrefix(to, path)
		return ok && (rest == "" || rest[0] == filepath.Separator)
	}
	for file, work := range s.moved {
		if slices.ContainsFunc(work.to, atPath) {
			lost[file] = work.Loss
		}
	}
	return lost
}

// placesOf lists where the content that a file has today may be after the earlier parts.
func (s *stock) placesOf(file string) []string {
	if work, moved := s.moved[file]; moved {
		return slices.Clone(work.to)
	}
	return []string{file}
}

// setAside finds the work that the run has moved to a scratch directory.
func (s *stock) setAside(path string, t target) map[string]toolcall.Loss {
	lost := map[string]toolcall.Loss{}
	for _, file := range s.run.MixedIn(path) {
		if info, err := os.Lstat(file); err == nil && s.place.TempDirs(file) != nil && (t.only == nil || t.only(file)) {
			lost[file] = toolcall.Loss{State: "untracked", Bytes: uint64(info.Size())}
		}
	}
	return lost
}

// committed reports whether both the current commit and the index surely have a file as it is. That settles most
// edits and scripts without a [tree], which takes long in a large repository.
func (s *stock) committed(ctx context.Context, root, file string) bool {
	if s.trees[root] != nil || s.asked >= maxAsked {
		return false
	}
	s.asked++
	r, err := git.Open(ctx, root)
	if err != nil {
		return false
	}
	out, err := r.Feed(ctx, fmt.Sprintf("HEAD:./%s\n:./%[1]s\n", nameIn(root, file)), "cat-file", "--batch-check=%(objectname)")
	ids := strings.Fields(out)
	return err == nil && len(ids) == 2 && ids[0] == ids[1] && blobs{ids[0]: true}.has(s.content(file))
}

// walk visits what has content at a path in a working tree, and reports whether it has seen all of it. A repository's
// history is visited as one directory. Of dependencies and caches, only the files that git tracks are.
func (s *stock) walk(ctx context.Context, path string, visit func(string, fs.FileInfo)) bool {
	whole := true
	_ = filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
		if s.entries++; s.entries > maxEntries || ctx.Err() != nil {
			whole = false
			return fs.SkipAll
		}
		var info fs.FileInfo
		if err == nil {
			info, err = entry.Info()
		}
		switch root := s.place.RootOf(filepath.Dir(file)); {
		case err != nil:
			whole = whole && errors.Is(err, fs.ErrNotExist)
		case root == "":
		case info.Name() == ".git" && info.IsDir():
			visit(file, info)
			return fs.SkipDir
		case info.IsDir() && isCache(root, file) && !s.tree(ctx, root).tracksBelow(file) && s.run.MixedIn(file) == nil:
			whole = whole && s.tree(ctx, root).err == nil
			return fs.SkipDir
		case info.Mode().IsRegular() && info.Size() > 0 && info.Name() != ".git":
			visit(file, info)
		}
		return nil
	})
	return whole
}

func (s *stock) lostIn(ctx context.Context, t *tree, files map[string]fs.FileInfo, of target) map[string]toolcall.Loss {
	lost := map[string]toolcall.Loss{}
	// Staging or moving somebody's work does not make it safe to delete: the next commit -a drops it from the index.
	needsCommit := func(file string) bool {
		if s.indexChanges && !s.run.Generated(file, files[file]) && !t.index[nameIn(t.root, file)].conflict {
			return true
		}
		return of.index || !of.fromIndex && (s.run.Staged(file) || s.run.Mixed(file))
	}
	kept := func(file string) bool {
		if needsCommit(file) {
			return t.head(ctx).has(s.content(file))
		}
		return t.staged.has(s.content(file))
	}
	var others []string
	for _, file := range slices.Sorted(maps.Keys(files)) {
		switch info := files[file]; {
		case !t.tracks(file):
			if s.run.Mixed(file) || !places.Cached(namesIn(t.root, file)) && !s.run.Generated(file, info) {
				others = append(others, file)
			}
		case needsCommit(file) && t.onlyStaged(ctx, file),
			!t.unchanged(ctx, file) && !kept(file) && !t.freshConflict(ctx, file):
			lost[file] = toolcall.Loss{State: "modified", Bytes: uint64(info.Size())}
		}
	}
	ignored := t.ignored(ctx, others...)
	for _, file := range others {
		loss := toolcall.Loss{State: "untracked", Bytes: uint64(files[file].Size())}
		if ignored[file] {
			loss.State = "ignored"
		}
		built := ignored[file] && !s.run.Mixed(file) && s.built(t.root, file)
		if !built && !isCompiled(file) && !kept(file) {
			lost[file] = loss
		}
	}
	return lost
}

func (s *stock) owns(file string) bool {
	return s.run.Owns(file, func() string { return s.content(file) })
}

// content is empty for a file that is beyond the bounds.
func (s *stock) content(file string) string {
	info, err := os.Stat(file)
	if err != nil || info.Size() > maxContent || s.read > maxRead {
		return ""
	}
	s.read += info.Size()
	return startOf(file, maxContent)
}

// startOf is empty for what is not a regular file that can be read.
func startOf(file string, limit int64) string {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	f, err := os.OpenFile(file, os.O_RDONLY|syscall.O_NONBLOCK, 0) // it may have become a pipe
	if err != nil {
		return ""
	}
	defer f.Close()
	text, _ := io.ReadAll(io.LimitReader(f, limit)) // a part matches nothing that git has
	return string(text)
}

func exists(file string) bool {
	_, err := os.Lstat(file)
	return err == nil
}

func namesIn(root, file string) []string { return strings.Split(nameIn(root, file), "/") }

// among reports whether a list with spaces has a word.
func among(word, list string) bool { return slices.Contains(strings.Fields(list), word) }
