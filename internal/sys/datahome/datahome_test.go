package datahome

import (
	"path/filepath"
	"testing"
)

func TestTheDataDirectoryFollowsThePlatform(t *testing.T) {
	t.Parallel()
	xdg := t.TempDir()
	for _, c := range []struct {
		system string
		env    map[string]string
		want   string
	}{
		{"linux", map[string]string{"HOME": "/h", "XDG_DATA_HOME": xdg}, xdg},
		{"linux", map[string]string{"HOME": "/h", "XDG_DATA_HOME": "relative"}, "/h/.local/share"},
		{"darwin", map[string]string{"HOME": "/h"}, "/h/Library/Application Support"},
		{"windows", map[string]string{"HOME": "/h", "LocalAppData": "/local"}, "/local"},
		{"linux", nil, ""},
	} {
		got := dataHome(c.system, func(name string) string { return c.env[name] })
		if filepath.ToSlash(got) != filepath.ToSlash(c.want) {
			t.Errorf("%s with %v: got %q, want %q", c.system, c.env, got, c.want)
		}
	}
}
