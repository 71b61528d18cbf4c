package main

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// released is a module with one case of each thing that a snapshot must keep.
var released = map[string]string{
	"go.mod":              "module example.com/m\n\ngo 1.26\n",
	"cmd/tool/main.go":    "package main\nfunc Flag() {}\nfunc main() {}",
	"internal/key/key.go": "package key\ntype Key struct{ ID string `json:\"kid\"` }\nfunc (Key) Sign() {}\nfunc Unused() {}",
	"peer/peer.go":        "package peer\ntype Addr struct{ Host string }\nfunc Dial() {}",
	"node/types.go":       "package node\ntype Config struct{ Dir string }",
	"node/node.go": `package node
import (
	"example.com/m/peer"
)
import "example.com/m/internal/key"
type Signer = key.Key
func Start(c Config, a peer.Addr) {}
func Inspect() {}
`,
	"vote/base.go": "package vote\ntype Base struct{ Round string `json:\"round\"` }",
	"vote/vote.go": `package vote
import "example.com/m/internal/key"
const Max, Share, Mark = 5, 2.0 / 3, 'x'
type Key = key.Key
type Vote struct {
	Base
	Voter  string ` + "`json:\"voter\" doc:\"who votes\"`" + `
	weight int
}
type Page[T any] struct{ Items []T ` + "`json:\"items\"`" + ` }
func (p Page[T]) First() T { return p.Items[0] }
type Store interface{ Put(Vote) }
func Cast(k key.Key, v Vote) Page[Vote] { return Page[Vote]{} }
`,
}

const documentedNames = "vote * # all of it\nnode Sta*\n"

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// frozen returns the snapshot of the module released.
func frozen(t *testing.T) string {
	t.Helper()
	src, data := t.TempDir(), t.TempDir()
	writeFiles(t, src, released)
	writeFiles(t, data, map[string]string{documentedFile: documentedNames})
	if err := write(src, data); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(data, releasedFile))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestCheckFindsExactlyTheIncompatibleChanges(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	snapshot := frozen(t)
	for name, c := range map[string]struct {
		replace []string // pairs of old and new text, in every file
		add     map[string]string
		edit    []string // pairs of old and new text, in the released API
		want    []string // how each finding begins
	}{
		"private changes": {replace: []string{"weight int", "power int8", "who votes", "the voter", "func Unused() {}", "", "func Flag() {}", ""}},
		"additions":       {replace: []string{"weight int", "Weight int"}, add: map[string]string{"more/more.go": "package more\nfunc F() {}"}},
		"a type moves and leaves an alias": {add: map[string]string{
			"base/base.go": "package base\ntype Base struct{ Round string `json:\"round\"` }",
			"vote/base.go": "package vote\nimport \"example.com/m/base\"\ntype Base = base.Base",
		}},
		"a function is renamed":           {replace: []string{"func Cast", "func Send"}, want: []string{"vote.Cast: removed"}},
		"a documented name goes":          {replace: []string{"func Start", "func start"}, want: []string{"node.Start: removed"}},
		"an internal type loses an alias": {replace: []string{"type Signer", "type Other"}, want: []string{"node.Signer: removed"}},
		"undocumented names go":           {replace: []string{"func Inspect() {}", "", "func Dial() {}", ""}},
		"a needed type changes":           {replace: []string{"Dir string", "Path string"}, want: []string{"node.Config.Dir: removed"}},
		"a needed, hidden type changes":   {replace: []string{"Host string", ""}, want: []string{"peer.Addr.Host: removed"}},
		"an undocumented package moves": {
			replace: []string{"m/peer", "m/net/peer"},
			add:     map[string]string{"net/peer/peer.go": released["peer/peer.go"], "peer/peer.go": "package peer"},
		},
		"a needed type moves and leaves an alias that nothing uses": {
			replace: []string{"c Config", "c peer.Config", "func Dial() {}", "type Config struct{ Dir string }"},
			add: map[string]string{
				"node/types.go": "package node\nimport \"example.com/m/peer\"\ntype Config = peer.Config",
			},
		},
		"a needed type moves without an alias": {
			replace: []string{"c Config", "c peer.Config", "func Dial() {}", "type Config struct{ Dir string }"},
			add:     map[string]string{"node/types.go": "package node"},
			want:    []string{"node.Config: removed", "node.Start: changed"},
		},
		"constants change":              {replace: []string{"5, 2.0 / 3", "6, 0.667"}, want: []string{"vote.Max: value", "vote.Share: value"}},
		"a JSON field is renamed":       {replace: []string{`"voter"`, `"agent"`}, want: []string{`vote.Vote.Voter: tag changed from json:"voter" to json:"agent"`}},
		"a generic field gains options": {replace: []string{`"items"`, `"items,omitempty"`}, want: []string{"vote.Page.Items: tag"}},
		"an embedded struct is nested":  {replace: []string{"\tBase\n", "\tBase `json:\"base\"`\n"}, want: []string{"vote.Vote.Base: tag"}},
		"an exposed internal type changes": {
			replace: []string{`"kid"`, `"id"`, "Sign()", "Sign(int)"},
			want:    []string{"internal/key.Key.ID: tag", "internal/key.Key.Sign: changed"},
		},
		"an internal package moves, and a signature replaces its type": {
			replace: []string{"m/internal/key", "m/internal/base/key", "Cast(k key.Key", "Cast(k Base"},
			add: map[string]string{
				"internal/base/key/key.go": "package key\ntype Key struct{ ID string `json:\"kid\"` }\nfunc (Key) Sign() {}",
			},
			want: []string{"vote.Cast: changed"},
		},
		"an internal type has no public name": {
			replace: []string{"func Unused() {}", "type Ring struct{}\nfunc (Key) Ring() *Ring { return nil }"},
			want:    []string{"internal/key.Ring is part of the public API"},
		},
		"an interface grows":         {replace: []string{"Put(Vote)", "Put(Vote); Close()"}, want: []string{"vote.Store.Close: added"}},
		"a struct is not comparable": {replace: []string{"weight int", "weight []int"}, want: []string{"vote.Vote: old is comparable"}},
		"a break is recorded":        {replace: []string{"= 5,", "= 6,"}, edit: []string{"Max = 5", "Max = 6"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := maps.Clone(released)
			for name, text := range files {
				files[name] = strings.NewReplacer(c.replace...).Replace(text)
			}
			maps.Copy(files, c.add)
			src, data := t.TempDir(), t.TempDir()
			writeFiles(t, src, files)
			writeFiles(t, data, map[string]string{
				documentedFile: documentedNames,
				releasedFile:   strings.NewReplacer(c.edit...).Replace(snapshot),
			})
			got, err := check(src, data)
			if err != nil {
				t.Fatal(err)
			}
			if !slices.EqualFunc(got, c.want, strings.HasPrefix) {
				t.Fatalf("got findings %q, want %q", got, c.want)
			}
		})
	}
}

func TestWriteRefusesADocumentedNameThatIsMissing(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	for line, want := range map[string]string{"node Begin": "node.Begin", "gone *": "gone.*", "node": "want a package and"} {
		src, data := t.TempDir(), t.TempDir()
		writeFiles(t, src, released)
		writeFiles(t, data, map[string]string{documentedFile: line})
		if err := write(src, data); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", line, err, want)
		}
	}
}

func TestCheckFailsWithoutARelease(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	writeFiles(t, data, map[string]string{documentedFile: documentedNames})
	if _, err := check(".", data); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("got %v, want an error that says %s is missing", err, releasedFile)
	}
}
