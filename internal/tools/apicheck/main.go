// Command apicheck fails when a Go program that follows the user docs of the last release would no longer compile.
// Run it from the module's root:
//
//	go run ./internal/tools/apicheck          # check
//	go run ./internal/tools/apicheck -write   # at a release: replace released.api
//
// The file documented.txt lists the names that the docs show. The file released.api has their declarations in the last
// release, with the types that they need (see snapshot.go). So the check needs no git history, and every later toolchain
// can read it.
//
// A break is what golang.org/x/exp/apidiff calls incompatible, or a changed json or yaml tag. A type may move if it
// leaves an alias. A type of a package that the docs do not show may move without one, but must keep its fields and
// methods. If it becomes internal, some public package must give it an alias.
//
// To break the API on purpose, give the upgrade step in CHANGELOG.md. In the same commit, change or delete the
// declaration in released.api, and the name in documented.txt.
//
// The command prints one finding a line and exits 1 when there is any.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// The files, in this command's directory.
const (
	documentedFile = "documented.txt"
	releasedFile   = "released.api"
)

func main() {
	writing := flag.Bool("write", false, "replace "+releasedFile+" with the present API instead of checking it")
	flag.Parse()
	data := filepath.Join("internal", "tools", "apicheck")

	// apidiff prints debugging text when one field has changed in two ways.
	out := os.Stdout
	os.Stdout = nil

	var findings []string
	var err error
	switch {
	case flag.NArg() > 0:
		err = fmt.Errorf("unexpected argument %q; the whole module is always checked", flag.Arg(0))
	case *writing:
		err = write(".", data)
	default:
		findings, err = check(".", data)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(2)
	}
	for _, f := range findings {
		fmt.Fprintln(out, f)
	}
	if len(findings) > 0 {
		fmt.Fprintln(os.Stderr, "apicheck: programs that follow the last release's docs must keep working. "+
			"If the break is deliberate, give its upgrade step in CHANGELOG.md and edit "+filepath.Join(data, releasedFile))
		os.Exit(1)
	}
}

// write replaces the released API in the directory data with that of the module in src.
func write(src, data string) error {
	names, err := readDocumented(filepath.Join(data, documentedFile))
	if err != nil {
		return err
	}
	m, err := loadModule(src, nil)
	if err != nil {
		return err
	}
	if missing := names.missing(m); len(missing) > 0 {
		return fmt.Errorf("%s lists what the module lacks: %s", documentedFile, strings.Join(missing, ", "))
	}
	text := takeSnapshot(m, names).documented
	if _, err := m.readSnapshot(releasedFile, text); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(data, releasedFile), []byte(text), 0o644)
}

// check compares the module in src with the released API in the directory data.
func check(src, data string) ([]string, error) {
	names, err := readDocumented(filepath.Join(data, documentedFile))
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(filepath.Join(data, releasedFile))
	if err != nil {
		return nil, err
	}
	m, err := loadModule(src, snapshotImports(string(text)))
	if err != nil {
		return nil, err
	}
	released, err := m.readSnapshot(releasedFile, string(text))
	if err != nil {
		return nil, err
	}
	now := takeSnapshot(m, names)
	current, err := m.readSnapshot("the current API", now.whole)
	if err != nil {
		return nil, err
	}
	var findings []string
	for _, name := range now.unnamed {
		findings = append(findings, name+" is part of the public API, but other modules cannot name it; add a public alias")
	}
	return append(findings, compare(released, current)...), nil
}
