//go:build linux

package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// column is the results for one directory.
type column struct {
	decisions int
	dir       string
	rows      []row
}

type row struct {
	name  string
	value float64
}

func (c *column) add(name string, value float64) { c.rows = append(c.rows, row{name, value}) }

// measureDisk counts the allocated blocks of all files but the reserve.
// disk is the allocated bytes of a directory: of "all" files, and of "state.db", "dumps", "archive" and "raft".
type disk map[string]float64

func diskOf(dir string) (disk, error) {
	sizes := disk{}
	return sizes, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		var stat syscall.Stat_t
		if err != nil || d.IsDir() || d.Name() == "reserve" {
			return err
		}
		err = syscall.Stat(path, &stat)
		sizes["all"] += float64(stat.Blocks) * 512
		for _, part := range []string{"state.db", "dumps", "archive", "raft"} {
			if strings.Contains(strings.TrimPrefix(path, dir), "/"+part) {
				sizes[part] += float64(stat.Blocks) * 512
			}
		}
		return err
	})
}

func (c *column) measureDisk() error {
	sizes, err := diskOf(c.dir)
	perDecision := float64(c.decisions) * 1000
	c.add("state.db, kB a decision", sizes["state.db"]/perDecision)
	c.add("signed snapshots, kB a decision", sizes["dumps"]/perDecision)
	c.add("all files, kB a decision", sizes["all"]/perDecision)
	c.add("Raft log, MB", sizes["raft"]/1e6)
	return err
}

// setCached reads the state's file into the page cache, or drops it from there. Some hosts
// drop idle pages within a minute, however much memory is free.
func (c *column) setCached(cached bool) error {
	file, err := os.Open(filepath.Join(c.dir, "node1", "state.db"))
	if err != nil {
		return err
	}
	defer file.Close()
	if !cached {
		return unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED)
	}
	_, err = io.Copy(io.Discard, file)
	return err
}

// child is this program with -serve.
type child struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Reader
}

// spawn starts a column's node in a process of its own, and times that until it is ready.
func (c *column) spawn(what string) (*child, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	ch := &child{cmd: exec.Command(self, "-serve", c.dir)}
	ch.cmd.Stderr = os.Stderr
	out, err := ch.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if ch.in, err = ch.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	ch.out = bufio.NewReader(out)
	began := time.Now()
	if err := ch.cmd.Start(); err != nil {
		return nil, err
	}
	cpu, err := ch.read()
	if err != nil {
		return nil, errors.Join(err, ch.stop())
	}
	c.add(what+", s", time.Since(began).Seconds())
	c.add(what+", CPU s", cpu.Seconds())
	return ch, nil
}

func (ch *child) read() (took time.Duration, err error) {
	_, err = fmt.Fscanln(ch.out, &took)
	return took, err
}

func (ch *child) time(operation int) (time.Duration, error) {
	fmt.Fprintln(ch.in, operation) // if that fails, so does the read
	return ch.read()
}

func (ch *child) stop() error { return errors.Join(ch.in.Close(), ch.cmd.Wait()) }

// kill ends the process after a write, and returns its peak resident memory, mapped files included.
func (ch *child) kill() (mib float64, err error) {
	_, err = ch.time(0)
	status, unread := os.ReadFile(fmt.Sprintf("/proc/%d/status", ch.cmd.Process.Pid))
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	_, unparsed := fmt.Sscan(rest, &mib)
	err = errors.Join(err, unread, unparsed, ch.cmd.Process.Kill())
	_ = ch.cmd.Wait() // it reports the signal
	return mib / 1024, err
}

// measureNodes runs all nodes at once. A node that an error leaves behind ends with its input.
func measureNodes(columns []*column, o options) error {
	var children []*child
	for _, c := range columns {
		if err := c.setCached(!o.cold); err != nil {
			return err
		}
		ch, err := c.spawn("start to ready")
		if err != nil {
			return err
		}
		children = append(children, ch)
	}
	for n := range operations {
		for i := 0; i < len(columns) && !o.cold; i++ {
			if err := columns[i].setCached(true); err != nil {
				return err
			}
		}
		if err := alternate(columns, children, n, o.rounds); err != nil {
			return err
		}
	}
	for i, c := range columns {
		peak, err := children[i].kill()
		if c.add("peak resident memory, MiB", peak); err != nil {
			return err
		}
	}
	for _, c := range columns {
		ch, err := c.spawn("start to ready after kill -9")
		if err != nil {
			return err
		}
		if err := ch.stop(); err != nil {
			return err
		}
	}
	return nil
}

// alternate times an operation in the order A B B A, and records the medians.
func alternate(columns []*column, children []*child, operation, rounds int) error {
	times := make([][]time.Duration, len(columns))
	for round := range rounds {
		for i := range columns {
			if round%2 == 1 {
				i = len(columns) - 1 - i
			}
			took, err := children[i].time(operation)
			if err != nil {
				return err
			}
			times[i] = append(times[i], took)
		}
	}
	for i, c := range columns {
		slices.Sort(times[i])
		c.add(operations[operation].name+", ms", times[i][rounds/2].Seconds()*1000)
	}
	return nil
}

// report writes a Markdown table, with the ratio of the last column to the first.
func report(w io.Writer, columns []*column) {
	fmt.Fprint(w, "| decisions |")
	for _, c := range columns {
		fmt.Fprintf(w, " %d |", c.decisions)
	}
	fmt.Fprintf(w, " ratio |\n|%s\n", strings.Repeat("---|", len(columns)+2))
	for i, first := range columns[0].rows {
		fmt.Fprintf(w, "| %s |", first.name)
		for _, c := range columns {
			fmt.Fprintf(w, " %.3g |", c.rows[i].value)
		}
		if first.value > 0 {
			fmt.Fprintf(w, " %.2f", columns[len(columns)-1].rows[i].value/first.value)
		}
		fmt.Fprintln(w, " |")
	}
}
