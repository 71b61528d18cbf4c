package releases

import (
	"embed"
	"io/fs"
	"path"
	"strings"
	"testing"
)

// First is the first release. Its methods and Agora bodies have older names, and its
// data has to be migrated.
const First = "7ac96ee"

// Second is the last release without takeover at gates, devices, OAuth, rooms, packs,
// retention and backups.
const Second = "e12b547"

// Third is the last release without hooks, standing approvals, encrypted identities, push
// subscriptions, one-vote rounds and key successions.
const Third = "7a5c163"

// Fourth is the last release without domains' records, teams, activity, passkeys, requests with
// ids, quarantines and late answers in rooms.
const Fourth = "a946225"

// Fifth is the last release without merit rounds, approvals that lapse or that a git server uses up, and limits in
// rooms.
const Fifth = "09c0903"

// Sixth is the first release at state-machine version 5.
const Sixth = "9907120"

// Names of a release's archives.
const (
	One        = "one"
	FourClean  = "four-clean"
	FourKilled = "four-killed"
	Recovered  = "recovered"
	Unsigned   = "unsigned"
	Unequal    = "unequal"
	Archived   = "archived"
	Home       = "home"
	Hook       = "hook"
	Restored   = "restored"
	Team       = "team"
	Demo       = "demo"
	Actions    = "actions"
)

// The archive [Actions] holds pairs of files with these endings: a recorded log, and its [Head].
const (
	LogExtension  = ".log"
	HeadExtension = ".head.json"
)

// The settings in the archives [Hook] and [Team] have these paths in place of those of the machine that froze it.
const (
	HookProgram = "/frozen/deliberd"
	HookHome    = "/frozen/home"
)

// Extension ends the file name of an archive; ManifestFile lists their checksums.
const (
	Extension    = ".tar.zst"
	ManifestFile = "SHA256SUMS"
)

//go:embed testdata
var frozen embed.FS

// Commits lists the frozen releases in alphabetical order.
func Commits() []string { return commitsWith(ManifestFile) }

// CommitsWith lists the releases that have an archive of this name.
func CommitsWith(name string) []string { return commitsWith(name + Extension) }

func commitsWith(file string) (commits []string) {
	found, _ := fs.Glob(frozen, path.Join("testdata", "*", file)) // the pattern is valid
	for _, p := range found {
		commits = append(commits, strings.Split(p, "/")[1])
	}
	return commits
}

// Unpack extracts one archive of a release into a temporary directory of the test, and
// returns that directory.
func Unpack(t testing.TB, commit, name string) string {
	t.Helper()
	archive, err := frozen.Open(path.Join("testdata", commit, name+Extension))
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	dir := t.TempDir()
	if err := extract(archive, dir); err != nil {
		t.Fatalf("unpacking %s of %s: %v", name, commit, err)
	}
	return dir
}
