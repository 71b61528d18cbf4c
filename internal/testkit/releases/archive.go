package releases

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"strconv"

	"github.com/klauspost/compress/zstd"
)

// sizeRecord is the PAX record with a file's full size. Databases, journals and the
// reserve end in megabytes of zeros, which an archive leaves out.
const sizeRecord = "DELIBERD.size"

// Pack writes the files and directories of dir as an archive.
func Pack(w io.Writer, dir fs.FS) error {
	// The window spans the whole archive, so that what all nodes hold is stored once.
	z, err := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedBestCompression), zstd.WithWindowSize(16<<20))
	if err != nil {
		return err
	}
	out := tar.NewWriter(z)
	err = fs.WalkDir(dir, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if entry.IsDir() {
			return out.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: name + "/", Mode: 0o700})
		}
		content, err := fs.ReadFile(dir, name)
		if err != nil {
			return err
		}
		kept := bytes.TrimRight(content, "\x00")
		size := map[string]string{sizeRecord: strconv.Itoa(len(content))}
		if err := out.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(kept)), PAXRecords: size}); err != nil {
			return err
		}
		_, err = out.Write(kept)
		return err
	})
	return errors.Join(err, out.Close(), z.Close())
}

// extract is the reverse of Pack. The zeros at a file's end become a hole.
func extract(r io.Reader, dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	z, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return err
	}
	defer z.Close()
	for in := tar.NewReader(z); ; {
		h, err := in.Next()
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
		case h.Typeflag == tar.TypeDir:
			err = root.MkdirAll(h.Name, 0o700)
		default:
			err = extractFile(root, h, in)
		}
		if err != nil {
			return err
		}
	}
}

func extractFile(root *os.Root, h *tar.Header, content io.Reader) error {
	size, err := strconv.ParseInt(h.PAXRecords[sizeRecord], 10, 64)
	if err != nil {
		return err
	}
	f, err := root.OpenFile(h.Name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Truncate(size), f.Close())
}
