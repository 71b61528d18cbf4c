// The internal packages refuse with these codes, and programs compare against them here.

package node

import (
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/joining"
)

// Codes of this package's refusals.
const (
	CodeNotFounded = datadir.CodeNotFounded // the data folder belongs to no cluster yet
	CodeFounded    = datadir.CodeFounded    // the data folder belongs to a cluster
	CodeNotWelcome = joining.CodeNotWelcome // no member lets the invitation in: nobody there, or nobody who knows it
)

// Codes of damaged data folders.
const (
	CodeCorrupt    = datadir.CodeCorrupt    // a database of the data folder cannot be read
	CodeRaftLost   = health.CodeRaftLost    // Raft's log and votes are gone
	CodeDiskFailed = datadir.CodeDiskFailed // the disk has answered with an I/O error
)

// CodeReadTooLong is the refusal of a read that needs more than its time.
const CodeReadTooLong = core.CodeReadTooLong

// CodeTooFewSigners refuses to remove a voter while too few voters sign the log.
const CodeTooFewSigners = core.CodeTooFewSigners
