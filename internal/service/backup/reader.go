package backup

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/machine"
)

// Reader reads the state's stream of a backup, and then its archive files.
type Reader struct {
	*bufio.Reader
	header  []byte
	archive hash.Hash // of what Files has read; nil in format 1
}

// Open skips to the state in a backup, which may be compressed, and checks nothing else. It
// refuses with bad_backup.
func Open(source io.Reader) (*Reader, error) {
	plain, err := decompress(bufio.NewReader(source))
	if err != nil {
		return nil, bad(err)
	}
	r := &Reader{Reader: bufio.NewReaderSize(plain, 32<<10)}
	start := make([]byte, len(magic))
	n, _ := io.ReadFull(r, start) // if it ends here, it has no header
	if string(start) == magicArchive {
		r.archive = sha256.New()
	} else if !strings.HasPrefix(magic, string(start[:n])) {
		return nil, bad(fmt.Errorf("it does not start with %q or %q", strings.TrimSpace(magic), strings.TrimSpace(magicArchive)))
	}
	if r.header, err = readField(r, maxHeader); err != nil {
		return nil, bad(fmt.Errorf("its header: %w", err))
	}
	return r, nil
}

// otherCompressions are the first bytes of formats that are not read.
var otherCompressions = map[string]string{"\xfd7zXZ\x00": "xz", "BZh": "bzip2", "\x04\x22\x4d\x18": "lz4", "PK\x03\x04": "zip", "7z\xbc\xaf": "7z", "LZIP": "lzip"}

func decompress(r *bufio.Reader) (io.Reader, error) {
	peeked, _ := r.Peek(8) // the next read meets the error again
	start := string(peeked)
	switch {
	case strings.HasPrefix(start, "\x1f\x8b"):
		return gzip.NewReader(r)
	case strings.HasPrefix(start, "\x28\xb5\x2f\xfd"), strings.HasPrefix(start, "\x50\x2a\x4d\x18"): // pzstd begins with a skippable frame
		return zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(128<<20)) // which starts no goroutine
	}
	for prefix, name := range otherCompressions {
		if strings.HasPrefix(start, prefix) {
			return nil, machine.Refuse(CodeBadBackup, "unpack it first; only gzip and zstd are read directly", "the file is compressed with %s", name)
		}
	}
	return r, nil
}

var errShort = errors.New("it ends early")

func readField(r io.Reader, limit uint32) ([]byte, error) {
	var size uint32
	if binary.Read(r, binary.BigEndian, &size) != nil {
		return nil, errShort
	} else if size > limit {
		return nil, fmt.Errorf("it has %d bytes, more than %d", size, limit)
	}
	text, err := io.ReadAll(io.LimitReader(r, int64(size)))
	if err == nil && len(text) < int(size) {
		err = errShort
	}
	return text, err
}

// Files checks the archive files that follow the state against the segments that it has logged,
// and passes them to keep, one at a time. It returns the segments that have no file. It refuses
// with bad_backup, or errs as keep does.
func (r *Reader) Files(segments []retention.Logged, keep func(retention.Logged, *archivefile.File) error) (needs []retention.Logged, err error) {
	if r.archive == nil {
		return segments, nil
	}
	for _, logged := range segments {
		var file *archivefile.File
		text, err := readField(io.TeeReader(r, r.archive), archivefile.MaxSize)
		if err == nil && len(text) > 0 {
			file, err = archivefile.ReadLogged(bytes.NewReader(text), logged.Archived, archivefile.MaxSize)
		}
		if err != nil {
			return nil, bad(fmt.Errorf("archive file %d: %v", logged.Segment, err))
		} else if file == nil {
			needs = append(needs, logged)
		} else if err := keep(logged, file); err != nil {
			return nil, err
		}
	}
	return needs, nil
}

// Header decodes the backup's header, which nothing has verified.
func (r *Reader) Header() (h Header, _ error) {
	err := h.decode(r.header)
	return h, err
}
