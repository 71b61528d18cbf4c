package cli

import (
	"os"
	"testing"
)

func TestAnExportToATerminalIsEscaped(t *testing.T) {
	terminal, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Skip("no pseudo-terminal: ", err)
	}
	defer terminal.Close()
	a := &App{Out: Screen(terminal)}
	if _, escapes := a.Export().(*screen); !escapes {
		t.Errorf("an export goes to the terminal through %T", a.Export())
	}
}
