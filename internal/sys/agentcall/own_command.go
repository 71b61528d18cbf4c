package agentcall

import (
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

// IsDeliberd reports whether a command's first word names this program.
func IsDeliberd(program string) bool {
	return strings.TrimSuffix(protect.Fold(filepath.Base(program)), ".exe") == "deliberd"
}

// OwnSubcommand returns the index of the top-level command in a command line of deliberd, or 0 if it has none.
// A test of the program compares this with its own parser, for every flag.
func OwnSubcommand(words []string) int {
	for i := 1; i < len(words); i++ {
		switch word := words[i]; {
		case word == "--":
			return 0
		case word == "":
		case !strings.HasPrefix(word, "-"):
			return i
		case takesNextWord(word):
			i++
		}
	}
	return 0
}

// takesNextWord reports whether a flag before the top-level command is followed by its value.
func takesNextWord(flag string) bool {
	if strings.Contains(flag, "=") || flag == "--json" {
		return false
	}
	return strings.HasPrefix(flag, "--") || len(flag) == 2
}
