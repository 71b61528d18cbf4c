//go:build unix

package protect

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// home has a gate in ~/données/gate, and serves ~/project from ~.
func home(t testing.TB) (string, Paths) {
	dir := t.TempDir()
	t.Setenv("HOME", dir)
	gate := filepath.Join(dir, "données/gate")
	os.MkdirAll(gate+"/keys", 0o700)
	os.MkdirAll(dir+"/project/gate/keys", 0o700)
	os.WriteFile(gate+"/keys/kim.json", nil, 0o600)
	for link, target := range map[string]string{"in": "../données/gate/keys", "up": dir + "/données", "new": gate + "/new.yaml", "loop": "loop", "deep": "gate/keys"} {
		if err := os.Symlink(target, dir+"/project/"+link); err != nil {
			t.Fatal(err)
		}
	}
	return dir, Paths{Protected: []string{gate}, Workdir: dir, Served: []string{dir + "/project"}}
}

func TestEveryUsualSpellingOfAProtectedPathIsFound(t *testing.T) {
	dir, p := home(t)
	for want, paths := range map[bool][]string{
		true: {
			"H/données/gate", "H//données/./gate/new", "H/project/../données/gate/x", "H/none/../données/gate/x", "~/données/gate/x", "$HOME/données/gate/x",
			"données/gate/x", "../données/gate/x", " 'H/données/gate' ", "H/DONNÉES/Gate/x", "H/project/up/gate/x", "in/x", "in/../x", "new", "deep/../in",
			"file://H/donn%C3%A9es/%67ate/x", "file://localhostH/données/gate?x", "file:H/données/gate", "file://~/données/gate", "H/donne\u0301es/gate/x",
			"file://H/%zz/../données/%67ate/x", "file://H/données/ga\tte/x", "fi\nle://H/données\\gate", "\x01file://H/données/%67ate", "file://H/x/%2e%2e/données/gate", "file://H/a%2fb/../données/%67ate",
			"cat ~/données/gate/x | wc", "/mnt/volume/gate/keys/kim.json", "H/" + strings.Repeat("x/../", 2000) + "données/gate",
		},
		false: {"H", "/", ".", "~", "gate", "H/données", "H/données/gate2", "gate/keys/other.json", "loop/x", "https://example.com/gate/keys", "two\nlines ~/données/gate", "\x00"},
	} {
		for _, path := range paths {
			text, _ := json.Marshal(strings.ReplaceAll(path, "H/", dir+"/"))
			if path == "H" {
				text, _ = json.Marshal(dir)
			}
			for _, shape := range []string{`{"path":%}`, `{"a":[1e999,{"b":["x",%]}]}`, `{%:1}`, `{"a":%,"a":"x"}`} {
				if got := p.Reached("read_file", []byte(strings.Replace(shape, "%", string(text), 1))); (got != "") != want {
					t.Errorf("%.100q in %s: %q", path, shape, got)
				}
			}
		}
	}
}

func TestOnlyToolsThatWorkOnTreesReachAProtectedPathFromAbove(t *testing.T) {
	_, p := home(t)
	for call, want := range map[string]bool{
		`grep {"path":"données"}`: true, `move_file {"source":"~/données"}`: true, `directoryTree {"path":"up"}`: true, `search_files {"path":".."}`: true, `list {"path":"/","recursive":true}`: true,
		`list_directory {"path":"~"}`: false, `list {"path":"/","recursive":false}`: false, `directory_tree {"path":"."}`: false, `start {"path":"~"}`: false,
	} {
		tool, arguments, _ := strings.Cut(call, " ")
		if got := p.Reached(tool, []byte(arguments)); (got != "") != want {
			t.Errorf("%s: %q", call, got)
		}
	}
}

func TestAServerThatRunsInAProtectedDirectoryStillTakesWords(t *testing.T) {
	_, p := home(t)
	p.Workdir = p.Protected[0]
	if word, file := p.Reached("read", []byte(`["hello"]`)), p.Reached("read", []byte(`["keys/kim.json"]`)); word != "" || file == "" {
		t.Errorf("a word: %q, a file: %q", word, file)
	}
}

func FuzzNoOtherArgumentHidesAProtectedPath(f *testing.F) {
	f.Add("file://%zz/~/../ 'a/b'")
	_, p := home(f)
	f.Fuzz(func(t *testing.T, other string) {
		arguments, _ := json.Marshal([]string{other, "in"})
		if p.Reached(other, arguments) == "" {
			t.Errorf("%s passes", arguments)
		}
	})
}

func TestAProtectedPathIsFoundByAMacsSpellingsAndByItsOtherNames(t *testing.T) {
	dir, p := home(t)
	p.Protected = []string{dir + "/.ssh", dir + "/Application Support/gate", dir + "/données/gate/keys/kim.json"}
	if err := os.Link(p.Protected[2], dir+"/project/hard"); err != nil {
		t.Skip(err)
	}
	for text, want := range map[string]bool{
		"~/.ßh/id": true, "~/.ſſh": true, "~/.ẞH": true, "hard": true, "~/.sh/id": false,
		`cat "$HOME/Application Support/gate/keys/"*`:      true,
		`cat ~/Application\ Support/gate/a`:                true,
		`tar --file=~/'Application Support'/gate/a`:        true,
		`sh -c "cat \"$HOME/Application Support/gate\"/a"`: true,
		`cat "$HOME/Application Support/other/"*`:          false,
	} {
		arguments, _ := json.Marshal([]string{text})
		if got := p.Reached("run", arguments); (got != "") != want {
			t.Errorf("%s: %q", text, got)
		}
	}
}

func TestAnExceptionOpensOnlyThatFile(t *testing.T) {
	dir, p := home(t)
	os.WriteFile(dir+"/données/gate/policy.yaml", nil, 0o600)
	p.Except = []string{dir + "/données/gate/policy.yaml"}
	for path, want := range map[string]bool{"up/gate/policy.yaml": false, "up/gate": true, "up/gate/policy.yaml/../keys": true} {
		if got := p.Reached("read", []byte(`"~/project/`+path+`"`)); (got != "") != want {
			t.Errorf("%s: %q", path, got)
		}
	}
}
