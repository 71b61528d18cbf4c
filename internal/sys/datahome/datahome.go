// Package datahome finds the directory in which deliberd keeps a user's data.
package datahome

import (
	"os"
	"path/filepath"
	"runtime"
)

// Dir is deliberd/NAME in the user's data directory; ok is false if the user has none.
func Dir(name string) (dir string, ok bool) {
	base := dataHome(runtime.GOOS, os.Getenv)
	return filepath.Join(base, "deliberd", name), base != ""
}

func dataHome(system string, env func(string) string) string {
	switch xdg, home := env("XDG_DATA_HOME"), env("HOME"); {
	case filepath.IsAbs(xdg): // the XDG specification says to ignore a relative path
		return xdg
	case system == "windows" && env("LocalAppData") != "":
		return env("LocalAppData")
	case home == "":
		return ""
	case system == "darwin":
		return filepath.Join(home, "Library", "Application Support")
	default:
		return filepath.Join(home, ".local", "share")
	}
}
