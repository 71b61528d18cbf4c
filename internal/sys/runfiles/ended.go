package runfiles

// A person often writes files between an agent's last command and their next prompt. The hook is not told when that
// command has ended, but the transcripts of Claude Code and Codex say so.

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"slices"
	"time"
)

const maxTranscript = 256 << 10 // bytes at its end that are read

// LastResult returns when a transcript got its last result of a tool, or else zero.
func LastResult(transcript string) time.Time {
	for _, line := range slices.Backward(bytes.Split(endOf(transcript, maxTranscript), []byte("\n"))) {
		var record struct{ Timestamp time.Time }
		isResult := bytes.Contains(line, []byte(`"tool_result"`)) || bytes.Contains(line, []byte(`_call_output"`))
		if isResult && json.Unmarshal(line, &record) == nil {
			return record.Timestamp.Add(time.Millisecond) // it is rounded down
		}
	}
	return time.Time{}
}

// endOf returns the last bytes of a regular file.
func endOf(file string, limit int64) []byte {
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	f, err := os.Open(file)
	if err != nil {
		return nil
	}
	defer f.Close()
	text, _ := io.ReadAll(io.NewSectionReader(f, max(0, info.Size()-limit), limit)) // a torn line is skipped
	return text
}
