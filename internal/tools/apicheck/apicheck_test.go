package main

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// released is a module with one case of each thing that a snapshot must keep.
var released = map[string]string{
	"go.mod":              "module example.com/m\n\ngo 1.26\n",
	"cmd/tool/main.go":    "package main\nfunc Flag() {}\nfunc main() {}",
	"internal/key/key.go": "package key\ntype Key struct{ ID string `json:\"kid\"` }\nfunc (Key) Sign() {}\nfunc Unused() {}",
	"empty/empty.go":      "package empty",
	"vote/base.go":        "package vote\ntype Base struct{ Round string `json:\"round\"` }",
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

// frozen returns the path of a snapshot of the module released.
func frozen(t *testing.T) string {
	t.Helper()
	src, path := t.TempDir(), filepath.Join(t.TempDir(), "v1.api")
	writeFiles(t, src, released)
	if err := freeze(src, path); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestCheckFindsExactlyTheIncompatibleChanges(t *testing.T) {
	t.Parallel()
	snapshot, err := os.ReadFile(frozen(t))
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		replace []string // pairs of old and new text, in every file
		add     map[string]string
		allow   string
		want    []string // how each finding begins
	}{
		"private changes": {replace: []string{"weight int", "power int8", "who votes", "the voter", "func Unused() {}", "", "func Flag() {}", ""}},
		"additions":       {replace: []string{"weight int", "Weight int"}, add: map[string]string{"more/more.go": "package more\nfunc F() {}"}},
		"a type moves and leaves an alias": {add: map[string]string{
			"base/base.go": "package base\ntype Base struct{ Round string `json:\"round\"` }",
			"vote/base.go": "package vote\nimport \"example.com/m/base\"\ntype Base = base.Base",
		}},
		"a function is renamed":         {replace: []string{"func Cast", "func Send"}, want: []string{"vote.Cast removed"}},
		"a package goes":                {replace: []string{"package empty", "package main"}, want: []string{"empty.package removed"}},
		"constants change":              {replace: []string{"5, 2.0 / 3", "6, 0.667"}, want: []string{"vote.Max value", "vote.Share value"}},
		"a JSON field is renamed":       {replace: []string{`"voter"`, `"agent"`}, want: []string{`vote.Vote.Voter tag: tag changed from json:"voter" to json:"agent"`}},
		"a generic field gains options": {replace: []string{`"items"`, `"items,omitempty"`}, want: []string{"vote.Page.Items tag"}},
		"an embedded struct is nested":  {replace: []string{"\tBase\n", "\tBase `json:\"base\"`\n"}, want: []string{"vote.Vote.Base tag"}},
		"an exposed internal type changes": {
			replace: []string{`"kid"`, `"id"`, "Sign()", "Sign(int)"},
			want:    []string{"internal/key.Key.ID tag", "internal/key.Key.Sign type"},
		},
		"an internal package moves, and a signature replaces its type": {
			replace: []string{"m/internal/key", "m/internal/base/key", "Cast(k key.Key", "Cast(k Base"},
			add: map[string]string{
				"internal/base/key/key.go": "package key\ntype Key struct{ ID string `json:\"kid\"` }\nfunc (Key) Sign() {}",
			},
			want: []string{"vote.Cast type"},
		},
		"an internal type has no public name": {
			replace: []string{"func Unused() {}", "type Ring struct{}\nfunc (Key) Ring() *Ring { return nil }"},
			want:    []string{"internal/key.Ring is part of the public API"},
		},
		"an interface grows":         {replace: []string{"Put(Vote)", "Put(Vote); Close()"}, want: []string{"vote.Store.Close added"}},
		"a struct is not comparable": {replace: []string{"weight int", "weight []int"}, want: []string{"vote.Vote comparable"}},
		"a difference is allowed":    {replace: []string{"= 5,", "= 6,"}, allow: "# limits\nvote.Max value It only grows.\n"},
		"an allowance is stale":      {allow: "vote.Max value It only grows.\n", want: []string{"vote.Max value: no such difference"}},
		"an allowance is of another kind": {
			replace: []string{"const Max,", "const Most,"}, allow: "vote.Max value It only grows.\n",
			want: []string{"vote.Max removed", "vote.Max value: no such difference"},
		},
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
			writeFiles(t, data, map[string]string{"v1.api": string(snapshot), "v1.allow": c.allow})
			got, err := check(src, data)
			if err != nil {
				t.Fatal(err)
			}
			if !slices.EqualFunc(got, c.want, func(got, want string) bool { return strings.HasPrefix(strings.TrimPrefix(got, "v1: "), want) }) {
				t.Fatalf("got findings %q, want %q", got, c.want)
			}
		})
	}
}

func TestFreezeNeverOverwritesARelease(t *testing.T) {
	t.Parallel()
	src, data := t.TempDir(), t.TempDir()
	writeFiles(t, src, released)
	writeFiles(t, data, map[string]string{"v1.api": "first"})
	path := filepath.Join(data, "v1.api")
	err := freeze(src, path)
	if text, _ := os.ReadFile(path); err == nil || string(text) != "first" {
		t.Fatalf("got error %v and the text %q, want an error and the first text", err, text)
	}
}

func TestCheckFailsWithoutARelease(t *testing.T) {
	t.Parallel()
	if _, err := check(".", t.TempDir()); err == nil || !strings.Contains(err.Error(), "no frozen release") {
		t.Fatalf("got %v, want an error that says no release is frozen", err)
	}
}

func FuzzAllowListNeedsOneReasonForEachEntry(f *testing.F) {
	for _, seed := range []string{"a.B removed Use C.", "a.B removed", "a.B tag x\na.B tag y", "# only a comment\n\n"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		list, err := parseAllowList("f", text)
		if err != nil {
			return
		}
		for i, a := range list {
			if list.index(a.name, a.kind) != i {
				t.Fatalf("accepted %s %s twice", a.name, a.kind)
			}
			if _, err := parseAllowList("f", a.name+" "+a.kind); err == nil {
				t.Fatalf("accepted %s %s without a reason", a.name, a.kind)
			}
		}
	})
}
