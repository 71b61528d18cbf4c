package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

func TestUpgradeSwitchesTheLocalNodeOfEveryRelease(t *testing.T) {
	afterEachRelease(t, releases.Home, func(u *upgraded) {
		u.moveLocalNode()
		script := u.command("exec", "--", u.bin, "version") // no hook was installed
		u.must(script.Start())
		u.prints("", "agora", "vote", session.Field(u.prints("shell", "inbox", "--wait", "1m", "--json"), "asks", 0, "subject"), "yes")
		u.must(script.Wait())

		u.prints("Without --dry-run", "upgrade", "--dry-run")
		u.refuses("usage", "upgrade", "99")
		for range 2 {
			u.prints(`"version":`+mustJSON(u.T, fsm.Version), "upgrade", "--json")
		}
	})
}

func TestTheLocalNodeOfEveryReleaseServesWithoutAnOperatorsKey(t *testing.T) {
	afterEachRelease(t, releases.Hook, func(u *upgraded) {
		u.moveLocalNode()
		// A release's default, which keeps the keys in a browser, differs from the stored choice only in that it
		// deletes these files. The operator's are gone before the first start, so the switch cannot use them.
		deleteKey := func(name string) { u.must(os.Remove(filepath.Join(u.dir, storedLocalNode, "keys", name+".json"))) }
		deleteKey("operator")
		deleteKey("operator.spare")
		kim := signIn(u.T, string(u.prints("enrol", "console", "--no-open", "--passphrase-file", releases.PassphraseFile)))
		deleteKey("kim")
		u.prints(`"version":`+mustJSON(u.T, feature.OldestServed), "upgrade", "--json")

		if u.commit != releases.Fourth { // a later release's browser can request the next version
			u.prints("open this page in your signed-in browser", "upgrade")
			return
		}
		hook := u.storedHook(".claude/settings.json", "PreToolUse", "Bash")
		_, err := buildNotes()
		u.must(err)

		u.prints("It keeps working at this version", "upgrade")
		for _, line := range []string{
			"hook install claude-code", "hook install claude-code --hold risky", "hook install claude-code --hold all",
			"hook check", "hook status claude-code", "standing list", "gate init -- notes", "sdk init billing",
		} {
			out, err := u.command(strings.Fields(line)...).CombinedOutput()
			if said := strings.ReplaceAll(string(out), u.dir, ""); err != nil || strings.Contains(said, "upgrade") {
				u.Errorf("%s: %v\n%s", line, err, out)
			}
		}
		u.refuses("no_identity", "sdk", "init", "billing", "--person", "lee")
		if out, _ := u.command("sdk", "init", "billing", "--person", "lee").CombinedOutput(); !strings.Contains(string(out), "--person lee --dir ") {
			u.Errorf("a second person needs a node of their own: %s", out)
		}

		held := hook("npm publish")
		u.must(held.Start())
		kim.approve()
		u.must(held.Wait())
	})
}
