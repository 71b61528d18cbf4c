package host

import (
	"cmp"
	"slices"
	"strconv"

	"golang.org/x/mod/semver"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// packName says whose a pack's name is, and what it means to each operator. There is none below
// [feature.Authority], where a name means its highest version to everybody.
type packName struct {
	// Owner alone adds versions. It is empty once the owner has retired without a successor.
	Owner string `json:"owner,omitempty"`
	// Defaults has the version that each operator's Coalitions get when they name none. Only that
	// operator moves it, so not even the owner can swap a pack that another relies on.
	Defaults map[string]string `json:"defaults"`
}

func higher(a, b string) bool { return semver.Compare("v"+a, "v"+b) > 0 }

// defaultFor is empty for the highest version. The name may be nil.
func (n *packName) defaultFor(operator string) string {
	if n == nil {
		return ""
	}
	return cmp.Or(n.Defaults[operator], n.Defaults[n.Owner])
}

// adopt makes a version that an operator has installed its default. The owner's stays its highest.
func (n *packName) adopt(operator, version string) {
	if before := n.Defaults[operator]; operator != n.Owner || before == "" || higher(version, before) {
		n.Defaults[operator] = version
	}
}

func (s *step) packName(name string) (*packName, error) {
	return machine.Load[packName](s.Tx, prefixPackName+name)
}

// claimPack notes that the actor installs a version, and refuses a new one under another's name.
func (s *step) claimPack(name, version string, isNew bool) error {
	if s.Version < feature.Authority {
		return nil
	}
	n, err := s.packName(name)
	if err != nil {
		return err
	}
	n = cmp.Or(n, &packName{Defaults: map[string]string{}})
	if isNew {
		if n.Owner == "" {
			n.Owner = s.Actor
			delete(n.Defaults, s.Actor) // it was a version of the former owner
		}
		if n.Owner != s.Actor {
			return machine.Refuse(machine.CodeNotAuthorized, "have "+n.Owner+" install it, or give your pack another name in pack.yaml",
				"the name %s belongs to %s, which alone adds versions", name, n.Owner).With("owner", n.Owner)
		}
	}
	n.adopt(s.Actor, version)
	return machine.Save(s.Tx, prefixPackName+name, n)
}

// relyOn fixes an operator's default version when its first Coalition binds a pack of that name.
func (s *step) relyOn(name, operator string) error {
	n, err := s.packName(name)
	if err != nil || n == nil || n.Defaults[operator] != "" {
		return err
	}
	p, err := s.defaultPack(name, operator)
	if err != nil {
		return err
	}
	n.Defaults[operator] = p.Version
	return machine.Save(s.Tx, prefixPackName+name, n)
}

// namePacks gives each name to its earliest installer that is still an operator, when the cluster
// is upgraded to [feature.Authority] or beyond.
func (s *step) namePacks(version string) error {
	if to, _ := strconv.Atoi(version); to < feature.Authority || s.Version >= feature.Authority {
		return nil
	}
	installed, err := s.packs(struct{}{})
	if err != nil {
		return err
	}
	slices.SortStableFunc(installed.Packs, func(a, b InstalledPack) int { return cmp.Compare(a.At, b.At) })
	for _, p := range installed.Packs {
		n, err := s.packName(p.Name)
		if err != nil {
			return err
		}
		n = cmp.Or(n, &packName{Defaults: map[string]string{}})
		if by, _, err := s.World.Principal(p.By); err != nil {
			return err
		} else if by.Active {
			n.Owner = cmp.Or(n.Owner, p.By)
			if before := n.Defaults[p.By]; before == "" || higher(p.Version, before) {
				n.Defaults[p.By] = p.Version
			}
		}
		if err := machine.Save(s.Tx, prefixPackName+p.Name, n); err != nil {
			return err
		}
	}
	return nil
}

// handOverPacks gives a retired operator's names to its successor, or frees them.
func (s *step) handOverPacks(b roster.Retire) error {
	var names []string
	var records []*packName
	err := machine.EachRecord(s.Tx, prefixPackName, "", func(name string, n *packName) (bool, error) {
		if n.Defaults[b.ID] != "" { // as an owner always has
			names, records = append(names, name), append(records, n)
		}
		return true, nil
	})
	for i := 0; err == nil && i < len(names); i++ {
		n := records[i]
		if n.Owner == b.ID {
			n.Owner = b.Successor
		}
		if b.Successor != "" {
			n.Defaults[b.Successor] = cmp.Or(n.Defaults[b.Successor], n.Defaults[b.ID])
		}
		delete(n.Defaults, b.ID)
		err = machine.Save(s.Tx, prefixPackName+names[i], n)
	}
	return err
}
