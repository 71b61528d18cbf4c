//go:build linux

package check

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var buildContext = flag.String("context", "", "a clone of the repository, which the build may change")

// image is what the Containerfile describes.
type image struct {
	root, user, workdir  string
	env, entrypoint, cmd []string
}

// sh runs a command line with arguments, and fails the test if it fails.
func sh(t *testing.T, line string, args ...string) string {
	t.Helper()
	cmd := exec.Command("sh", append([]string{"-ec", line, "sh"}, args...)...)
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s%s", line, args, err, out, &errs)
	}
	return string(out)
}

func read(t *testing.T, name string) string {
	t.Helper()
	if *buildContext == "" || os.Getpid() != 1 {
		t.Skip("run .ci/packages containers")
	}
	text, err := os.ReadFile(filepath.Join(*buildContext, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// buildImage carries out the Containerfile. This machine stands in for the Go image,
// with the clone as its working directory, and its static BusyBox for the final base image.
func buildImage(t *testing.T) image {
	t.Helper()
	img := image{root: t.TempDir(), env: []string{"PATH=/usr/bin:/bin"}}
	var building bool
	var source string
	for line := range strings.Lines(read(t, "Containerfile")) {
		instruction, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch words := strings.Fields(rest); {
		case instruction == "" || instruction[0] == '#' || instruction == "VOLUME" || instruction == "EXPOSE":
		case instruction == "FROM":
			if building = strings.HasPrefix(rest, "golang:"); !building {
				sh(t, `chmod 755 "$1"; mkdir "$1/bin"; cp /bin/busybox "$1/bin"; chroot "$1" /bin/busybox --install -s /bin`, img.root)
			}
		case building && instruction == "WORKDIR":
			source = rest
		case building && instruction == "COPY" && rest == ". .":
		case building && instruction == "RUN":
			sh(t, `cd "$1"; `+rest, *buildContext)
		case instruction == "COPY" && words[0] == "--from=build":
			sh(t, `mkdir -p "$(dirname "$2")"; cp "$1" "$2"`, strings.Replace(words[1], source+"/", *buildContext+"/", 1), img.root+words[2])
		case instruction == "RUN":
			sh(t, `chroot "$1" /bin/sh -c "$2"`, img.root, rest)
		default:
			img.configure(t, instruction, rest)
		}
	}
	return img
}

func (img *image) configure(t *testing.T, instruction, rest string) {
	t.Helper()
	var err error
	switch instruction {
	case "USER":
		img.user = rest
	case "WORKDIR":
		img.workdir = rest
	case "ENV":
		img.env = append(img.env, strings.Fields(rest)...)
	case "ENTRYPOINT":
		err = json.Unmarshal([]byte(rest), &img.entrypoint)
	case "CMD":
		err = json.Unmarshal([]byte(rest), &img.cmd)
	default:
		t.Fatalf("this test cannot carry out %s %s", instruction, rest)
	}
	if err != nil {
		t.Fatalf("%s %s: %v", instruction, rest, err)
	}
}

func TestTheImageRunsANodeWithItsDefaults(t *testing.T) {
	m := newMachine(t)
	c := m.create(spec{name: "alone", mounts: []mount{{m.volume("data", m.workdir), m.workdir, false}}})
	m.connect()
	c.await(`"cluster_id"`, append(m.entrypoint, "init", "--json")...)
	c.start(append(m.entrypoint, m.cmd...))
	c.await(`"ready":true`, "deliberd", "status", "--json")
	if out := c.await(`"running":true`, "deliberd", "doctor", "--json"); strings.Contains(out, `"problem"`) {
		t.Error(out)
	}
}
