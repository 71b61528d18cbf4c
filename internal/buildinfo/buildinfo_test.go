package buildinfo

import (
	"runtime/debug"
	"strings"
	"testing"
)

func TestEveryKindOfBuildHasAVersion(t *testing.T) {
	t.Parallel()
	const hash, pseudo = "0123456789abcdef0123456789abcdef01234567", "v0.0.0-20261225120000-0123456789ab"
	const afterTag = "v0.4.1-0.20261225120000-0123456789ab"
	vcs := func(modified string) []debug.BuildSetting {
		return []debug.BuildSetting{{Key: "vcs.revision", Value: hash}, {Key: "vcs.modified", Value: modified}}
	}
	own := func(version string) debug.Module { return debug.Module{Path: modulePath, Version: version} }
	embedding := func(dep debug.Module) debug.BuildInfo {
		return debug.BuildInfo{Main: debug.Module{Path: "example.com/app", Version: "v9.0.0"}, Deps: []*debug.Module{&dep}, Settings: vcs("true")}
	}
	for name, c := range map[string]struct {
		build          debug.BuildInfo
		packager, want Info
	}{
		"no information":      {want: Info{"0.7.0-dev+devel", "", false}},
		"-buildvcs=false":     {build: debug.BuildInfo{Main: own("(devel)")}, want: Info{"0.7.0-dev+devel", "", false}},
		"a tag":               {build: debug.BuildInfo{Main: own("v0.3.1"), Settings: vcs("false")}, want: Info{"0.3.1", hash, false}},
		"after a tag":         {build: debug.BuildInfo{Main: own(afterTag)}, want: Info{"0.7.0-dev+0123456789ab", hash[:12], false}},
		"changes after a tag": {build: debug.BuildInfo{Main: own(afterTag + "+dirty"), Settings: vcs("true")}, want: Info{"0.7.0-dev+0123456789ab.dirty", hash, true}},
		"no tag and changes":  {build: debug.BuildInfo{Main: own(pseudo + "+dirty"), Settings: vcs("true")}, want: Info{"0.7.0-dev+0123456789ab.dirty", hash, true}},
		"go install":          {build: debug.BuildInfo{Main: own(pseudo)}, want: Info{"0.7.0-dev+0123456789ab", hash[:12], false}},
		"embedded":            {build: embedding(own("v0.4.0")), want: Info{"0.4.0", "", false}},
		"replaced":            {build: embedding(debug.Module{Path: modulePath, Version: "v0.4.0", Replace: &debug.Module{Path: "../deliberd"}}), want: Info{"0.7.0-dev+devel", "", false}},
		"packaged":            {build: debug.BuildInfo{Main: own("v0.3.1"), Settings: vcs("false")}, packager: Info{Version: "v1.2.3", Commit: "abc"}, want: Info{"1.2.3", "abc", false}},
		"unfit for peers":     {packager: Info{Version: "1 é" + strings.Repeat("x", 70)}, want: Info{"1--" + strings.Repeat("x", 61), "", false}},
	} {
		if got := describe(&c.build, c.packager); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
