package hosted

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/loglimit"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// Codes of this package's refusals.
const (
	// CodeUnauthenticated: the token is missing, unknown, expired or revoked, or its
	// principal no longer holds the key. The message says which.
	CodeUnauthenticated = "unauthenticated"
	// CodeNoPrincipal: the token is for Coalitions only.
	CodeNoPrincipal = "no_principal"
)

const recordFile = "token.json"

// Config is what a store needs.
type Config struct {
	Dir     string       // the store's own folder; it is made with the first token
	Cluster string       // genesis hash
	Backend api.Backend  // says whether a principal still holds its key
	Door    http.Handler // the node's /rpc and /events, for [Participant.Client]
	Log     *slog.Logger // nil: no log

	// Viewer reports whether the cluster knows a viewer token, by its [ViewerSecret].
	// With nil, no viewer token is valid.
	Viewer func(ctx context.Context, secret []byte) (bool, error)

	MaxTokens int              // 1,024 when 0
	Now       func() time.Time // nil: the system's clock
}

// Info is what is known of a token without having it.
type Info struct {
	ID        string    `json:"id"`                  // 16 hex digits; no secret, and unique at its node
	Name      string    `json:"name"`                // for people; not unique
	Principal string    `json:"principal,omitempty"` // empty: for Coalitions only
	IssuedAt  time.Time `json:"issued_at"`
	ExpiresAt time.Time `json:"expires_at,omitzero"` // zero: never
	Asks      bool      `json:"asks,omitempty"`      // a human's token that asks before it signs
}

// Issued is a new token. The node cannot show it again.
type Issued struct {
	Info
	Token string `json:"token"`
}

// record is the content of a token's file.
type record struct {
	Info   Info   `json:"info"`
	Sealed []byte `json:"sealed"` // secrets
}

type secrets struct {
	Seed []byte `json:"seed"`          // of derived keys
	Key  []byte `json:"key,omitempty"` // Ed25519 seed of the principal's key
}

// entry is a token that the store knows.
type entry struct {
	record
	dir     string
	files   sync.Mutex    // of dir
	revoked chan struct{} // closed under files
}

// Store is the tokens of one node. It is safe for concurrent use.
type Store struct {
	cfg  Config
	http httpapi.Interface

	changing sync.Mutex // one Issue or Revoke at a time; requests never wait for the disk
	mu       sync.RWMutex
	entries  map[string]*entry
}

