package wire

// Senders and receivers share these limits, so that no honest node sends what another refuses.

// Limits of batching.
const (
	MaxActionBytes  = 1 << 20 // one action
	MaxBatch        = 512     // actions in one entry
	MaxBatchBytes   = 1 << 20 // bytes of actions in one entry that holds more than one
	MaxEntryBytes   = 4 << 20 // an encoded entry; larger ones are refused on the wire
	MaxWaiting      = 65536   // actions of one node in a queue
	MaxAppendBytes  = 6 << 20 // entries in one AppendEntries
	maxEntriesAwire = 1024
)
