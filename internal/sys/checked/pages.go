package checked

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
)

// bbolt's file layout, version 2, in the machine's byte order.
const (
	pageHeader   = 16 // id u64, flags u16, count u16, overflow u32
	elementSize  = 16 // branch: pos u32, key size u32, page u64; leaf: flags, pos, key size, value size u32
	bucketHeader = 16 // root page u64, sequence u64; an inline page follows if the root is 0
	metaSize     = 64 // 16 bytes, root bucket, freelist u64, pages u64, transaction u64, FNV-1a u64

	branchPage, leafPage, metaPage, freelistPage = 1, 2, 4, 16

	bucketElement = 1
	noFreelist    = 1<<64 - 1 // bbolt then finds the free pages by reading all others
)

var native = binary.NativeEndian

// pages checks the tree of a file without trusting any of it. bbolt cannot do that: a
// cycle exhausts its stack, and its own check panics in a goroutine of its own.
type pages struct {
	file io.ReaderAt
	size uint64 // of a page
	root uint64
	seen []bool
	free []bool // by the list of free pages; nil if the file has none

	skipLeaves bool // of every bucket but the root
}

// checkPages checks the structure of a file. With skipLeaves it reads only the branch pages
// and the list of free pages, if the file has one, and reports that it has.
//
// That is enough to find a pointer to an outdated page, because such a page is free.
func checkPages(file io.ReaderAt, fileSize int64, pageSize int, skipLeaves bool) (skipped bool, err error) {
	p, err := walkPages(file, fileSize, pageSize, skipLeaves)
	return p != nil && p.skipLeaves, err
}

func walkPages(file io.ReaderAt, fileSize int64, pageSize int, skipLeaves bool) (*pages, error) {
	meta, err := newestMeta(file, pageSize)
	if err != nil {
		return nil, err
	}
	count, freelist := native.Uint64(meta[40:]), native.Uint64(meta[32:])
	if count > uint64(fileSize)/uint64(pageSize) {
		return nil, fmt.Errorf("it ends after %d bytes, within its %d pages", fileSize, count)
	}
	p := &pages{file, uint64(pageSize), native.Uint64(meta[16:]), make([]bool, count), nil, skipLeaves && freelist != noFreelist}
	if freelist != noFreelist {
		if err := p.freelist(freelist); err != nil {
			return nil, err
		}
	}
	return p, p.tree(p.root, bounds{}, nil)
}

func newestMeta(file io.ReaderAt, pageSize int) (newest []byte, err error) {
	if pageSize < pageHeader+metaSize {
		return nil, errors.New("its page size is impossible")
	}
	for i := range 2 {
		page := make([]byte, pageHeader+metaSize)
		if _, err := file.ReadAt(page, int64(i*pageSize)); err != nil {
			return nil, err
		}
		// bbolt would take the other one, and so forget a transaction. A crash does
		// not tear these bytes: they lie in one sector.
		meta, sum := page[pageHeader:], fnv.New64a()
		sum.Write(meta[:56])
		if sum.Sum64() != native.Uint64(meta[56:]) || native.Uint64(page) != uint64(i) || native.Uint16(page[8:]) != metaPage {
			return nil, fmt.Errorf("meta page %d fails its checksum", i)
		}
		if newest == nil || native.Uint64(meta[48:]) > native.Uint64(newest[48:]) {
			newest = meta
		}
	}
	return newest, nil
}

// claim notes the one use that a page may have.
func (p *pages) claim(id uint64) error {
	if id < 2 || id >= uint64(len(p.seen)) {
		return fmt.Errorf("it refers to page %d of %d", id, len(p.seen))
	}
	if p.seen[id] {
		return fmt.Errorf("page %d is used twice", id)
	}
	p.seen[id] = true
	return nil
}

// read claims and reads a page with its overflow.
func (p *pages) read(id uint64) ([]byte, error) {
	if err := p.claim(id); err != nil {
		return nil, err
	}
	page := make([]byte, p.size)
	if _, err := p.file.ReadAt(page, int64(id*p.size)); err != nil {
		return nil, err
	}
	if native.Uint64(page) != id {
		return nil, fmt.Errorf("page %d has a wrong header", id)
	}
	overflow := uint64(native.Uint32(page[12:]))
	for i := range overflow {
		if err := p.claim(id + 1 + i); err != nil {
			return nil, err
		}
	}
	if overflow == 0 {
		return page, nil
	}
	page = make([]byte, (1+overflow)*p.size)
	_, err := p.file.ReadAt(page, int64(id*p.size))
	return page, err
}

