package process

import (
	"fmt"
	"os"
	"strings"
)

func describe(pid int) (name string, parent int, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return "", 0, err
	}
	_, rest, _ := strings.Cut(string(text), "(")
	end := max(0, strings.LastIndexByte(rest, ')')) // the name may have one too
	var state string
	_, err = fmt.Sscanf(rest[end:], ") %s %d", &state, &parent)
	return rest[:end], parent, err
}
