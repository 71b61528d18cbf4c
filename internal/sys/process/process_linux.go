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

func arguments(pid int) []string {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	if err != nil {
		return nil
	}
	return strings.Split(strings.TrimSuffix(string(text), "\x00"), "\x00")
}
