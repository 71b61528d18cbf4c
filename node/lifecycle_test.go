package node

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/store"
)

// solo is a cluster of one node and its operator.
type solo struct {
	nodetest.Solo[*Node]
	cfg Config
}

func TestMain(m *testing.M) { nodetest.Main(m) }

func (s *solo) machines() string { return s.Machines(s.Node.parts.Store) }

func (s *solo) head() fsm.Head { return s.Head(s.Node.parts.Store) }

// founded makes the data folder of a cluster of one node, which is not started yet.
func founded(t testing.TB) *solo {
	t.Helper()
	s := &solo{cfg: Config{HTTP: "127.0.0.1:0", Timing: nodetest.QuickTiming, Logger: nodetest.Quiet()}}
	s.cfg.Dir, s.cfg.Listen = s.Found(t, nil)
	t.Cleanup(s.stop)
	return s
}

func (s *solo) must2(k Keys, err error) Keys {
	s.Helper()
	s.Must(err)
	return k
}

func (s *solo) start() {
	s.Helper()
	n, err := Start(s.Ctx, s.cfg)
	s.Must(err)
	s.Node = n
	s.Await(func() bool {
		st, err := n.Status(s.Ctx)
		if err != nil || !st.Ready {
			return false
		}
		next, err := n.parts.Finality.NextKey() // once named, the node says nothing more by itself
		return err == nil && next == ""
	})
}

func (s *solo) stop() {
	s.Helper()
	if s.Node == nil {
		return
	}
	if err := s.Node.Close(); err != nil {
		s.Error(err)
	}
	s.Node = nil
}

// cannotStart starts a node that must not come up.
func cannotStart(t testing.TB, cfg Config, code string) {
	t.Helper()
	n, err := Start(context.Background(), cfg)
	if err == nil {
		t.Errorf("started, want %s", code)
		_ = n.Close() // what matters has been said
		return
	}
	nodetest.RefusedWith(t, err, code)
}

func TestARunningNodeKeepsItsFolderAndPortsToItself(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	before, head := s.machines(), s.head()
	other := founded(t)

	t.Run("a second node on its folder", func(t *testing.T) { cannotStart(t, s.cfg, store.CodeFolderInUse) })
	t.Run("another cluster's node on its HTTP port", func(t *testing.T) {
		cfg := other.cfg
		cfg.HTTP = s.Node.door.Addr().String()
		cannotStart(t, cfg, door.CodePortInUse)
	})
	t.Run("another cluster's node on its libp2p port", func(t *testing.T) {
		cfg := other.cfg
		cfg.Listen = s.cfg.Listen
		cannotStart(t, cfg, p2p.CodePortInUse)
	})
	if s.machines() != before || s.head() != head {
		t.Error("the running node's state has changed")
	}
	other.start() // a refused start leaves nothing behind
}

func TestANodeDoesNotStartWhereItDoesNotBelong(t *testing.T) {
	t.Parallel()
	s, other := founded(t), founded(t)
	s.start()
	before, head := s.machines(), s.head()
	s.stop()

	keys, genesis := read(t, s, datadir.KeysFile), read(t, s, datadir.GenesisFile)
	for _, c := range []struct {
		name, code string
		files      map[string][]byte // what replaces the folder's
		change     func(*Config)
	}{
		{"with another node's keys", store.CodeWrongNode, map[string][]byte{datadir.KeysFile: read(t, other, datadir.KeysFile)}, nil},
		{"with another cluster's genesis", store.CodeWrongGen, map[string][]byte{datadir.GenesisFile: read(t, other, datadir.GenesisFile)}, nil},
		{"with a genesis that nobody has signed", membership.CodeGenesisUnsigned, map[string][]byte{datadir.GenesisFile: unsigned(s.Genesis).Encode()}, nil},
		{"with a genesis that was changed after it was signed", machine.CodeBadSignature, map[string][]byte{datadir.GenesisFile: bytes.Replace(genesis, []byte(`"solo"`), []byte(`"sola"`), 1)}, nil},
		{"with a genesis that is none", membership.CodeBadGenesis, map[string][]byte{datadir.GenesisFile: []byte(`{"v":1}`)}, nil},
		{"without a genesis", CodeNotFounded, map[string][]byte{datadir.GenesisFile: nil}, nil},
		{"without keys", CodeNotFounded, map[string][]byte{datadir.KeysFile: nil}, nil},
		{"with doors open to the world and no TLS", door.CodeInsecureListen, nil, func(c *Config) { c.HTTP = "0.0.0.0:0" }},
		{"with doors open to the world and half of TLS", door.CodeBadTLS, nil, func(c *Config) { c.HTTP, c.TLSCert = "0.0.0.0:0", "cert.pem" }},
		{"with an HTTP address that is none", door.CodeBadAddress, nil, func(c *Config) { c.HTTP = "7700" }},
		{"with a libp2p address that is none", p2p.CodeBadAddress, nil, func(c *Config) { c.Listen = []string{"127.0.0.1:7701"} }},
	} {
		t.Run(c.name, func(t *testing.T) {
			for name, text := range c.files {
				write(t, s, name, text)
			}
			cfg := s.cfg
			if c.change != nil {
				c.change(&cfg)
			}
			cannotStart(t, cfg, c.code)
			write(t, s, datadir.KeysFile, keys)
			write(t, s, datadir.GenesisFile, genesis)
		})
	}
	s.start()
	if s.machines() != before || s.head() != head {
		t.Error("a refused start has changed the state")
	}
}

func read(t testing.TB, s *solo, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(s.cfg.Dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// write replaces a file of the data folder; nil removes it.
func write(t testing.TB, s *solo, name string, text []byte) {
	t.Helper()
	path := filepath.Join(s.cfg.Dir, name)
	if text == nil {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		return
	}
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
}

func unsigned(g membership.Genesis) membership.Genesis {
	g.Signatures = nil
	return g
}

func TestAFolderIsFoundedOnceAndForTheNodeThatTheGenesisNames(t *testing.T) {
	s, other := founded(t), founded(t)
	if err := Found(s.cfg.Dir, s.Genesis); err != nil {
		t.Errorf("founding again with the same genesis: %v", err)
	}
	nodetest.RefusedWith(t, Found(s.cfg.Dir, other.Genesis), membership.CodeWrongGenesis)
	_, second := nodetest.NewGenesis(t, s.must2(LoadKeys(s.cfg.Dir)).stored(), s.cfg.Listen[0])
	nodetest.RefusedWith(t, Found(s.cfg.Dir, second), CodeFounded)
	nodetest.RefusedWith(t, Found(s.cfg.Dir, unsigned(s.Genesis)), membership.CodeGenesisUnsigned)
	if g, err := LoadGenesis(s.cfg.Dir); err != nil || g.Hash() != s.Genesis.Hash() {
		t.Errorf("the folder holds %s, %v", g.Hash(), err)
	}
}

func TestANodeThatLostItsJournalSignsNothingAndSaysSo(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	if s.Node.parts.BFT == nil {
		t.Fatal("a new node cannot sign")
	}
	s.stop()
	write(t, s, datadir.BFTFile, nil)
	s.start()
	if s.Node.parts.BFT != nil {
		t.Fatal("a node signs with a journal that does not know what it has signed")
	}
}

// stranger is the configuration of a node that has not joined.
func (s *solo) stranger(t testing.TB) Config {
	return Config{Dir: t.TempDir(), Timing: nodetest.QuickTiming, Logger: nodetest.Quiet()}
}
