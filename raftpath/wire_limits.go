package raftpath

// Senders and receivers share these limits, so that no honest node sends what another refuses.

// Limits of batching.
const (
	maxActionBytes  = 1 << 20 // one action
	maxBatch        = 512     // actions in one entry
	maxBatchBytes   = 1 << 20 // bytes of actions in one entry that holds more than one
	maxEntryBytes   = 4 << 20 // an encoded entry; larger ones are refused on the wire
	maxWaiting      = 65536   // actions of one node in a queue
	maxAppendBytes  = 6 << 20 // entries in one AppendEntries
	maxEntriesAwire = 1024
)
