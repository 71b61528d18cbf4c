package cli

import (
	"os"
	"testing"
)

func TestAFileWithTheNameOfTheKeysDirectoryNamesNoCluster(t *testing.T) {
	t.Chdir(t.TempDir())
	var a App
	a.Cfg.Keys, a.Cfg.As = "keys", "sam"
	if err := os.WriteFile("keys", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if a.NamesCluster("") {
		t.Error("a file counts as a directory with the key of sam")
	}
}
