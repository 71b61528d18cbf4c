package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/freeport"
)

var against = flag.String("against", "", "for BenchmarkStart: the absolute path of another deliberd program to compare with")

// BenchmarkStart measures `deliberd version`, and a hook call that the starting policy allows. With
// -against it runs both programs in turn, and reports the ratios of their median times:
//
//	go test ./cmd/deliberd -run '^$' -bench '^BenchmarkStart$' -benchtime 300x -against /path/to/deliberd
//
// On a busy machine, only the CPU times are meaningful.
func BenchmarkStart(b *testing.B) {
	home := b.TempDir()
	programs := []string{filepath.Join(b.TempDir(), "deliberd")} // not the test binary, which initializes more
	if out, err := exec.Command("go", "build", "-o", programs[0], ".").CombinedOutput(); err != nil {
		b.Fatalf("build the program: %v: %s", err, out)
	}
	if *against != "" {
		programs = append(programs, *against)
	}
	start := func(b *testing.B, program, input string, args ...string) (wall, cpu time.Duration) {
		cmd := exec.Command(program, args...)
		cmd.Dir, cmd.Stdin = filepath.Join(home, "project"), strings.NewReader(input)
		cmd.Env = []string{"HOME=" + home, "USER=kim", "PATH=" + os.Getenv("PATH")}
		began := time.Now()
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%s %s: %v: %s", program, args, err, out)
		}
		return time.Since(began), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	if err := os.Mkdir(filepath.Join(home, "project"), 0o700); err != nil {
		b.Fatal(err)
	}
	installer := programs[len(programs)-1] // this build reads what an earlier one writes
	start(b, installer, "", "hook", "install", "claude-code", "--person", "kim", "--http", fmt.Sprint("127.0.0.1:", freeport.Find(b)))
	start(b, installer, "", "gate", "stop") // an allowed call needs no node
	_, hookArgs, _ := strings.Cut(installedHook(b, filepath.Join(home, ".claude/settings.json")), " hook run ")
	call, _ := json.Marshal(map[string]any{
		"session_id": "s", "cwd": filepath.Join(home, "project"), "hook_event_name": "PreToolUse",
		"tool_name": "Bash", "tool_input": map[string]string{"command": "git status"},
	})

	for _, args := range [][]string{{"version"}, strings.Fields("hook run " + hookArgs)} {
		b.Run(args[0], func(b *testing.B) {
			walls, cpus := make([][]time.Duration, len(programs)), make([][]time.Duration, len(programs))
			for b.Loop() {
				for i, program := range programs {
					wall, cpu := start(b, program, string(call), args...)
					walls[i], cpus[i] = append(walls[i], wall), append(cpus[i], cpu)
				}
			}
			b.ReportMetric(0, "ns/op") // it would be the sum for both programs
			reportMedians(b, "wall", walls)
			reportMedians(b, "cpu", cpus)
		})
	}
}

// reportMedians reports the median time of this build, and if there is another program, its median and the ratio.
func reportMedians(b *testing.B, clock string, times [][]time.Duration) {
	median := func(of []time.Duration) float64 { return slices.Sorted(slices.Values(of))[len(of)/2].Seconds() * 1000 }
	b.ReportMetric(median(times[0]), clock+"-ms")
	if len(times) > 1 {
		b.ReportMetric(median(times[1]), clock+"-ms-against")
		b.ReportMetric(median(times[0])/median(times[1]), clock+"-ratio")
	}
}
