package toolcmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

const maxShebang = 256 // bytes of a script's first line that Linux reads

// checkInterpreter fails for a script whose #! line cannot work. The system would report that
// only at the start, after the approval, and as if the script itself were missing.
func checkInterpreter(name, program string) error {
	words := shebang(program)
	if len(words) == 0 || runtime.GOOS == "windows" {
		return nil
	}
	interpreter := words[0]
	_, err := os.Stat(interpreter)
	missing := errors.Is(err, fs.ErrNotExist)
	throughEnv := filepath.Base(interpreter) == "env" && len(words) == 2 && !strings.HasPrefix(words[1], "-")
	switch {
	case missing && strings.HasSuffix(interpreter, "\r"), throughEnv && strings.HasSuffix(words[1], "\r"):
		return &cli.UsageError{
			Message: fmt.Sprintf("cannot run %s: its #! line ends with a Windows line ending (CRLF)", name),
			Fix:     "convert the file's line endings to LF, for example with dos2unix",
		}
	case missing:
		return &cli.UsageError{
			Message: fmt.Sprintf("cannot run %s: its interpreter %s does not exist", name, interpreter),
			Fix:     "install the interpreter, or correct the script's #! line",
		}
	}
	return nil
}

// shebang returns the words of a script's #! line. Any other file, or an unreadable one, has none.
func shebang(program string) []string {
	if info, err := os.Stat(program); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	f, err := os.Open(program)
	if err != nil {
		return nil
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, maxShebang))
	line, _, whole := strings.Cut(string(head), "\n")
	if err != nil || !whole || !strings.HasPrefix(line, "#!") {
		return nil
	}
	return strings.FieldsFunc(line[2:], func(r rune) bool { return r == ' ' || r == '\t' })
}
