package session

import (
	"path/filepath"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/registry"
)

// Enrol makes the identity file DEVICE.json, and adds its key as a device with the key of
// a sign-in link in the identity file INVITATION.json.
func (s *Session) Enrol(invitation, device string) {
	me, err := client.NewIdentity(s.Client(invitation).Me().ID)
	s.check(err)
	me.Cluster = s.Cluster
	s.check(me.Create(filepath.Join(s.Keys, device+".json")))
	held, err := registry.NewHeldKey(s.Cluster, me.ID, me.Key())
	s.check(err)
	s.Do(invitation, "registry.enrol", Object{"jwk": held.JWK, "proof": held.Proof, "name": device})
}
