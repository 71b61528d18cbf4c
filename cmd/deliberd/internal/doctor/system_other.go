//go:build !linux && !darwin

package doctor

import "io/fs"

func freeSpace(string) (bytes uint64, known bool) { return 0, false }

func ownerOf(fs.FileInfo) (uid uint32, known bool) { return 0, false }
