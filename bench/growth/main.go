//go:build linux

// Growth measures how a lone node's disk, memory, start and latencies depend on the number
// of stored decisions. It fills a directory for each number through the node's ordinary
// write path, as far as that is not done yet, and compares the directories. See docs/reference/deployment.md.
//
//	go run ./bench/growth -dir /var/tmp/growth 100000 1000000
//
// It fills a single node with signed actions, by default from 256 clients and with 98% Agora, 1% ACP and 1% Deliberatic
// decisions. That takes about 1.3 ms of CPU time a decision. It continues an interrupted fill, and reuses a complete
// one. Responses are kept for 20 seconds instead of an hour, so that a short fill reaches the steady state. Disk
// figures are allocated blocks.
//
// A proof reads the lowest nine levels of the log's tree from the store. The node loads the others in the background,
// and keeps fewer than 2¹⁷ hashes of them. From 2²⁵ leaves on, each doubling leaves one more level on disk.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

type options struct {
	dir, kind       string
	clients, rounds int
	diskOnly, cold  bool
	serve           string
	retain          time.Duration
}

func main() {
	var o options
	flag.StringVar(&o.dir, "dir", "", "directory that keeps the data directories (required)")
	flag.StringVar(&o.kind, "kind", mixed, "decisions to store: agora, acp, deliberatic, bounce, or mixed (98% agora, 1% acp, 1% deliberatic)")
	flag.IntVar(&o.clients, "clients", 256, "concurrent writers while filling")
	flag.IntVar(&o.rounds, "rounds", 300, "measurements of each operation")
	flag.BoolVar(&o.diskOnly, "disk", false, "report only the disk")
	flag.BoolVar(&o.cold, "cold", false, "start the nodes with their state out of the page cache, instead of reading it in before each operation")
	flag.DurationVar(&o.retain, "retain", 0, "archive decisions at this age, and report how the disk grows from one number of decisions to a second")
	flag.StringVar(&o.serve, "serve", "", "internal: run the node of this directory, and time the operations named on standard input")
	flag.Parse()
	if err := run(context.Background(), o, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "growth:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options, sizes []string) error {
	if o.serve != "" {
		return serve(ctx, o.serve, os.Stdin, os.Stdout)
	}
	if o.dir == "" || len(sizes) == 0 || decisions[o.kind] == nil || o.clients < 1 || o.rounds < 1 {
		return errors.New("give -dir and the numbers of decisions; -h lists the flags")
	}
	if o.retain > 0 {
		var from, to int
		if n, _ := fmt.Sscan(strings.Join(sizes, " "), &from, &to); n < 2 || from < 1 || to <= from {
			return errors.New("-retain needs two ascending numbers of decisions")
		}
		return measureRetention(ctx, o, from, to)
	}
	var columns []*column
	for _, size := range sizes {
		n, err := strconv.Atoi(size)
		if err != nil || n < 1 {
			return fmt.Errorf("%q is no number of decisions", size)
		}
		c := &column{decisions: n, dir: filepath.Join(o.dir, fmt.Sprintf("%s-%d-by-%d", o.kind, n, o.clients))}
		if err := errors.Join(fill(ctx, c.dir, o.kind, n, o.clients), c.measureDisk()); err != nil {
			return err
		}
		columns = append(columns, c)
	}
	if !o.diskOnly {
		if err := measureNodes(columns, o); err != nil {
			return err
		}
	}
	report(os.Stdout, columns)
	return nil
}
