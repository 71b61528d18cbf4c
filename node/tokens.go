package node

import (
	"fmt"

	"github.com/deliberd/deliberd/api/hosted"
)

// tokensDir holds the sealed keys of hosted participants, in the data folder.
const tokensDir = "tokens"

func (n *Node) openTokens() (err error) {
	n.tokens, err = hosted.Open(hosted.Config{Dir: n.cfg.path(tokensDir), Cluster: n.cluster, Backend: n, Door: n.door, Log: n.log})
	if err != nil {
		return fmt.Errorf("%s: %w", tokensDir, err)
	}
	return nil
}

// Tokens are the bearer tokens of clients for which this node signs; nil without doors.
func (n *Node) Tokens() *hosted.Store { return n.tokens }
