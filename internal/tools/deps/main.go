// Command deps writes the files that follow from go.mod and the program's imports:
//
//   - cmd/deliberd/dependencies.txt, the packages of other modules that the program links. A new
//     dependency therefore shows in review.
//   - internal/thirdparty/jsonschema, a copy of the JSON Schema library that does no work at start.
//
// `go generate ./...` runs it, and its tests fail if either is out of date.
package main

//go:generate go run .

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// root is the module's directory, seen from this package, where go generate and go test run.
const root = "../../.."

func main() {
	if err := generate(); err != nil {
		fmt.Fprintln(os.Stderr, "deps:", err)
		os.Exit(1)
	}
}

func generate() error {
	files, err := patchedSchemaLibrary()
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(root, schemaCopy)); err != nil {
		return fmt.Errorf("remove the old copy: %w", err)
	}
	for name, content := range files {
		if err := write(filepath.Join(schemaCopy, name), content); err != nil {
			return err
		}
	}
	list, err := dependencies()
	if err != nil {
		return err
	}
	return write(listFile, []byte(list))
}

func write(name string, content []byte) error {
	path := filepath.Join(root, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("create the directory of %s: %w", name, err)
	}
	if err := os.WriteFile(path, content, 0o644); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	return nil
}

// goList runs `go list` in the module's directory, with further environment variables.
func goList(env []string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.Command("go", append([]string{"list"}, args...)...)
	cmd.Dir, cmd.Env, cmd.Stderr = root, append(os.Environ(), env...), &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("run go list: %w: %s", err, &stderr)
	}
	return string(out), nil
}
