// Command apicheck fails when the module's public Go API is incompatible with a release.
//
//	go run ./internal/tools/apicheck                      # from the module's root
//	go run ./internal/tools/apicheck -freeze NAME [-src DIR]
//
// The API of each release is frozen in testdata/NAME.api as Go declarations (see
// snapshot.go), so the check needs no git history and every later toolchain can read it.
// The -freeze flag adds a release from the source in DIR and never overwrites one.
//
// A difference is what golang.org/x/exp/apidiff calls incompatible, or a changed json or
// yaml tag. The accepted differences are listed with their reasons in testdata/NAME.allow;
// an entry that matches nothing is an error too. So is an internal type that the public API
// exposes without giving it a public name.
//
// The command prints one finding a line and exits 1 when there is any.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	name := flag.String("freeze", "", "freeze the API as the release `NAME` instead of checking it")
	src := flag.String("src", ".", "root `directory` of the module")
	data := flag.String("data", filepath.Join("internal", "tools", "apicheck", "testdata"), "`directory` of the frozen releases")
	flag.Parse()

	// apidiff prints debugging text when one field has changed in two ways.
	out := os.Stdout
	os.Stdout = nil

	var findings []string
	var err error
	switch {
	case flag.NArg() > 0:
		err = fmt.Errorf("unexpected argument %q; the whole module is always checked", flag.Arg(0))
	case *name != "":
		err = freeze(*src, filepath.Join(*data, *name+".api"))
	default:
		findings, err = check(*src, *data)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(2)
	}
	for _, f := range findings {
		fmt.Fprintln(out, f)
	}
	if len(findings) > 0 {
		fmt.Fprintln(os.Stderr, "apicheck: programs written against a release must keep working; keep the old name as it was and add a new one")
		os.Exit(1)
	}
}

// freeze writes the API of the module in src to a new file.
func freeze(src, path string) error {
	m, err := loadModule(src, nil)
	if err != nil {
		return err
	}
	text := takeSnapshot(m).text
	if _, err := m.readSnapshot(path, text); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s exists, and a release is never frozen again; choose another name", path)
	} else if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}

// A release is a frozen API and the differences from it that are accepted.
type release struct {
	name    string
	text    string
	allowed allowList
}

func readReleases(dir string) ([]release, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("%w; run the command from the module's root", err)
	}
	var releases []release
	for _, entry := range entries {
		name, ok := strings.CutSuffix(entry.Name(), ".api")
		if !ok {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return nil, err
		}
		allowed, err := readAllowList(filepath.Join(dir, name+".allow"))
		if err != nil {
			return nil, err
		}
		releases = append(releases, release{name, string(text), allowed})
	}
	if len(releases) == 0 {
		return nil, fmt.Errorf("%s holds no frozen release", dir)
	}
	return releases, nil
}

// check compares the module in src with every release in data.
func check(src, data string) ([]string, error) {
	releases, err := readReleases(data)
	if err != nil {
		return nil, err
	}
	var imports []string
	for _, r := range releases {
		imports = append(imports, snapshotImports(r.text)...)
	}
	m, err := loadModule(src, imports)
	if err != nil {
		return nil, err
	}
	now := takeSnapshot(m)
	current, err := m.readSnapshot("the current API", now.text)
	if err != nil {
		return nil, err
	}
	var findings []string
	for _, name := range now.unnamed {
		findings = append(findings, name+" is part of the public API, but other modules cannot name it; add a public alias")
	}
	for _, r := range releases {
		old, err := m.readSnapshot(r.name+".api", r.text)
		if err != nil {
			return nil, err
		}
		for _, f := range r.allowed.filter(compare(old, current)) {
			findings = append(findings, r.name+": "+f)
		}
	}
	return findings, nil
}
