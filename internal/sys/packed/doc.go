// Package packed keeps ordered key spaces in compressed blocks, each of which is one record
// of package checked. Neighbouring keys and values resemble each other, so a block shrinks
// several times over, and a run of new keys costs bbolt one insertion.
//
// A block holds consecutive pairs. Its record's key is its fence: no key of the block is
// above the fence, and all are above the fence before it. The record's value is
//
//	stamp ‖ S2(pair …)    pair = key length ‖ value length ‖ key ‖ value
//
// with lengths as unsigned varints. The stamp, of 8 bytes, names this version of the block in
// the cache. Where blocks end depends on a file's history; nothing hashed or sent does.
//
// Writes are cheap in ascending key order, and rewrite a block each in any other.
// A file of data format 2 has no blocks, and is read and written as it is.
package packed
