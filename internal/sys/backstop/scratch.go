package backstop

// A project's tests push between repositories that they have just made, and nobody could approve that. Such a
// repository is in a temporary directory, in the project or behind a loopback address. A project's own remote can be
// there too, so the hook notes where the agent works, and git is asked for the remotes of those places.

import (
	"context"
	"errors"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const projectLife = 24 * time.Hour

// Watch notes the repositories around some paths as projects, whose remotes are never scratch.
func (d Dir) Watch(paths ...string) (err error) {
	tidy(d.path("projects"), projectLife)
	seen := map[string]bool{}
	for _, dir := range paths {
		for ; filepath.IsAbs(dir) && !seen[dir]; dir = filepath.Dir(dir) {
			seen[dir] = true
			if _, missing := os.Stat(filepath.Join(dir, ".git")); missing == nil {
				err = errors.Join(err, note(d.path("projects", fileName(dir)), dir))
				break
			}
		}
	}
	return err
}

// projects lists those that still exist.
func (d Dir) projects() (dirs []string) {
	entries, _ := os.ReadDir(d.path("projects")) // there may be none
	for _, entry := range entries {
		dir, _ := os.ReadFile(d.path("projects", entry.Name())) // it may have lapsed just now
		if _, err := os.Stat(string(dir) + "/.git"); err == nil {
			dirs = append(dirs, string(dir))
		}
	}
	return dirs
}

// isScratch reports whether a push from a directory stays among scratch repositories.
func (d Dir) isScratch(ctx context.Context, here, address string) bool {
	projects := d.projects()
	roots := append([]string{os.TempDir(), "/tmp", "/var/tmp", "/var/folders"}, projects...)
	inRoots := func(path string) bool {
		return slices.ContainsFunc(roots, func(root string) bool { return protect.Inside(path, resolve("", root)) })
	}
	target := localTarget(here, address)
	if target == "" || !inRoots(here) || filepath.IsAbs(target) && !inRoots(target) {
		return false
	}
	return !slices.ContainsFunc(projects, func(project string) bool { return mayHaveRemote(ctx, project, target) })
}

func mayHaveRemote(ctx context.Context, project, target string) bool {
	repository, err := git.Open(ctx, project)
	if err != nil {
		return true
	}
	remotes, err := repository.RemoteURLs(ctx)
	for _, remote := range remotes {
		if localTarget(project, remote.URL) == target {
			return true
		}
	}
	return err != nil && !strings.Contains(err.Error(), "not a git repository")
}

// localTarget is the same for all spellings of a remote on this machine: its path, or the port of its server. It is
// empty for any other remote.
func localTarget(dir, address string) string {
	if u, err := url.Parse(address); err == nil && u.Scheme == "file" {
		address = u.Path
	} else if err == nil && (u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()) {
		return u.Scheme + ":" + u.Port()
	}
	if first, _, _ := strings.Cut(address, "/"); strings.Contains(first, ":") {
		return ""
	}
	return filepath.Clean(strings.TrimSuffix(resolve(dir, address), ".git"))
}

func resolve(dir, path string) string { return protect.Resolve(dir, path)[0] }
