package surface

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/packdir"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

const moduleRoot = "../../.."

// productFiles reads the files under root whose names have an ending, by path.
// It leaves out tests, and the catalog itself, which names every component.
func productFiles(t *testing.T, root, ending string) map[string]string {
	t.Helper()
	skipped := []string{".git", "node_modules", "testdata", "catalog"}
	files := map[string]string{}
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(skipped, entry.Name()):
			return filepath.SkipDir
		case entry.IsDir() || !strings.HasSuffix(path, ending) || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		text, err := os.ReadFile(path)
		files[path] = string(text)
		return err
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("%d files in %s end in %s: %v", len(files), root, ending, err)
	}
	return files
}

func TestTheProductUsesNoPlaceholder(t *testing.T) {
	t.Parallel()
	used := map[string]string{} // a file, by the name that it has
	sources := productFiles(t, moduleRoot, ".go")
	composers := map[string]bool{}
	for path, text := range sources {
		if strings.Contains(text, `/internal/rules/catalog"`) {
			composers[filepath.Dir(path)] = true
		}
	}
	// Trees are built in several ways, so in these packages every string counts unless it is a label.
	word := regexp.MustCompile(`((?i:label|title|text)"?: *)?"([A-Z]\w+)\\?"`)
	for path, text := range sources {
		if !composers[filepath.Dir(path)] {
			continue
		}
		for _, match := range word.FindAllStringSubmatch(text, -1) {
			if match[1] == "" {
				used[match[2]] = path
			}
		}
	}
	node := regexp.MustCompile(`component"?: *"(\w+)"`)
	for path, text := range productFiles(t, moduleRoot+"/web/src", ".ts") {
		for _, match := range node.FindAllStringSubmatch(text, -1) {
			used[match[1]] = path
		}
	}
	if used["ConsentCard"] == "" || used["Timeline"] == "" {
		t.Fatal("the search misses the trees of surfaces or of rooms")
	}
	for name, path := range used {
		if c, _ := catalog.Core().Component(name); c.Placeholder {
			t.Errorf("%s uses the placeholder %s: implement it, and mark it in components.txt", path, name)
		}
	}
}

func TestNoPackUsesAPlaceholder(t *testing.T) {
	t.Parallel()
	check := func(t *testing.T, root string) {
		for manifest := range productFiles(t, root, pack.ManifestFile) {
			p, err := packdir.Load(filepath.Dir(manifest))
			if err != nil {
				t.Fatalf("%s: %v", manifest, err)
			}
			views, _ := catalog.ParseViews(p.Views, p.RoleIDs())
			if names := views.Placeholders(); len(names) > 0 {
				t.Errorf("%s uses the placeholders %v", p.Name, names)
			}
		}
	}
	t.Run("examples", func(t *testing.T) { check(t, moduleRoot+"/examples") })
	t.Run("reference", func(t *testing.T) { check(t, vectors.Reference(t, "coalition-reference/packs")) })
	t.Run("starter", func(t *testing.T) {
		dir := t.TempDir()
		if err := packdir.New(dir, "starter"); err != nil {
			t.Fatal(err)
		}
		check(t, dir)
	})
}
