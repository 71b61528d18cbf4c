package raftpath

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"

	"github.com/klauspost/compress/zstd"

	"github.com/deliberd/deliberd/store"
)

// A dump's file is the state's stream, compressed with Zstandard. It begins with a
// skippable frame that holds the stream's length. Data format 2 stored the stream as it is.
const (
	dumpMagic  = "\x50\x2a\x4d\x18\x08\x00\x00\x00"
	dumpHeader = len(dumpMagic) + 8
	dumpWindow = 1 << 20
)

// writeDump fills an empty file, and returns the hash of the stream.
func writeDump(f *os.File, snapshot *store.Snapshot) (store.Sum, error) {
	z, err := zstd.NewWriter(io.NewOffsetWriter(f, int64(dumpHeader)),
		zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(dumpWindow), zstd.WithEncoderCRC(false))
	if err != nil {
		return store.Sum{}, err
	}
	counted := &countingWriter{Writer: z}
	sum, err := snapshot.Stream(counted)
	if err = errors.Join(err, z.Close()); err != nil {
		return sum, err
	}
	_, err = f.WriteAt(binary.BigEndian.AppendUint64([]byte(dumpMagic), counted.n), 0)
	return sum, err
}

type countingWriter struct {
	io.Writer
	n uint64
}

func (c *countingWriter) Write(p []byte) (int, error) {
	c.n += uint64(len(p))
	return c.Writer.Write(p)
}

// readDump passes the stream in a dump's file and its length to use.
func readDump(f *os.File, use func(stream io.Reader, size int64) error) error {
	r := bufio.NewReader(f)
	header, err := r.Peek(dumpHeader)
	if err != nil {
		return err
	}
	if !bytes.HasPrefix(header, []byte(dumpMagic)) {
		info, err := f.Stat()
		if err != nil {
			return err
		}
		return use(r, info.Size())
	}
	size := int64(binary.BigEndian.Uint64(header[len(dumpMagic):]))
	z, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(dumpWindow))
	if err != nil {
		return err
	}
	defer z.Close()
	return use(z, size)
}
