package dumps

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"

	"github.com/klauspost/compress/zstd"
)

// A dump's file states the length of its stream, so that the size can be signed without reading it all.

// A dump's file is the state's stream, compressed with Zstandard. It begins with a
// skippable frame that holds the stream's length. Data format 2 stored the stream as it is.
const (
	dumpMagic  = "\x50\x2a\x4d\x18\x08\x00\x00\x00"
	dumpHeader = len(dumpMagic) + 8
	dumpWindow = 1 << 20
)

// WriteStream fills an empty file with the stream that write produces.
func WriteStream(f *os.File, write func(io.Writer) error) error {
	z, err := zstd.NewWriter(io.NewOffsetWriter(f, int64(dumpHeader)),
		zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1),
		zstd.WithWindowSize(dumpWindow), zstd.WithEncoderCRC(false))
	if err != nil {
		return err
	}
	counted := &countingWriter{Writer: z}
	if err = errors.Join(write(counted), z.Close()); err != nil {
		return err
	}
	_, err = f.WriteAt(binary.BigEndian.AppendUint64([]byte(dumpMagic), counted.n), 0)
	return err
}

// dumpSize is the length of the stream in a dump's file; 0 if it cannot be read.
func dumpSize(path string) (size uint64) {
	f, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer f.Close()
	_ = ReadStream(f, func(_ io.Reader, n int64) error { // on an error the size stays 0
		size = uint64(n)
		return nil
	})
	return size
}

type countingWriter struct {
	io.Writer
	n uint64
}

func (c *countingWriter) Write(p []byte) (int, error) {
	c.n += uint64(len(p))
	return c.Writer.Write(p)
}

// ReadStream passes the stream in a dump's file and its length to use.
func ReadStream(f *os.File, use func(stream io.Reader, size int64) error) error {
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
