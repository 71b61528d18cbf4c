// Package checked keeps ordered key spaces in a bbolt file so that damage is an error,
// never a wrong result. bbolt itself has checksums on its two meta pages only.
//
// A space NAME is the bucket "NAME.3". Each value in it has a trailer of two CRC-32C sums:
//
//	value ‖ sum(key, value) ‖ link(key, next key)
//
// The sum protects what a read returns. The link protects what it does not return: a key
// is absent only if the record before it links to the record after it.
//
// The plain key NAME of the root bucket holds the space's head: its first key, and the
// total of all sums. [Verify] compares the total, which reveals a pointer to an outdated
// page whose records are intact. Data format 2 expects a bucket under that key, so its
// releases cannot open the file.
//
// [Open] reads no leaves of a large file. It checks that no page is in use twice, or in
// use and free, as an outdated one would be. Each leaf's layout is checked when it is used.
//
// A file of data format 2 is read and written as it is, without checksums, until
// [Convert] has copied it.
package checked
