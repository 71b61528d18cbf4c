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

var against = flag.String("against", "", "for BenchmarkStart and BenchmarkIdle: the absolute path of another deliberd program to compare with")

// BenchmarkStart measures `deliberd version`, and a hook call that the starting policy allows. With
// -against it runs both programs in turn, and reports the ratios of their median times:
//
//	go test ./cmd/deliberd -run '^$' -bench '^BenchmarkStart$' -benchtime 300x -against /path/to/deliberd
//
// On a busy machine, only the CPU times are meaningful.
func BenchmarkStart(b *testing.B) {
	home := b.TempDir()
	programs := []string{buildProgram(b)}
	if *against != "" {
		programs = append(programs, *against)
	}
	start := startIn(b, home)
	installer := programs[len(programs)-1] // this build reads what an earlier one writes
	start(b, installer, "", "hook", "install", "claude-code", "--person", "kim", "--http", fmt.Sprint("127.0.0.1:", freeport.Find(b)))
	start(b, installer, "", "gate", "stop") // an allowed call needs no node
	_, hookArgs, _ := strings.Cut(installedHook(b, filepath.Join(home, ".claude/settings.json")), " hook run ")
	call := deferredCall(home)

	for _, args := range [][]string{{"version"}, strings.Fields("hook run " + hookArgs)} {
		b.Run(args[0], func(b *testing.B) {
			walls, cpus := make([][]time.Duration, len(programs)), make([][]time.Duration, len(programs))
			for b.Loop() {
				for i, program := range programs {
					wall, cpu := start(b, program, call, args...)
					walls[i], cpus[i] = append(walls[i], wall), append(cpus[i], cpu)
				}
			}
			b.ReportMetric(0, "ns/op") // it would be the sum for both programs
			reportMedians(b, "wall", walls)
			reportMedians(b, "cpu", cpus)
		})
	}
}

// BenchmarkActivity compares a deferred call's hook with one under `activity: off`, in turn and with the
// local node running, so that senders start as in daily use:
//
//	go test ./cmd/deliberd -run '^$' -bench '^BenchmarkActivity$' -benchtime 300x
func BenchmarkActivity(b *testing.B) {
	home, program := b.TempDir(), buildProgram(b)
	start := startIn(b, home)
	start(b, program, "", "hook", "install", "claude-code", "--person", "kim", "--http", fmt.Sprint("127.0.0.1:", freeport.Find(b)))
	defer start(b, program, "", "gate", "stop")
	_, with, _ := strings.Cut(installedHook(b, filepath.Join(home, ".claude/settings.json")), " hook run ")
	policies := filepath.Join(home, ".local/share/deliberd/gate/policies")
	text := append(must(os.ReadFile(filepath.Join(policies, "hook.yaml"))), "activity: off\n"...)
	if err := os.WriteFile(filepath.Join(policies, "off.yaml"), text, 0o600); err != nil {
		b.Fatal(err)
	}
	walls, cpus := make([][]time.Duration, 2), make([][]time.Duration, 2)
	for b.Loop() {
		for i, flags := range []string{with, strings.Replace(with, "hook.yaml", "off.yaml", 1)} {
			wall, cpu := start(b, program, deferredCall(home), strings.Fields("hook run "+flags)...)
			walls[i], cpus[i] = append(walls[i], wall), append(cpus[i], cpu)
		}
	}
	b.ReportMetric(0, "ns/op")
	reportMedians(b, "wall", walls)
	reportMedians(b, "cpu", cpus)
}

// buildProgram links the program, because the test binary initializes more.
func buildProgram(b *testing.B) string {
	program := filepath.Join(b.TempDir(), "deliberd")
	if out, err := exec.Command("go", "build", "-o", program, ".").CombinedOutput(); err != nil {
		b.Fatalf("build the program: %v: %s", err, out)
	}
	return program
}

// startIn makes a project in a home directory, and returns what runs a program there and times it.
func startIn(b *testing.B, home string) func(b *testing.B, program, input string, args ...string) (wall, cpu time.Duration) {
	if err := os.Mkdir(filepath.Join(home, "project"), 0o700); err != nil {
		b.Fatal(err)
	}
	return func(b *testing.B, program, input string, args ...string) (wall, cpu time.Duration) {
		cmd := exec.Command(program, args...)
		cmd.Dir, cmd.Stdin = filepath.Join(home, "project"), strings.NewReader(input)
		cmd.Env = []string{"HOME=" + home, "USER=kim", "PATH=" + os.Getenv("PATH")}
		began := time.Now()
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%s %s: %v: %s", program, args, err, out)
		}
		return time.Since(began), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
}

func deferredCall(home string) string {
	return string(must(json.Marshal(map[string]any{
		"session_id": "s", "cwd": filepath.Join(home, "project"), "hook_event_name": "PreToolUse",
		"tool_name": "Bash", "tool_input": map[string]string{"command": "git status"},
	})))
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
