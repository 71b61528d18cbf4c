package coalitions

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
)

// Account holds the seats of one caller.
type Account struct {
	store
	name  string           // what an opener is shown when the caller knocks
	nodes []string         // where short codes and Coalition ids are presented
	own   bool             // requests reach this node only, whatever address they name
	logs  *member.LogCache // may be nil
}

// store keeps each seat in a slot.
type store interface {
	// load brings the store up to date. It comes first in each use.
	load(context.Context) error
	// slot names the place of the seat that an invitation or a knock leads to.
	slot(invite string) string
	slots() ([]string, error)
	// config is how package member finds the seat; it lacks the owner.
	config(slot string) member.Config
	// unlock comes before config and ownerKey if the seat is to sign.
	unlock(ctx context.Context, slot string) error
	ownerKey(slot string) (coalition.Key, error)
	// release frees a slot.
	release(ctx context.Context, slot string) error
}

// atHand is part of the stores that read their files as they need them.
type atHand struct{}

func (atHand) load(context.Context) error           { return nil }
func (atHand) unlock(context.Context, string) error { return nil }

// Local keeps each seat in a folder below dir, in the form that the commands
// `deliberd coalition` take with --in. Links may lead to any host. Short codes and
// knocks go to the nodes, under the name.
func Local(dir, name string, nodes []string, client *http.Client) Account {
	return Account{store: folders{dir: dir, http: client}, name: name, nodes: nodes}
}

type folders struct {
	atHand
	dir  string
	http *http.Client
}

// closedSuffix marks the folder of a seat that was given up. Its receipts stay.
const closedSuffix = ".closed"

func (folders) slot(invite string) string {
	sum := sha256.Sum256([]byte(invite))
	return hex.EncodeToString(sum[:8])
}

func (f folders) slots() (names []string, err error) {
	entries, err := os.ReadDir(f.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		// Only what this store has named: release deletes.
		if raw, err := hex.DecodeString(e.Name()); err == nil && len(raw) == 8 && e.IsDir() {
			names = append(names, e.Name())
		}
	}
	return names, err
}

func (f folders) config(slot string) member.Config {
	return member.Config{Dir: filepath.Join(f.dir, slot), HTTP: f.http}
}

func (f folders) ownerKey(slot string) (coalition.Key, error) {
	return member.OwnerKey(filepath.Join(f.dir, slot, "owner.json"))
}

func (f folders) release(_ context.Context, slot string) error {
	cfg := f.config(slot)
	if id, err := member.CoalitionOf(cfg); err == nil && id == "" {
		return os.RemoveAll(cfg.Dir)
	}
	return os.Rename(cfg.Dir, cfg.Dir+"-"+ulid.Make().String()+closedSuffix)
}

// Hosted keeps seats sealed under a token. They belong to Coalitions of the node's own
// cluster: no request leaves the process, wherever a link points.
func Hosted(who *hosted.Participant) Account {
	return Account{store: sealed{who: who}, name: who.Name, nodes: []string{"http://localhost"}, own: true}
}

type sealed struct {
	atHand
	who *hosted.Participant
}

const blobPrefix = "coalition/"

// slot is keyed: names of blobs are readable, and a short code could be found from its hash.
func (s sealed) slot(invite string) string {
	return hex.EncodeToString(s.who.Secret("coalition slot " + invite)[:8])
}

func (s sealed) slots() (names []string, err error) {
	all, err := s.who.Names()
	for _, name := range all {
		if rest, ok := strings.CutPrefix(name, blobPrefix); ok {
			slot, _, _ := strings.Cut(rest, "/")
			names = append(names, slot)
		}
	}
	return slices.Compact(names), err
}

func (s sealed) files(slot string) blobs { return blobs{s.who, blobPrefix + slot + "/"} }

func (s sealed) config(slot string) member.Config {
	return member.Config{Storage: s.files(slot), HTTP: s.who.HTTP()}
}

// ownerKey is random and goes with the slot, so no two seats ever share one.
func (s sealed) ownerKey(slot string) (coalition.Key, error) {
	const name = "owner"
	seed, ok, err := s.files(slot).Get(name)
	if err == nil && !ok {
		seed = make([]byte, ed25519.SeedSize)
		_, _ = rand.Read(seed) // never fails
		err = s.files(slot).Put(name, seed)
	}
	if err != nil {
		return coalition.Key{}, err
	}
	return coalition.NewKey(seed, name)
}

func (s sealed) release(_ context.Context, slot string) error {
	all, err := s.who.Names()
	for _, name := range all {
		if strings.HasPrefix(name, s.files(slot).prefix) {
			err = errors.Join(err, s.who.Delete(name))
		}
	}
	return err
}

// blobs is a member.Storage.
type blobs struct {
	who    *hosted.Participant
	prefix string
}

func (b blobs) Get(name string) ([]byte, bool, error) { return b.who.Get(b.prefix + name) }
func (b blobs) Put(name string, data []byte) error    { return b.who.Put(b.prefix+name, data) }
func (b blobs) Delete(name string) error              { return b.who.Delete(b.prefix + name) }

// held is a slot in use. Its coalition is "" until an invitation has been redeemed.
type held struct{ slot, coalition string }

func (a Account) held() ([]held, error) {
	slots, err := a.slots()
	if err != nil {
		return nil, err
	}
	all := make([]held, len(slots))
	for i, slot := range slots {
		all[i].slot = slot
		if all[i].coalition, err = member.CoalitionOf(a.config(slot)); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// find is the slot of the seat in a Coalition. It refuses with unknown_participant.
func (a Account) find(coalitionID string) (string, error) {
	all, err := a.held()
	if err != nil {
		return "", err
	}
	for _, h := range all {
		if h.coalition == coalitionID {
			return h.slot, nil
		}
	}
	return "", notAMember()
}
