package limits

import "fmt"

const (
	// Enough is the lowest descriptor limit that allows the full number of HTTP connections.
	Enough = 4096

	// reserved descriptors serve the node's files, its peers and libp2p's pending handshakes.
	reserved = 160

	leastConnections = 16
)

// Fix says how to raise the limit.
const Fix = "raise it to 4096 or more: `ulimit -n` in a shell, LimitNOFILE= in a systemd unit, --ulimit nofile= for a container"

// Connections is how many HTTP connections a process with this descriptor limit accepts.
// At least half of the descriptors stay free for files, peers and outgoing requests.
func Connections(limit int) int {
	return max(leastConnections, min(Enough/2, limit/2, limit-reserved))
}

// Warning describes a limit below [Enough]; it is empty for any other.
func Warning(limit int) string {
	if limit >= Enough {
		return ""
	}
	return fmt.Sprintf("the file descriptor limit is %d, so the HTTP API keeps at most %d connections instead of %d", limit, Connections(limit), Connections(Enough))
}
