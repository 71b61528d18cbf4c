package evidence

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// Restored is what the export of a restored cluster needs from before the restore.
type Restored struct {
	// Origin is the genesis that started the log, with the keys of its operators and voters.
	Origin membership.Genesis `json:"origin"`
	// Voters is the leaf that names the voters who certified the round, if they are neither
	// the origin's nor reached by the links.
	Voters *Leaf `json:"voters,omitempty"`
}

// founders learns the keys that no leaf registers: those of the operators who started the log.
func (c *checker) founders() error {
	origin := c.genesis
	switch r := c.signed.Restored; {
	case (r != nil) != (len(origin.Restores) > 0):
		return c.blame("restored", 0, errors.New("the genesis tells otherwise"))
	case r != nil && (r.Origin.Check() != nil || r.Origin.Hash() != origin.Restores[0].Cluster):
		return c.blame("restored", 0, errors.New("it is not the genesis that started the log"))
	case r != nil:
		origin = r.Origin
	}
	for _, o := range origin.Operators {
		key, err := o.JWK.Public()
		if err != nil {
			return err
		}
		c.keys[key.KID()] = holder{o.ID, key}
	}
	return nil
}

// committee is the voters of an epoch, before a restore or after it, with their PBFT keys.
func (c *checker) committee(epoch uint64) (machine.Committee, error) {
	if known, ok := c.trust.Committee(epoch); ok {
		return known, nil
	}
	r := c.signed.Restored
	if r != nil && epoch == 1 {
		return membership.Replicas(epoch, r.Origin.Founders().Voters)
	}
	if r == nil || r.Voters == nil {
		return machine.Committee{}, fmt.Errorf("the voters of epoch %d are unknown", epoch)
	}
	got, err := c.leaf(*r.Voters)
	if err != nil {
		return machine.Committee{}, err
	}
	var named membership.VotersChanged
	if got.Record == nil || !proof.IsLink(*got.Record) || json.Unmarshal(got.Record.Data, &named) != nil || named.Epoch != epoch {
		return machine.Committee{}, fmt.Errorf("the leaf does not name the voters of epoch %d", epoch)
	}
	return membership.Replicas(epoch, named.Voters)
}
