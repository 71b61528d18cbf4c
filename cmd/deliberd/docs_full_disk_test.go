//go:build e2e

package main

import (
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/smalldisk"
)

func TestFourNodesRecoverFromAFullDiskByTheGuide(t *testing.T) {
	t.Parallel()
	const pages = "cmd/deliberd/testdata/pages/"
	env := func(t *testing.T) []string { return []string{"DISK=" + smalldisk.Mount(t, 300<<20)} }
	out := followIn(t, env, pages+"fill-disk.md", "docs/guide/full-disk.md", pages+"after-full-disk.md")
	wantWords(t, out, "operators can still revoke", "or archive and run `deliberd retention compact`", "(folder_in_use)",
		"archived 20 decisions", "lab/node4/state.db from", "ben/afterwards")
}
