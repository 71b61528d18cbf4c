package host

import (
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/machine"
)

// The installation of Discipline Packs; binding.go applies them.
var (
	KindInstallPack = machine.DeclareAction(table, "install_pack", []machine.PrincipalKind{machine.Operator}, "Install a Discipline Pack on every node of the cluster.",
		(*step).installPack, machine.Binding, machine.Since(feature.Packs))
	QueryPacks = machine.DeclareQuery(table, "packs", "List the installed Discipline Packs.", (*step).packs)
)

// Keys of installed packs. Neither a name nor a version contains a slash.
//
//	pack/<name>/<version>  InstalledPack
//	packtext/<sha256>      its definition, canonical JSON
//	packname/<name>        packName
const (
	prefixPack     = "pack/"
	prefixPackText = "packtext/"
	prefixPackName = "packname/"
)

// A cluster holds maxPacks versions. So that nobody can use them up for the others, each operator
// may still install until it has reservedPacks.
const (
	maxPacks      = 1000
	reservedPacks = 50
)

// InstallPack is the body of coalition.install_pack.
type InstallPack struct {
	Pack json.RawMessage `json:"pack" type:"object" maxBytes:"786432" doc:"The pack's definition, as the command pack install compiles it from a directory."`
}

// InstalledPack describes one version of a pack. It never changes.
type InstalledPack struct {
	Name    string        `json:"name"`
	Version string        `json:"version"`
	Hash    string        `json:"hash"`  // SHA-256 of its definition
	Roles   []string      `json:"roles"` // in the pack's order
	By      string        `json:"by"`    // the operator who installed it
	At      machine.Stamp `json:"at_ms"`
}

// InstalledPacks is the answer of coalition.packs.
type InstalledPacks struct {
	Packs []InstalledPack `json:"packs"`
}

func packKey(name, version string) string { return prefixPack + name + "/" + version }

// installPack is idempotent for the same content, and refuses other content under a used version.
func (s *step) installPack(b InstallPack) (InstalledPack, error) {
	if err := s.Work.Busy(); err != nil {
		return InstalledPack{}, err
	}
	s.Work.Spend(10_000 + len(b.Pack))
	p, err := pack.Read(b.Pack)
	if err != nil {
		return InstalledPack{}, err
	}
	if len(p.PublicLessons) > 0 && s.Version < feature.ReturningMembers {
		return InstalledPack{}, machine.Refuse(pack.CodeInvalid, "finish the cluster's upgrade, or remove public_lessons",
			"public_lessons needs state-machine version %d", feature.ReturningMembers)
	}
	key := packKey(p.Name, p.Version)
	switch old, err := machine.Load[InstalledPack](s.Tx, key); {
	case err != nil:
		return InstalledPack{}, err
	case old != nil && old.Hash == p.Hash:
		return *old, s.claimPack(p.Name, p.Version, false)
	case old != nil:
		return InstalledPack{}, machine.Refuse(machine.CodeAlreadyExists, "raise the version in pack.yaml; if the name is another operator's, choose another", "%s %s is installed with other content", p.Name, p.Version).With("hash", old.Hash)
	}
	if err := s.claimPack(p.Name, p.Version, true); err != nil {
		return InstalledPack{}, err
	}
	if err := s.roomForPack(); err != nil {
		return InstalledPack{}, err
	}
	installed := InstalledPack{Name: p.Name, Version: p.Version, Hash: p.Hash, Roles: p.RoleIDs(), By: s.Actor, At: s.Now}
	s.Emit("coalition.pack_installed", p.Name, installed)
	if err := s.Put([]byte(prefixPackText+p.Hash), p.Text); err != nil {
		return InstalledPack{}, err
	}
	return installed, machine.Save(s.Tx, key, installed)
}

// roomForPack refuses a further version from the actor if the cluster is full.
func (s *step) roomForPack() error {
	if n, err := machine.Count(s.Tx, prefixPack, maxPacks); err != nil || n < maxPacks {
		return err
	}
	own := 0
	err := machine.EachRecord(s.Tx, prefixPack, "", func(_ string, p *InstalledPack) (bool, error) {
		if p.By == s.Actor {
			own++
		}
		return true, nil
	})
	if err != nil || own < reservedPacks && s.Version >= feature.Authority {
		return err
	}
	return machine.Refuse(machine.CodeOutOfRange, "use an installed pack", "the cluster holds %d versions of packs, and takes no more from %s", maxPacks, s.Actor)
}

func (s *step) packs(struct{}) (InstalledPacks, error) {
	out := InstalledPacks{Packs: []InstalledPack{}}
	err := machine.EachRecord(s.Tx, prefixPack, "", func(_ string, p *InstalledPack) (bool, error) {
		out.Packs = append(out.Packs, *p)
		return true, nil
	})
	return out, err
}

// pack is an installed pack by its hash; nil for "".
func (s *step) pack(hash string) (*pack.Pack, error) { return pack.ByHash(Reader{Tx: s.Tx}, hash) }

// packOf is the pack that a Coalition is bound to; nil if there is none.
func (s *step) packOf(id string) (*pack.Pack, error) { return pack.Of(Reader{Tx: s.Tx}, id) }

// installed is the pack that a charter names; without a version, the highest of that name.
func (s *step) installed(ref coalition.Pack) (*pack.Pack, error) {
	var found *InstalledPack
	err := machine.EachRecord(s.Tx, packKey(ref.Name, ref.Version), "", func(rest string, p *InstalledPack) (bool, error) {
		if p.Name == ref.Name && (rest == "" || ref.Version == "") && (found == nil || higher(p.Version, found.Version)) {
			found = p
		}
		return true, nil
	})
	if err != nil {
		return nil, err
	}
	if found == nil {
		return nil, machine.Refuse(string(coalition.NotAuthorized), "install it with coalition.install_pack; coalition.packs lists what is installed", "the pack %.200q is not installed", strings.TrimSuffix(ref.Name+" "+ref.Version, " "))
	}
	return s.pack(found.Hash)
}

// defaultPack is the pack that a name without a version means to an operator's Coalitions.
func (s *step) defaultPack(name, operator string) (*pack.Pack, error) {
	n, err := s.packName(name)
	if err != nil {
		return nil, err
	}
	return s.installed(coalition.Pack{Name: name, Version: n.defaultFor(operator)})
}

// PackHash names the pack that a Coalition is bound to; "" if there is none.
func (r Reader) PackHash(id string) (string, error) {
	room, err := r.step().room(id)
	if room == nil {
		return "", err
	}
	return room.Pack, err
}

// PackHashes names the installed packs, in the order of their names. With [Reader.Operator], it
// leaves out the versions above that operator's default.
func (r Reader) PackHashes() (hashes []string, err error) {
	operator := ""
	if r.Operator != nil {
		if operator, err = r.Operator(); err != nil {
			return nil, err
		}
	}
	installed, err := r.step().packs(struct{}{})
	for i := 0; err == nil && i < len(installed.Packs); i++ {
		p := installed.Packs[i]
		var n *packName
		n, err = r.step().packName(p.Name)
		if limit := n.defaultFor(operator); r.Operator == nil || limit == "" || !higher(p.Version, limit) {
			hashes = append(hashes, p.Hash)
		}
	}
	return hashes, err
}

// PackText is an installed pack as coalition.install_pack took it. It belongs to the Tx.
func (r Reader) PackText(hash string) ([]byte, error) { return r.Tx.Get([]byte(prefixPackText + hash)) }