// Open reads a store's folder. A damaged token is logged and left out.
func Open(cfg Config) (*Store, error) {
	cfg.MaxTokens = cmp.Or(cfg.MaxTokens, 1024)
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	s := &Store{cfg: cfg, http: httpapi.New(httpapi.Node, cfg.Log), entries: map[string]*entry{}}
	folders, err := os.ReadDir(cfg.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, f := range folders {
		if err := s.load(f.Name()); err != nil {
			cfg.Log.Warn("a hosted token cannot be read; delete its directory and issue another", "folder", filepath.Join(cfg.Dir, f.Name()), "err", err)
		}
	}
	return s, nil
}

func (s *Store) newEntry(id string) *entry {
	return &entry{dir: filepath.Join(s.cfg.Dir, id), revoked: make(chan struct{})}
}

func (s *Store) load(id string) error {
	e := s.newEntry(id)
	text, err := os.ReadFile(filepath.Join(e.dir, recordFile))
	if errors.Is(err, fs.ErrNotExist) { // a crash in the middle of Issue or Revoke
		return disk.RemoveAll(e.dir)
	}
	if err != nil {
		return err
	}
	if err := errors.Join(checked.VerifyJSON(recordFile, text), json.Unmarshal(text, &e.record)); err != nil {
		return err
	}
	if e.Info.ID != id {
		return errors.New("the directory holds another token's file")
	}
	s.entries[id] = e
	return nil
}

// label binds a token's secrets to the cluster and to what its file says in the clear.
func (s *Store) label(i Info) string { return "token/" + s.cfg.Cluster + string(canon.MustMarshal(i)) }

// Issue makes a token that acts as me, or with nil one for Coalitions only. It is good
// for life, or with 0 until it is revoked. It refuses with malformed, out_of_range,
// wrong_cluster, over_quota, and with bad_signature or revoked where me is not a
// registered principal's current key.
func (s *Store) Issue(ctx context.Context, name string, me *client.Identity, life time.Duration) (Issued, error) {
	return s.issue(ctx, name, me, life, false)
}

func (s *Store) issue(ctx context.Context, name string, me *client.Identity, life time.Duration, asks bool) (Issued, error) {
	if !schema.Principal.Match(name) {
		return Issued{}, machine.Refuse(machine.CodeMalformed, "use 1 to 128 characters of A-Z a-z 0-9 . _ : @ / -", "%.140q is no name for a token", name)
	}
	if life < 0 {
		return Issued{}, machine.Refuse(machine.CodeOutOfRange, "give a positive time, or none", "a token cannot live for %s", life)
	}
	token, secret := newToken(), secrets{Seed: random(32)}
	info := Info{ID: idOf(token), Name: name, Asks: asks, IssuedAt: s.cfg.Now().UTC().Truncate(time.Millisecond)}
	if life > 0 {
		info.ExpiresAt = info.IssuedAt.Add(life)
	}
	if me != nil {
		if err := s.holdsKey(ctx, me); err != nil {
			return Issued{}, err
		}
		info.Principal, secret.Key = me.ID, me.Key().Seed()
	}
	e := s.newEntry(info.ID)
	e.record = record{info, sealerOf(token).seal(s.label(info), canon.MustMarshal(secret))}
	if err := s.add(e); err != nil {
		return Issued{}, err
	}
	s.cfg.Log.InfoContext(loglimit.Audit, "hosted token issued", "token_id", info.ID, "name", name, "principal", info.Principal)
	return Issued{info, token}, nil
}

func (s *Store) holdsKey(ctx context.Context, me *client.Identity) error {
	if me.Cluster != "" && me.Cluster != s.cfg.Cluster {
		return machine.Refuse(machine.CodeWrongCluster, "use an identity of this cluster: see `deliberd status`", "the identity is for cluster %.16q, this is %.16q", me.Cluster, s.cfg.Cluster)
	}
	// A kid is the hash of the public key, which is computed from the private one here.
	return s.cfg.Backend.Authenticate(ctx, me.ID, me.Key().KID(), func(sign.PublicKey) error { return nil })
}

func (s *Store) add(e *entry) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	if len(s.entries) >= s.cfg.MaxTokens {
		return machine.Refuse(machine.CodeOverQuota, "revoke tokens that are expired or unused: see `deliberd token list`", "this node holds %d tokens, as many as it may", len(s.entries))
	}
	if err := disk.MkdirAll(e.dir); err != nil {
		return err
	}
	err := disk.Replace(filepath.Join(e.dir, recordFile), checked.SealJSON(canon.MustMarshal(e.record)))
	if err := errors.Join(err, disk.SyncDir(s.cfg.Dir), disk.SyncDir(filepath.Dir(s.cfg.Dir))); err != nil {
		return errors.Join(err, disk.RemoveAll(e.dir))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries[e.Info.ID] = e
	return nil
}

func (s *Store) find(id string) *entry {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.entries[id]
}

// List is all tokens, expired ones too, the oldest first.
func (s *Store) List() []Info {
	s.mu.RLock()
	defer s.mu.RUnlock()
	all := make([]Info, 0, len(s.entries))
	for _, e := range s.entries {
		all = append(all, e.Info)
	}
	slices.SortFunc(all, func(a, b Info) int { return cmp.Or(a.IssuedAt.Compare(b.IssuedAt), cmp.Compare(a.ID, b.ID)) })
	return all
}

// Revoke ends a token at once, and deletes its keys and blobs. It refuses with not_found.
func (s *Store) Revoke(id string) (Info, error) {
	s.changing.Lock()
	defer s.changing.Unlock()
	e := s.find(id)
	if e == nil {
		return Info{}, machine.Refuse(machine.CodeNotFound, "`deliberd token list` shows the ids", "this node has no token with this id")
	}
	e.files.Lock()
	defer e.files.Unlock()
	if err := disk.Remove(filepath.Join(e.dir, recordFile)); err != nil {
		return Info{}, err
	}
	close(e.revoked)
	s.mu.Lock()
	delete(s.entries, id)
	s.mu.Unlock()
	s.cfg.Log.InfoContext(loglimit.Audit, "hosted token revoked", "token_id", id, "name", e.Info.Name)
	return e.Info, errors.Join(disk.SyncDir(e.dir), disk.RemoveAll(e.dir))
}
