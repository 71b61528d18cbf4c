// Freeze writes the fixtures of one release to internal/releases/testdata/COMMIT,
// its commands, flags, methods and routes to internal/releases/surface/testdata/COMMIT.txt,
// and, unless -out is given, its Go API to internal/apicheck/testdata/COMMIT.api.
//
//	go run ./internal/releases/freeze [-binary FILE] [-out DIR] COMMIT
//
// Run it in the repository's root, on Linux or macOS. Package releases describes the result.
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
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/releases"
	"github.com/deliberd/deliberd/internal/releases/surface"
)

var defaultOut = filepath.Join("internal", "releases", "testdata")

func main() {
	log.SetFlags(0)
	binary := flag.String("binary", "", "the program built from COMMIT (default: build it)")
	out := flag.String("out", defaultOut, "directory of all releases")
	flag.Parse()
	if flag.NArg() != 1 {
		log.Fatal("usage: freeze [-binary FILE] [-out DIR] COMMIT")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	ctx, cancel := context.WithTimeout(ctx, 30*time.Minute)
	err := freeze(ctx, flag.Arg(0), *binary, *out)
	cancel()
	stop()
	if err != nil {
		log.Fatal("freeze: ", err)
	}
}

// failure ends the script. It is raised as a panic, so that deferred calls stop the
// nodes, and freeze returns it as an error.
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

// freeze writes nothing to out until every fixture is made.
func freeze(ctx context.Context, revision, binary, out string) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case failure:
			err = p.error
		default:
			panic(p)
		}
	}()
	commit := run(exec.CommandContext(ctx, "git", "rev-parse", "--verify", "--end-of-options", revision+"^{commit}"))[:7]
	target := filepath.Join(out, commit)
	if _, err := os.Stat(target); !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s exists: the fixtures of a release are never made again", target)
	}
	work := must(os.MkdirTemp("", "freeze-"))
	defer os.RemoveAll(work)
	source, result := filepath.Join(work, "source"), filepath.Join(work, "result")
	check(errors.Join(os.Mkdir(source, 0o755), os.Mkdir(result, 0o755)))
	run(exec.CommandContext(ctx, "git", "archive", "--output", source+".tar", commit))
	run(exec.CommandContext(ctx, "tar", "-x", "-f", source+".tar", "-C", source))
	if binary == "" {
		log.Printf("building %s", commit)
		binary = filepath.Join(work, "deliberd")
		run(exec.CommandContext(ctx, "go", "build", "-C", source, "-trimpath", "-o", binary, "./cmd/deliberd"))
	}
	pack(filepath.Join(source, "internal", "demo", "testdata"), result, releases.Demo)
	r := release{binary: must(filepath.Abs(binary)), first: commit == releases.First}
	for _, name := range r.fixtures() {
		log.Printf("making %s", name)
		dir := filepath.Join(work, name)
		r.makeFixture(ctx, name, dir)
		pack(dir, result, name)
	}
	check(os.WriteFile(filepath.Join(result, releases.ManifestFile), must(releases.Manifest(os.DirFS(result))), 0o644))
	lists := must(surface.Read(ctx, surface.Binary(r.binary)))
	if out == defaultOut {
		freezeAPI(ctx, commit, source)
	}
	log.Printf("writing %s", target)
	listDir := filepath.Join(out, "..", "surface", "testdata")
	check(os.MkdirAll(listDir, 0o755))
	check(lists.Freeze(listDir, commit))
	return os.CopyFS(target, os.DirFS(result))
}

// freezeAPI adds the release's Go API to those that internal/apicheck guards, unless it is there.
func freezeAPI(ctx context.Context, commit, source string) {
	path := filepath.Join("internal", "apicheck", "testdata", commit+".api")
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		log.Printf("writing %s", path)
		run(exec.CommandContext(ctx, "go", "run", "./internal/apicheck", "-freeze", commit, "-src", source))
	}
}

func pack(dir, into, name string) {
	var archive bytes.Buffer
	check(releases.Pack(&archive, os.DirFS(dir)))
	check(os.WriteFile(filepath.Join(into, name+releases.Extension), archive.Bytes(), 0o644))
}

// run returns the output of a command that must succeed.
func run(cmd *exec.Cmd) string {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}
