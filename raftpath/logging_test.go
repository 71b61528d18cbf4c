package raftpath

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

func TestRaftsLogIsShortAboutAPeerThatIsAway(t *testing.T) {
	const id = "12D3KooWGjMCwkHzAvXwCMUNdF1mLzSWbBrXkFF3ufCNRCyrCAAS"
	var out bytes.Buffer
	log := raftLogger(slog.New(slog.NewTextHandler(&out, nil)))
	peer := raft.Server{ID: id, Address: id}
	log.Error("failed to heartbeat to", "peer", peer.Address, "error", "unreachable")
	log.Error("failed to appendEntries to", "peer", peer, "error", "unreachable")
	log.Warn("failed to contact", "server-id", peer.ID)
	log.Warn("rejecting pre-vote request since we have a leader", "from", peer.Address)
	if out.Len() > 0 {
		t.Errorf("%s", &out)
	}
	log.Error("failed to get log", "peer", peer, "index", 7)
	if text := out.String(); strings.Contains(text, id) || !strings.Contains(text, "RCyrCAAS") || !strings.Contains(text, "index=7") {
		t.Errorf("%s", text)
	}
}
