package checked

import (
	"bytes"
	"errors"
	"os"
)

// WipeFree overwrites with zeros every page of a bbolt file that its latest commit does not
// use, and so removes what was deleted. Nobody may write meanwhile, or read an earlier commit.
// A crash does no harm.
func WipeFree(path string) (err error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	first := make([]byte, pageHeader+metaSize)
	if _, err := file.ReadAt(first, 0); err != nil {
		return err
	}
	pageSize := int(native.Uint32(first[pageHeader+8:]))
	p, err := walkPages(file, info.Size(), pageSize, true)
	if err != nil {
		return damaged(path, err)
	}
	page, zeros := make([]byte, pageSize), make([]byte, pageSize)
	for id := int64(2); id < info.Size()/int64(pageSize) && err == nil; id++ {
		if p.inUse(uint64(id)) {
			continue
		}
		if _, err = file.ReadAt(page, id*int64(pageSize)); err == nil && !bytes.Equal(page, zeros) {
			_, err = file.WriteAt(zeros, id*int64(pageSize))
		}
	}
	return errors.Join(err, file.Sync())
}

// inUse reports whether the commit needs a page. Without a list of free pages, all leaves were read.
func (p *pages) inUse(id uint64) bool {
	if id >= uint64(len(p.seen)) {
		return false
	} else if p.free != nil {
		return !p.free[id]
	}
	return p.seen[id]
}
