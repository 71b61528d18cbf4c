// Package datadir keeps the small files of a node's data directory: its keys, its genesis, the record of its join and
// the markers of a repair. It uses no network, so it also serves a node that does not run.
package datadir

// Files of a data folder besides the keys.
const (
	GenesisFile = "genesis.json"
	PeersFile   = "peers.json"  // whom a joined node may call before it has the state
	BFTFile     = "signed.pbft" // the journal of PBFT votes, apart from the data
)
