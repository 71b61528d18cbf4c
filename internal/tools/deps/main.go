// Command deps writes cmd/deliberd/dependencies.txt, the packages of other modules that the program links. A new
// dependency therefore shows in review. `go generate ./...` runs it, and its test fails if the list is out of date.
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
	list, err := dependencies()
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(root, listFile), []byte(list), 0o644); err != nil {
		return fmt.Errorf("write %s: %w", listFile, err)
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
