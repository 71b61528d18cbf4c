package toolcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/proof"
)

// proofFiles are where --proof puts the proofs of one run: FILE, FILE.2 and so on.
type proofFiles struct {
	path    string // empty without --proof
	written int
}

// name is the file of the proof with this index, from 0.
func (p *proofFiles) name(i int) string { return p.path + cli.Yes(i > 0, fmt.Sprint(".", i+1)) }

// check fails if the first file cannot be written. It leaves the file as it is.
func (p *proofFiles) check() error {
	if p.path == "" {
		return nil
	}
	if err := tryWriting(p.path); err != nil {
		return &cli.UsageError{
			Message: fmt.Sprintf("cannot write the proof to %s: %v", p.path, cli.RootCause(err)),
			Fix:     "create its directory, or name another file with --proof; nobody has been asked yet",
		}
	}
	return nil
}

func tryWriting(path string) error {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return nil // closing a pipe would end its reader
	}
	if err == nil {
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		return f.Close()
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return nil // a link to a file that does not exist yet
	}
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(path))
}

func (p *proofFiles) write(d *gate.Decision) error {
	if p.path == "" {
		return nil
	}
	if err := os.WriteFile(p.name(p.written), d.Proof.Encode(), 0o644); err != nil {
		return fmt.Errorf("write the proof: %w", err)
	}
	p.written++
	return nil
}

// warnOfEarlierProofs names the files that this run has not replaced, because they could be
// taken for its approval. They are kept, since each may be the only copy.
func (a *app) warnOfEarlierProofs(p *proofFiles) {
	for i := p.written; p.path != "" && holdsProof(p.name(i)); i++ {
		a.Warn(p.name(i) + " is the proof of an earlier run, and says nothing about this one")
	}
}

func holdsProof(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || path == "-" {
		return false
	}
	_, err := cli.ReadWith(input.Source{}, path, proof.Parse)
	return err == nil
}
