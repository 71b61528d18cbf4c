package clientconfig

import (
	"cmp"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

func (s *Status) checkGemini(user *File, dir string) {
	system := cmp.Or(os.Getenv("GEMINI_CLI_SYSTEM_SETTINGS_PATH"), systemDirectory("gemini-cli", "GeminiCli")+"/settings.json")
	defaults := cmp.Or(os.Getenv("GEMINI_CLI_SYSTEM_DEFAULTS_PATH"), filepath.Join(filepath.Dir(system), "system-defaults.json"))
	machine := s.read(defaults, user.Path, system) // a later one overrides
	files := append(s.read(filepath.Join(dir, ".gemini", "settings.json")), machine...)
	s.offBy(files, "hooksConfig.enabled", is(false))
	s.offBy(files, "hooksConfig.disabled", has("deliberd"))

	dirs := []string{filepath.Dir(filepath.Dir(user.Path))} // its home, if no directory above has such a file
	for at, last := dir, ""; at != last; at, last = filepath.Dir(at), at {
		dirs = append(dirs, at)
	}
	for _, at := range dirs {
		for _, path := range []string{filepath.Join(at, ".env"), filepath.Join(at, ".gemini", ".env")} {
			text, _ := os.ReadFile(path) // there may be none
			if m := geminiVariable.FindStringSubmatch(string(text)); m != nil {
				s.skip("%s sets a variable that can turn it off; remove %s", path, m[0])
			}
		}
	}
	asksTrust := true
	for _, f := range machine {
		if enabled, set := f.Get("security", "folderTrust", "enabled").(bool); set {
			asksTrust = enabled
		}
	}
	if !geminiTrusts(filepath.Dir(user.Path), dir, asksTrust) {
		s.skip("Gemini CLI runs no hook in a directory that it does not trust; start gemini in %s, and trust it", dir)
	}
	s.Unchecked = append(s.Unchecked, "the variables that gemini is started with, and an editor's trust in the directory")
}

// geminiVariable matches what changes Gemini CLI's trust or the place of its settings.
var geminiVariable = lazyregexp.New(`GEMINI_(CLI_(TRUST|SYSTEM|HOME)\w*|RESTRICTED_MODE)`)

// geminiTrusts follows Gemini CLI: its variables, then its setting, then the longest entry above the directory.
func geminiTrusts(home, dir string, asks bool) (trusted bool) {
	switch variable := os.Getenv("GEMINI_CLI_TRUST_WORKSPACE"); {
	case variable == "false", os.Getenv("GEMINI_RESTRICTED_MODE") == "true":
		return false
	case variable == "true", !asks:
		return true
	}
	f, err := Open(cmp.Or(os.Getenv("GEMINI_CLI_TRUSTED_FOLDERS_PATH"), filepath.Join(home, "trustedFolders.json")))
	if err != nil {
		return false
	}
	longest := 0
	for path, level := range f.values { // order: only the longest counts
		above := path
		if level == "TRUST_PARENT" {
			above = filepath.Dir(path)
		}
		if len(path) > longest && protect.Inside(protect.Resolve("", dir)[0], protect.Resolve("", above)[0]) {
			longest, trusted = len(path), level == "TRUST_FOLDER" || level == "TRUST_PARENT"
		}
	}
	return trusted
}
