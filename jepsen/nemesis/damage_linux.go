package nemesis

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

// A node whose data were changed counts as faulty. It runs for as long as the
// fault lasts, if it can, and is then replaced as its operator is told to do.
const damaging = usesVoters | usesFolder | fatal | faulty

var damage = []Nemesis{
	{Name: "bit-flip", Summary: "Bits flip in a node's state, Raft log or PBFT journal while it is down.", traits: damaging, inject: atRest(flipBits)},
	{Name: "torn-tail", Summary: "A node's state, Raft log or PBFT journal loses the end of its data.", traits: damaging, inject: atRest(tearTail)},
	{Name: "old-backup", Summary: "An earlier copy of a node's data folder is put back.", traits: damaging, inject: restoreBackup},
}

var databases = []string{"state.db", "raft-*/raft.db", "raft-*/raft.wal", "signed.pbft"}

// atRest changes one of a node's files. used is the content up to the last byte that is not zero.
func atRest(change func(in *injection, f *os.File, used []byte) (string, error)) func(*injection) (string, error) {
	return func(in *injection) (string, error) {
		return in.runDamaged(func() (string, error) {
			for _, i := range in.random.Perm(len(databases)) {
				found, _ := fs.Glob(os.DirFS(in.node.Dir), databases[i]) // the pattern is valid
				if len(found) == 0 {
					continue
				}
				path := filepath.Join(in.node.Dir, found[0])
				content, _ := os.ReadFile(path)
				if used := bytes.TrimRight(content, "\x00"); len(used) > 0 {
					f, err := os.OpenFile(path, os.O_WRONLY, 0)
					if err != nil {
						return "", err
					}
					what, err := change(in, f, used)
					return what + " " + found[0], errors.Join(err, f.Close())
				}
			}
			return "", skipped(in.node.Name + " has no data yet")
		})
	}
}

func flipBits(in *injection, f *os.File, used []byte) (string, error) {
	flips := 1 + in.random.IntN(8)
	for range flips {
		at := in.random.IntN(len(used))
		at += slices.IndexFunc(used[at:], func(b byte) bool { return b != 0 }) // not in empty space
		if _, err := f.WriteAt([]byte{used[at] ^ 1<<in.random.IntN(8)}, int64(at)); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("%d bits flipped in", flips), nil
}

func tearTail(in *injection, f *os.File, used []byte) (string, error) {
	lost := 1 + in.random.IntN(min(len(used), 16<<10))
	return fmt.Sprintf("%d bytes torn off", lost), f.Truncate(int64(len(used) - lost))
}

func restoreBackup(in *injection) (string, error) {
	backup, revive := in.node.Dir+".backup", in.node.Kill()
	out, err := exec.Command("cp", "-a", in.node.Dir, backup).CombinedOutput()
	if revive(); err != nil {
		return "", fmt.Errorf("cp: %w: %s", err, out)
	}
	in.wait()
	return in.runDamaged(func() (string, error) {
		return fmt.Sprintf("a folder %v old put back", in.length), errors.Join(os.RemoveAll(in.node.Dir), os.Rename(backup, in.node.Dir))
	})
}

func (in *injection) runDamaged(change func() (what string, err error)) (string, error) {
	revive := in.node.Kill()
	what, err := change()
	if revive(); err != nil {
		return "", err
	}
	in.wait()
	fate := "it did not run"
	if st, err := in.node.Status(in.ctx); err == nil {
		fate = "it ran" + seen(!st.Ready, ", but was not ready")
	}
	replaced, err := replace(in)
	return fmt.Sprintf("%s; %s; %s", what, fate, replaced), err
}
