// Freeze records a release for the compatibility tests: what its program stores, and what it answers.
//
//	go run ./internal/testkit/releases/freeze [-binary FILE] [-source DIR] [-out DIR] [-only ARCHIVE] COMMIT
//
// With -only it makes one archive, to try a change of the script.
//
// Run it in the repository's root, on Linux. Package releases describes the result.
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/releases"
)

// fixturesDir is where a release is written, relative to the repository's root.
const fixturesDir = "internal/testkit/releases/testdata"

// options are the flags.
type options struct{ binary, source, out, only string }

func main() {
	log.SetFlags(0)
	var o options
	flag.StringVar(&o.binary, "binary", "", "the program built from COMMIT (default: build it)")
	flag.StringVar(&o.source, "source", "", "a clean checkout of COMMIT, whose build cache is reused (default: extract it)")
	flag.StringVar(&o.out, "out", ".", "root of the tree to write into")
	flag.StringVar(&o.only, "only", "", "make only this archive; needs -out")
	flag.Parse()
	if flag.NArg() != 1 || o.only != "" && o.out == "." {
		log.Fatal("usage: freeze [-binary FILE] [-source DIR] [-out DIR [-only ARCHIVE]] COMMIT")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	context.AfterFunc(ctx, stop) // a second signal ends the process
	ctx, cancel := context.WithTimeout(ctx, 30*time.Minute)
	err := freeze(ctx, flag.Arg(0), o)
	cancel()
	stop()
	if err != nil {
		log.Fatal("freeze: ", err)
	}
}

// failure ends the script. It is raised as a panic, so that deferred calls stop the
// nodes, and catch turns it into an error.
type failure struct{ error }

func fatalf(format string, args ...any) { panic(failure{fmt.Errorf(format, args...)}) }

func check(err error) {
	if err != nil {
		fatalf("%w", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// catch, when deferred, stores a failure in err.
func catch(err *error) {
	switch p := recover().(type) {
	case nil:
	case failure:
		*err = p.error
	default:
		panic(p)
	}
}

// shortCommit returns the name of the release at a revision.
func shortCommit(ctx context.Context, revision string) string {
	return run(exec.CommandContext(ctx, "git", "rev-parse", "--verify", "--end-of-options", revision+"^{commit}"))[:7]
}

// checkOut extracts a commit into the directory work and builds it, unless the options name the results.
func checkOut(ctx context.Context, commit string, o options, work string) release {
	source, binary := o.source, o.binary
	if source == "" {
		source = mkdir(work, "source")
		run(exec.CommandContext(ctx, "git", "archive", "--output", source+".tar", commit))
		run(exec.CommandContext(ctx, "tar", "-x", "-f", source+".tar", "-C", source))
	}
	if binary == "" {
		log.Printf("building %s", commit)
		binary = filepath.Join(work, "deliberd")
		run(exec.CommandContext(ctx, "go", "build", "-C", source, "-trimpath", "-o", binary, "./cmd/deliberd"))
	}
	return release{
		binary: must(filepath.Abs(binary)),
		source: must(filepath.Abs(source)),
		tools:  mkdir(work, "tools"),
	}
}

// freeze writes nothing to out until everything is made.
func freeze(ctx context.Context, revision string, o options) (err error) {
	defer catch(&err)
	commit := shortCommit(ctx, revision)
	target := filepath.Join(o.out, fixturesDir, commit)
	if _, err := os.Stat(target); !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s exists: a release is never frozen again", target)
	}
	names := fixtures
	if o.only != "" {
		if !slices.Contains(fixtures, o.only) {
			return fmt.Errorf("-only takes one of %s", strings.Join(fixtures, ", "))
		}
		names = []string{o.only}
	}
	work := must(os.MkdirTemp("", "freeze-"))
	defer os.RemoveAll(work)
	r := checkOut(ctx, commit, o, work)
	source, result := r.source, mkdir(work, "result")
	run(exec.CommandContext(ctx, "go", "build", "-C", source, "-trimpath", "-o", r.tools, "./examples/gate/"+toolServer))

	archives := mkdir(result, fixturesDir, commit)
	pack(filepath.Join(source, "internal", "demo", "testdata"), archives, releases.Demo)
	for _, name := range names {
		log.Printf("making %s", name)
		dir := mkdir(work, name)
		r.makeFixture(ctx, name, dir)
		pack(dir, archives, name)
	}
	check(os.WriteFile(filepath.Join(archives, releases.ManifestFile), must(releases.Manifest(os.DirFS(archives))), 0o644))
	log.Print("writing ", target)
	return os.CopyFS(o.out, os.DirFS(result))
}

func mkdir(parts ...string) string {
	dir := filepath.Join(parts...)
	check(os.MkdirAll(dir, 0o755))
	return dir
}

func pack(dir, into, name string) {
	var archive bytes.Buffer
	check(releases.Pack(&archive, os.DirFS(dir)))
	check(os.WriteFile(filepath.Join(into, name+releases.Extension), archive.Bytes(), 0o644))
}

// run returns the output of a command that must succeed.
func run(cmd *exec.Cmd) string { return must(harness.Output(cmd)) }