// freelist claims the free pages.
func (p *pages) freelist(id uint64) error {
	page, err := p.read(id)
	if err != nil {
		return err
	}
	count, ids := uint64(native.Uint16(page[10:])), page[pageHeader:]
	if count == 0xffff {
		count, ids = native.Uint64(ids), ids[8:]
	}
	if native.Uint16(page[8:]) != freelistPage || count > uint64(len(ids)/8) {
		return errors.New("its list of free pages is malformed")
	}
	p.free = make([]bool, len(p.seen))
	for i := range count {
		id := native.Uint64(ids[8*i:])
		if err := p.claim(id); err != nil {
			return err
		}
		p.free[id] = true
	}
	return nil
}

// bounds say that a page's keys begin with first and stay below limit, where those are not nil.
type bounds struct{ first, limit []byte }

// descent is a position in a bucket whose leaves, which all lie at one depth, are skipped.
type descent struct{ depth, leafDepth int }

// tree checks a page and those below it. With a descent it reads only the first leaf.
func (p *pages) tree(id uint64, b bounds, d *descent) error {
	if d != nil {
		d.depth++
		defer func() { d.depth-- }()
		if d.depth == d.leafDepth {
			return p.claim(id)
		}
	}
	page, err := p.read(id)
	if err != nil {
		return err
	}
	if native.Uint16(page[10:]) == 0 && id != p.root { // bbolt keeps an empty bucket inline
		return fmt.Errorf("page %d has a wrong header", id)
	}
	if d != nil && d.leafDepth == 0 && native.Uint16(page[8:]) == leafPage {
		d.leafDepth = d.depth
	}
	return p.page(page, false, b, d)
}

func (p *pages) page(page []byte, inline bool, b bounds, d *descent) error {
	count, used, ok := layout(page)
	if !ok || inline && used != uint64(len(page)) {
		return errors.New("a page is malformed")
	}
	for i := range count {
		e, next := elementAt(page, i), b.limit
		if i+1 < count {
			next = elementAt(page, i+1).key
		}
		if i == 0 && b.first != nil && !bytes.Equal(e.key, b.first) || next != nil && bytes.Compare(e.key, next) >= 0 {
			return errors.New("a key is out of order")
		}
		var err error
		switch {
		case e.branch:
			err = p.tree(e.child, bounds{e.key, next}, d)
		case e.bucket != nil:
			err = p.bucket(e.bucket)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *pages) bucket(header []byte) error {
	root := native.Uint64(header)
	switch {
	case root == 0:
		return p.page(header[bucketHeader:], true, bounds{}, nil)
	case p.skipLeaves:
		return p.tree(root, bounds{}, new(descent))
	}
	return p.tree(root, bounds{}, nil)
}

type element struct {
	key    []byte
	branch bool
	child  uint64 // of a branch
	bucket []byte // the value, if it is a bucket
}

// fields decodes the header of a page's element. at is where the element says its key is.
func fields(page []byte, i int) (flags, at, keySize, valueSize uint64) {
	start := pageHeader + i*elementSize
	field := func(n int) uint64 { return uint64(native.Uint32(page[start+4*n:])) }
	if native.Uint16(page[8:]) == branchPage {
		return 0, uint64(start) + field(0), field(1), 0
	}
	return field(0), uint64(start) + field(1), field(2), field(3)
}

// elementAt may panic unless the page has passed [layout].
func elementAt(page []byte, i int) element {
	flags, at, keySize, valueSize := fields(page, i)
	e := element{key: page[at : at+keySize], branch: native.Uint16(page[8:]) == branchPage}
	if e.branch {
		e.child = native.Uint64(page[pageHeader+i*elementSize+8:])
	} else if flags == bucketElement {
		e.bucket = page[at+keySize : at+keySize+valueSize]
	}
	return e
}

// layout checks a page's elements. bbolt writes keys and values one after the other, behind
// the elements, so any changed position or size leaves a gap or an overlap.
func layout(page []byte) (count int, used uint64, ok bool) {
	if len(page) < pageHeader {
		return 0, 0, false
	}
	kind, count := native.Uint16(page[8:]), int(native.Uint16(page[10:]))
	used = uint64(pageHeader + count*elementSize)
	if kind != leafPage && (kind != branchPage || count == 0) || used > uint64(len(page)) {
		return 0, 0, false
	}
	for i := range count {
		flags, at, keySize, valueSize := fields(page, i)
		end := used + keySize + valueSize
		if at != used || keySize == 0 || end > uint64(len(page)) || flags > bucketElement || flags == bucketElement && valueSize < bucketHeader {
			return 0, 0, false
		}
		used = end
	}
	return count, used, true
}
