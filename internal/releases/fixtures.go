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

// Names of a release's archives.
const (
	One        = "one"
	FourClean  = "four-clean"
	FourKilled = "four-killed"
	Unequal    = "unequal"
	Demo       = "demo"
)

// Extension ends the file name of an archive; ManifestFile lists their checksums.
const (
	Extension    = ".tar.zst"
	ManifestFile = "SHA256SUMS"
)

//go:embed testdata
var frozen embed.FS

// Commits lists the frozen releases in alphabetical order.
func Commits() []string {
	manifests, _ := fs.Glob(frozen, path.Join("testdata", "*", ManifestFile)) // the pattern is valid
	var commits []string
	for _, m := range manifests {
		commits = append(commits, strings.Split(m, "/")[1])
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
