package toolcmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// secretsKeyOf is the default key file for secret arguments. It lies next to the identity,
// because takeover needs both to be the same.
func secretsKeyOf(identity string) string {
	return strings.TrimSuffix(identity, ".json") + ".secrets.key"
}

// gateFiles lists the gate's own files, and the directories that its server is given.
func (a *app) gateFiles(o *GateOptions, identity string) *gate.Files {
	workdir, _ := filepath.Abs(o.workdir) // without one, no relative path leads anywhere
	f := &gate.Files{Workdir: workdir, Served: servedDirectories(workdir, o.command)}
	if a.Cfg.Autostart {
		f.Own = append(f.Own, filepath.Dir(a.ConfigPath()))
	}
	if cli.Exists(a.ConfigPath()) {
		f.Own = append(f.Own, a.ConfigPath())
	}
	if team, err := cli.TeamFile(); err == nil { // also before it exists, since it redirects later commands
		f.Own = append(f.Own, filepath.Dir(team))
	}
	if voters, ok := knownvoters.Dir(); ok { // without them, replaced voters could approve a call
		f.Own = append(f.Own, voters)
	}
	if a.Cfg.Source["keys"] != "" {
		f.Own = append(f.Own, a.Cfg.Keys)
	}
	// An identity file in a project's root, or in the home directory, does not close all of that.
	// A dry run needs no identity, and the default of a missing one is in the project's own directory keys.
	dir, _ := filepath.Abs(filepath.Dir(identity))
	if (!o.dryRun || cli.Exists(identity)) && !slices.ContainsFunc(append([]string{workdir}, f.Served...), isBelow(dir)) {
		f.Own = append(f.Own, dir)
	}
	if f.Own = append(f.Own, identity); o.source != nil {
		f.Own = append(f.Own, o.cacheDir())
	} else {
		f.Own, f.Readable = append(f.Own, o.Policy), []string{o.Policy}
	}
	return f
}

func isBelow(dir string) func(string) bool {
	return func(path string) bool {
		rest, err := filepath.Rel(dir, path)
		return err == nil && filepath.IsLocal(rest)
	}
}

// servedDirectories lists the directories among a command's arguments, also as in --root=DIR.
func servedDirectories(workdir string, command []string) (dirs []string) {
	for _, word := range command[min(1, len(command)):] {
		if _, value, ok := strings.Cut(word, "="); ok && strings.HasPrefix(word, "-") {
			word = value
		}
		dir := absoluteFrom(workdir, protect.Home(word))
		if info, err := os.Stat(dir); err == nil && info.IsDir() && word != "" {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}
