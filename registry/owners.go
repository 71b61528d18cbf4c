package registry

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// maxOwned bounds a person's active agents, which all end in the entry that revokes the person.
const maxOwned = 256

// KindOwn names the owner of an agent that was registered without one.
var KindOwn = machine.DeclareAction(table, "own", operators, "Name the person who owns an agent; it cannot be changed afterwards.",
	(*step).own, machine.Binding, machine.Since(feature.Authority))

// Own is the body and the result of registry.own, and the data of registry.owned.
type Own struct {
	ID    string `json:"id" is:"principal" doc:"The agent."`
	Owner string `json:"owner" is:"principal" doc:"A human of the same operator. Revoking that person revokes the agent."`
}

func (s *step) own(b Own) (Own, error) {
	p, err := s.changeable(b.ID, false)
	if err != nil {
		return Own{}, err
	}
	if p.Owner != "" {
		return Own{}, machine.Refuse(machine.CodeAlreadyExists, "register another agent with the new owner, and revoke this one",
			"%s is owned by %s, and an owner cannot be changed", p.ID, p.Owner)
	}
	if err := s.setOwner(p, b.Owner); err != nil {
		return Own{}, err
	}
	s.Emit("registry.owned", p.ID, b, p.ID, p.Operator, p.Owner)
	return b, s.savePrincipal(p)
}

// setOwner checks an owner and indexes the agent under it. The caller saves the agent.
func (s *step) setOwner(agent *principalRecord, id string) error {
	if agent.Kind != machine.Agent {
		return machine.Refuse(machine.CodeMalformed, "name an owner only for an agent", "%s is not an agent", agent.ID)
	}
	owner, err := s.registered(id)
	if err != nil {
		return err
	}
	fix := "name an active human that " + agent.Operator + " manages; registry.list shows them"
	switch {
	case owner.Kind != machine.Human:
		return machine.Refuse(machine.CodeMalformed, fix, "%s is not a human, and cannot own an agent", id)
	case owner.Operator != agent.Operator:
		return machine.Refuse(machine.CodeNotAuthorized, fix, "%s belongs to %s", id, owner.Operator)
	case owner.Revoked != nil:
		return machine.Refuse(machine.CodeRevoked, fix, "%s has been revoked", id)
	}
	owned, err := s.ownedBy(id)
	if err != nil {
		return err
	}
	if len(owned) >= maxOwned {
		return machine.Refuse(CodeElectorateLimit, "revoke one of them first, or name another owner",
			"%s owns %d agents, which is the limit", id, maxOwned).With("limit", maxOwned)
	}
	agent.Owner = id
	return s.tx.Put(ownedIndex(id, agent.ID), []byte{})
}

func ownedIndex(owner, agent string) []byte { return []byte(prefixOwned + owner + "\x00" + agent) }

// ownedBy lists the ids of a person's active agents, ascending.
func (s state) ownedBy(owner string) (ids []string, err error) {
	err = machine.Each(s.tx, ownedIndex(owner, ""), "", func(id string, _ []byte) (bool, error) {
		ids = append(ids, id)
		return true, nil
	})
	return ids, err
}

// agentsOf loads a person's active agents.
func (s state) agentsOf(owner string) ([]*principalRecord, error) {
	ids, err := s.ownedBy(owner)
	agents := make([]*principalRecord, len(ids))
	for i := 0; err == nil && i < len(ids); i++ {
		agents[i], err = s.registered(ids[i])
	}
	return agents, err
}

// revokeAgents revokes the agents of a person who has just been revoked.
func (s *step) revokeAgents(owner string) error {
	agents, err := s.agentsOf(owner)
	for i := 0; err == nil && i < len(agents); i++ {
		_, err = s.end(agents[i], Revoke{ID: agents[i].ID, Reason: "its owner was revoked"})
	}
	return err
}
