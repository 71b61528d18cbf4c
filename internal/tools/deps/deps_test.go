//go:build e2e

package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func readList(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, listFile))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// onlyIn returns the lines of text that other lacks.
func onlyIn(text, other string) string {
	lines, others := slices.Collect(strings.Lines(text)), slices.Collect(strings.Lines(other))
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool { return slices.Contains(others, line) }), "")
}

func TestTheListOfDependenciesIsCurrent(t *testing.T) {
	linked, err := dependencies()
	if err != nil {
		t.Fatal(err)
	}
	if listed := readList(t); listed != linked {
		t.Errorf("%s is out of date.\nLinked but not listed:\n%sListed but not linked:\n%s"+
			"If the change is worth its size and start time, run `go generate ./...` and commit the list. "+
			"`go mod why PACKAGE` shows what imports a package.", listFile, onlyIn(linked, listed), onlyIn(listed, linked))
	}
}

func TestTheProgramLinksNoneOfTheHeavyPackagesThatItHasReplaced(t *testing.T) {
	list := readList(t)
	for pkg, replacement := range map[string]string{
		"github.com/libp2p/go-libp2p":                "internal/sys/tcphost",
		"go.opentelemetry.io/collector/pdata/ptrace": "the types in proof/report/otlp.go",
	} {
		if strings.Contains(list, "\t"+pkg+"\n") {
			t.Errorf("the program links %s: use %s instead", pkg, replacement)
		}
	}
}
