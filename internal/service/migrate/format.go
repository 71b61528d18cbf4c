package migrate

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

// Format is the data format that this build reads and writes.
const Format = 3

// FormatFile holds the format as a decimal number on one line.
const FormatFile = "format"

// Codes of this package's refusals.
const (
	CodeFormatNewer   = "data_format_newer"   // a later release wrote the data directory
	CodeFormatInvalid = "data_format_invalid" // the format file holds no format number
)

// Recorded returns the format that dir records, or 0 if it records none: the first
// two releases wrote no format file. A format above [Format] is refused.
func Recorded(dir string) (int, error) {
	path := filepath.Join(dir, FormatFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	format, ok := parse(string(text))
	if !ok {
		return 0, machine.Refuse(CodeFormatInvalid, "write into it the data format that \"deliberd version\" prints for the build that last ran this node",
			"%s should hold a data format number, but holds %.40q", path, text)
	}
	if format > Format {
		return 0, machine.Refuse(CodeFormatNewer, "install the release that last ran this node, or a later one; nothing was changed",
			"%s has data format %d, and this build reads formats up to %d", dir, format, Format).With("format", format)
	}
	return format, nil
}

// parse accepts what an editor may add around the number: a byte order mark and white space.
func parse(text string) (format int, ok bool) {
	n, err := strconv.ParseUint(strings.TrimSpace(strings.TrimPrefix(text, "\ufeff")), 10, 31)
	return int(n), err == nil && n > 0
}

// Record durably notes that dir has the format of this build.
func Record(dir string) error {
	return disk.Replace(filepath.Join(dir, FormatFile), []byte(strconv.Itoa(Format)+"\n"))
}
