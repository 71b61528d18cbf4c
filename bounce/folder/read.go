package folder

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/machine"
)

// Read reads the folder of a run, which another tool may have written and which need not
// have a state.json. No name or link in it leads outside. It refuses with
// invalid_run_folder, or as [bounce.ParseStateFile] does.
func Read(dir string) (bounce.Artifacts, error) {
	a, err := read(dir)
	if _, refused := machine.IsRefusal(err); err != nil && !refused {
		err = machine.Refuse(CodeInvalidRun, "name the directory of one run, with its input, its passes and "+workingFile, "the run in %s cannot be read: %q", dir, err)
	}
	return a, err
}

func read(dir string) (a bounce.Artifacts, err error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return a, err
	}
	defer root.Close()
	if a.State, err = readState(root); err != nil {
		return a, err
	}
	if a.Baseline, err = readFile(root, cmp.Or(a.State.BaselineFile, baselineFile)); err != nil {
		return a, err
	}
	if a.Final, err = readFile(root, cmp.Or(a.State.FinalFile, workingFile)); err != nil {
		return a, err
	}
	for pass := 1; ; pass++ {
		document, err := readFile(root, cleanFile(pass))
		switch {
		case errors.Is(err, fs.ErrNotExist) && pass > len(a.State.Passes):
			return a, nil
		case err != nil:
			return a, err
		case pass > bounce.MaxPasses+1:
			return a, fmt.Errorf("it has more than %d passes and an adjudication", bounce.MaxPasses)
		}
		a.Passes = append(a.Passes, document)
	}
}

func readState(root *os.Root) (bounce.StateFile, error) {
	text, err := readFile(root, stateFile)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return bounce.StateFile{Mode: "bounce-only", Status: "unknown"}, nil
	case err != nil:
		return bounce.StateFile{}, err
	}
	return bounce.ParseStateFile([]byte(text))
}

func readFile(root *os.Root, name string) (string, error) {
	info, err := root.Stat(name)
	if err != nil {
		return "", err
	}
	if !info.Mode().IsRegular() || info.Size() > bounce.MaxOutput {
		return "", fmt.Errorf("%s is not a file of at most %d bytes", name, bounce.MaxOutput)
	}
	text, err := root.ReadFile(name)
	return string(text), err
}
