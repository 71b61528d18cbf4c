package migrate

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"io/fs"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readJSON(t *testing.T, path string, into any) {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	must(t, json.Unmarshal(text, into))
}

// ports dials a fixture's nodes where they listen in this test, and nothing else.
type ports map[string]string

func (p ports) DialContext(ctx context.Context, network, stored string) (net.Conn, error) {
	if p[stored] == "" {
		return nil, fmt.Errorf("no node of the fixture is at %s", stored)
	}
	return new(net.Dialer).DialContext(ctx, network, p[stored])
}

// unpack returns the configuration of each node of a cluster of the first release.
func unpack(t *testing.T, name string) []Config { return unpackOf(t, releases.First, name) }

func unpackOf(t *testing.T, release, name string) []Config {
	t.Helper()
	root := releases.Unpack(t, release, name)
	record, err := releases.ReadRecord(root)
	must(t, err)
	dialer := ports{}
	var nodes []Config
	for _, n := range record.Nodes {
		cfg := Config{Dir: filepath.Join(root, n.Dir), Node: n.ID, Logger: slog.New(slog.DiscardHandler)}
		var keys struct{ Identity json.RawMessage }
		readJSON(t, filepath.Join(cfg.Dir, keyFile), &keys)
		readJSON(t, filepath.Join(cfg.Dir, "genesis.json"), &cfg.Genesis)
		identity, err := sign.ParseKey(keys.Identity)
		must(t, err)
		port, reservation, err := freeport.Reserve()
		must(t, err)
		t.Cleanup(func() { reservation.Close() })
		dialer[fmt.Sprint("127.0.0.1:", n.Port)] = fmt.Sprint("127.0.0.1:", port)
		cfg.Network = p2p.Config{Key: identity.Private(), Listen: []string{fmt.Sprint("/ip4/127.0.0.1/tcp/", port)}, Dialer: dialer}
		nodes = append(nodes, cfg)
	}
	return nodes
}

var contentSeed = maphash.MakeSeed()

// Contents maps every file below dir to its hash, and every directory to "".
func Contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			files[path] = ""
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, path))
		files[path] = fmt.Sprintf("%d bytes, hash %x", len(text), maphash.Bytes(contentSeed, text))
		return err
	}))
	return files
}

// WantRefusal checks that a migration was refused and that dir is as it was before.
func WantRefusal(t *testing.T, err error, code, dir string, before map[string]string) {
	t.Helper()
	if r, ok := machine.IsRefusal(err); !ok || r.Code != code {
		t.Errorf("got %v, want the refusal %s", err, code)
	}
	if after := Contents(t, dir); !maps.Equal(after, before) {
		t.Errorf("the refusal changed %s:\n got %v\nwant %v", dir, after, before)
	}
}

// members are nodes with these ids.
func members(ids ...string) (nodes []membership.Node) {
	for _, id := range ids {
		nodes = append(nodes, membership.Node{Node: id})
	}
	return nodes
}
