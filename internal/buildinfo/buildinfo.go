// Package buildinfo says which build of deliberd is running. No replicated state and no
// signed document may depend on it: the voters of one cluster can run different builds.
//
// Packagers who build without version control information can set it:
//
//	go build -ldflags "-X github.com/deliberd/deliberd/internal/buildinfo.version=1.2.3
//	                   -X github.com/deliberd/deliberd/internal/buildinfo.commit=HASH" ./cmd/deliberd
package buildinfo

import (
	"cmp"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

const (
	modulePath = "github.com/deliberd/deliberd"

	// untagged is the version of source that no tag names, before its build metadata: the
	// next release, marked as in development. The SDKs and the packages state the same.
	untagged = "0.7.0-dev"
	// maxVersion is how many bytes of a version the other nodes accept.
	maxVersion = 64
)

// Set by the linker's -X flag.
var version, commit string

// Info identifies a build.
type Info struct {
	Version  string // without a leading v; printable ASCII without spaces, never empty
	Commit   string // empty when unknown
	Modified bool   // built from a working tree with uncommitted changes
}

// Read describes the running program's build of this module.
var Read = sync.OnceValue(func() Info {
	build, ok := debug.ReadBuildInfo()
	if !ok {
		build = &debug.BuildInfo{}
	}
	return describe(build, Info{Version: version, Commit: commit})
})

var notInVersion = regexp.MustCompile(`[^!-~]`)

// describe reads what the toolchain recorded; what the packager set takes precedence.
func describe(build *debug.BuildInfo, packager Info) Info {
	info := recorded(build)
	info.Commit = cmp.Or(packager.Commit, info.Commit)
	// Without a tag, Go records "(devel)" or a pseudo-version. That counts up from the last
	// tag, as in v0.4.1-0.TIME-HASH, and so names a release that may never exist.
	if !semver.IsValid(info.Version) || module.IsPseudoVersion(info.Version) {
		info.Version = untagged + "+" + cmp.Or(info.Commit[:min(len(info.Commit), 12)], "devel")
		if info.Modified {
			info.Version += ".dirty"
		}
	}
	text := notInVersion.ReplaceAllString(cmp.Or(strings.TrimPrefix(packager.Version, "v"), strings.TrimPrefix(info.Version, "v")), "-")
	info.Version = text[:min(len(text), maxVersion)]
	return info
}

func recorded(build *debug.BuildInfo) Info {
	var info Info
	if build.Main.Path == modulePath {
		info.Version = build.Main.Version
		for _, s := range build.Settings {
			switch s.Key {
			case "vcs.revision":
				info.Commit = s.Value
			case "vcs.modified":
				info.Modified = s.Value == "true"
			}
		}
	} else if i := slices.IndexFunc(build.Deps, func(m *debug.Module) bool { return m.Path == modulePath }); i >= 0 {
		// A program that embeds a node: the version control settings are its own.
		info.Version = cmp.Or(build.Deps[i].Replace, build.Deps[i]).Version
	}
	if revision, err := module.PseudoVersionRev(info.Version); err == nil && info.Commit == "" {
		info.Commit = revision
	}
	return info
}
