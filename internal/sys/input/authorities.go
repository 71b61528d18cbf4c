package input

import (
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ErrNoCertificate follows the name of a file that should have a certificate.
var ErrNoCertificate = errors.New("holds no PEM certificate")

// paths splits a list of files that is written like PATH. The name of an existing file is never split.
func paths(list string) []string {
	if _, err := os.Stat(list); err == nil {
		return []string{list}
	}
	return slices.DeleteFunc(filepath.SplitList(list), func(path string) bool { return path == "" })
}

// MapPaths changes each file of a list that is written like PATH.
func MapPaths(list string, change func(string) string) string {
	files := paths(list)
	for i, file := range files {
		files[i] = change(file)
	}
	return strings.Join(files, string(filepath.ListSeparator))
}

// Authorities reads the PEM files of a list that is written like PATH. It returns the system's
// certificates together with theirs, and their joined text.
func Authorities(list string) (roots *x509.CertPool, pem []byte, err error) {
	if roots, err = x509.SystemCertPool(); err != nil {
		roots = x509.NewCertPool()
	}
	for _, path := range paths(list) {
		f, err := Read(path, MaxValue)
		if err != nil {
			return nil, nil, err
		}
		if !roots.AppendCertsFromPEM(f.Lines()) {
			return nil, nil, fmt.Errorf("%s %w", path, ErrNoCertificate)
		}
		if len(pem) > 0 {
			pem = append(pem, '\n')
		}
		pem = append(pem, f.Lines()...)
	}
	return roots, pem, nil
}
