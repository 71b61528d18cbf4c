package p2p

import "time"

// bounds is what one peer may make this host hold and do on one protocol.
// docs/internals/peers.md shows the same figures, and a test compares them.
type bounds struct {
	request  int // bytes of a frame from the side that opened the stream
	response int // bytes of a frame from the side that serves it
	streams  int // served at once
	inFlight int // bytes of a voter's frames at once, for each [flow]

	// A peer's frames are delayed beyond these rates; 0: never.
	framesPerSecond int // of requests
	bytesPerSecond  int // of requests and responses

	// pipelined: the handler reads ahead, and holds each request until it has responded.
	pipelined bool
}

const (
	kib = 1 << 10
	mib = 1 << 20
)

// nodeBounds has a row for every protocol of a node. A peer that sends a larger frame is cut
// off, so a size may shrink only below what no supported release sends.
var nodeBounds = map[string]bounds{
	Raft:              {MaxFrame, 64 * kib, 64, 16 * mib, 20_000, 256 * mib, true},
	Notice:            {4 * kib, 0, 8, 4 * kib, 20_000, 8 * mib, false},
	Forward:           {3 * mib, MaxFrame, 24, 10 * mib, 10_000, 64 * mib, false},
	Sync:              {4 * kib, MaxFrame, 8, 8 * mib, 100, 128 * mib, false},
	BFT:               {2 * mib, 0, 8, 2 * mib, 20_000, 8 * mib, false},
	Join:              {64 * kib, 2 * mib, 8, 2 * mib, 10, 2 * mib, false},
	addressesProtocol: {2 * mib, 2 * mib, 8, 2 * mib, 20, 256 * kib, false},
	"archive":         {4 * kib, mib, 8, 2 * mib, 100, 32 * mib, false},
	"genesis":         {256 * kib, 256 * kib, 8, mib, 20, mib, false},
	"migrate":         {256 * kib, 256 * kib, 8, mib, 20, mib, false},
	"origins":         {64 * kib, 64 * kib, 8, 512 * kib, 20, mib, false},
	"seat-keys":       {4 * kib, 4 * kib, 16, 4 * kib, 500, mib, false},
}

// defaultBounds applies to other protocols, and to all of a host without [Config].Voters.
var defaultBounds = bounds{request: MaxFrame, response: MaxFrame, streams: 256, inFlight: 32 * mib}

func (h *Host) boundsOf(proto string) bounds {
	if b, ok := nodeBounds[proto]; ok && h.cfg.Voters != nil {
		return b
	}
	return defaultBounds
}

// paced is false for [defaultBounds], whose handlers' needs are unknown.
func (b bounds) paced() bool { return b.framesPerSecond > 0 }

// Bounds on every protocol.
const (
	smallFrame   = 4 * kib  // is not charged: the number of streams bounds such frames
	maxRefusal   = 64 * kib // bytes of a frame that carries a refusal
	readBuffer   = 4 * kib  // of each stream
	writeBuffer  = 16 * kib
	maxWindow    = 4 * mib          // to which yamux may grow a stream's receive window
	frameTimeout = 30 * time.Second // to wait for room, to receive a begun frame, and to handle a call
	slotTimeout  = time.Second      // that a stream waits for an earlier one to end
	idleTimeout  = 5 * time.Minute  // between two calls on a stream
)

// allowance is what one peer may hold over all protocols. It depends on the peer's role.
type allowance struct {
	conns          int // in each direction
	streams        int // in each direction
	windows        int // bytes of yamux's receive windows: 256 KiB a stream, and their growth
	opensPerSecond int // streams; further ones are delayed
}

var (
	voterAllowance    = allowance{conns: 8, streams: 96, windows: 48 * mib, opensPerSecond: 2000}
	observerAllowance = allowance{conns: 8, streams: 32, windows: 16 * mib, opensPerSecond: 200}
	// guestAllowance is for removed nodes and holders of invitations.
	guestAllowance = allowance{conns: 4, streams: 8, windows: 4 * mib, opensPerSecond: 20}
	// defaultAllowance is for a host without [Config].Voters, whose program may use all of [defaultBounds].
	defaultAllowance = allowance{conns: 8, streams: 512, windows: 256 * mib}
)

// Frames of peers that do not vote, in bytes. No voter waits for these budgets.
const (
	inFlightOfOneNonVoter = MaxFrame // over all protocols, for each [flow]
	inFlightOfNonVoters   = 48 * mib // received from all of them together
)

// Connections of everybody, strangers included. One address cannot take all handshakes.
const (
	maxConns       = 1024 // in each direction
	maxHandshakes  = 128
	connsPerIP     = 64
	dialsPerSecond = 20 // from one address
	dialsBurst     = 200
)

// What one member may ask of the router. The three rates of relaying share one allowance.
const (
	echoesPerSecond        = 200 // of up to 4 KiB
	relayRequestsPerSecond = 200
	relayedFramesPerSecond = 50_000
	relayedBytesPerSecond  = 64 * mib
	circuitInterval        = time.Second // between two circuits to the same destination
	maxObserverCircuits    = 16          // at one relay: see [slots.take]
)
