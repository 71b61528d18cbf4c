package node

import (
	"fmt"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// tokensDir holds the sealed keys of hosted participants, in the data folder.
const tokensDir = "tokens"

func (n *Node) openTokens() (err error) {
	n.tokens, err = hosted.Open(hosted.Config{Dir: n.cfg.path(tokensDir), Cluster: n.cluster, Backend: n, Door: n.door, Viewer: n.knowsViewer, Log: n.log})
	if err != nil {
		return fmt.Errorf("%s: %w", tokensDir, err)
	}
	return nil
}

// Tokens are the bearer tokens of clients for which this node signs; nil without doors.
func (n *Node) Tokens() *hosted.Store { return n.current().tokens }

// checkReader keeps the holder of a sign-in link from reading without using it up. It also refuses
// a delegation that has expired by this node's clock: without a quorum, no entry would end it.
func (n *Node) checkReader(tx machine.Tx, actor, kid string) error {
	own, _, err := n.fsm.View(tx, registry.Name)
	if err != nil {
		return err
	}
	_, status, err := n.readers.Key(own, actor, kid)
	switch status {
	case registry.KeyInvitation:
		return machine.Refuse(registry.CodeOutOfScope, "enrol a device with it first", "the key of an invitation cannot read")
	case registry.KeyDelegation:
		_, expired, err := n.readers.Secondary(own, kid, "", n.cfg.now())
		if expired != nil {
			return expired
		}
		return err
	}
	return err
}
