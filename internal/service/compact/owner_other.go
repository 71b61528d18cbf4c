//go:build !unix

package compact

import "io/fs"

// owned is true here, because a new file inherits its directory's permissions.
func owned(fs.FileInfo) bool { return true }
