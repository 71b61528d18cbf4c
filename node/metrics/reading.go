package metrics

import (
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/webhooks"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/raftpath"
)

// Reading is a node's numbers at one moment.
type Reading struct {
	Version    string
	Ready      bool
	Problems   map[string]int // how many there are of each code
	MayFail    int            // as in the status
	Raft       raftpath.Numbers
	PBFT       bftpath.Stats
	Signing    bool          // false for a voter that signs no checkpoints or no PBFT votes
	StampAhead time.Duration // of the last entry, against this node's clock when it was applied
	ClockAhead time.Duration // of this node, against the median of the voters' clocks

	LogSize   uint64         // leaves of the decision log
	Attested  uint64         // of these, signed by a quorum
	AttestLag time.Duration  // for how long no higher head has been signed
	Open      map[string]int // what waits for an outcome, by protocol
	Guilty    int            // voters proven to have signed twice
	Copied    int            // node ids under which two processes run
	CutOff    []string       // ids of the peers that exceeded their budget, members or not
	DiskFree  uint64         // bytes
	DiskFull  bool
	Data      int64 // bytes of the files in the data folder

	Streams, Polls int
	Webhooks       webhooks.Numbers
	Peers          []Peer

	Warnings          map[string]int // how many there are of each code
	BrokenLinks       []api.Link     // as in the status
	Unconfirmed       int            // voters whose operators have not signed their keys
	CertificateExpiry time.Time      // zero without TLS
}

// Peer is another member.
type Peer struct {
	ID         string
	Answers    bool
	Lag        uint64        // entries, as it says
	ClockAhead time.Duration // against this node's, as it says
	Frames     int           // that wait to be sent to it
}
