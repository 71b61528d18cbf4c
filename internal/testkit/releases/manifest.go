package releases

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
)

// Manifest lists the checksums of a release's files, in the format of sha256sum.
func Manifest(release fs.FS) ([]byte, error) {
	entries, err := fs.ReadDir(release, ".")
	if err != nil {
		return nil, err
	}
	var manifest []byte
	for _, e := range entries {
		if e.Name() == ManifestFile {
			continue
		}
		content, err := fs.ReadFile(release, e.Name())
		if err != nil {
			return nil, err
		}
		manifest = fmt.Appendf(manifest, "%x  %s\n", sha256.Sum256(content), e.Name())
	}
	return manifest, nil
}
