package catalog

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

func TestTheCoreCatalogHas201ComponentsIn11Families(t *testing.T) {
	t.Parallel()
	families, props := map[string]bool{}, 0
	for _, name := range Core().Names() {
		c, _ := Core().Component(name)
		families[c.Family] = true
		props += len(c.Props)
		for _, p := range c.Props {
			if !slices.Contains(types, p.Type) {
				t.Errorf("%s.%s has the type %q", name, p.Name, p.Type)
			}
		}
	}
	if n := len(Core().Names()); n != 201 || len(families) != 11 || props != 777 {
		t.Errorf("%d components, %d families, %d props", n, len(families), props)
	}
}

func TestTheTableAgreesWithTheReferenceCatalog(t *testing.T) {
	t.Parallel()
	dir := vectors.Reference(t, "coalition-reference")
	var reference map[string]struct {
		Doors, Events []string
		Props         map[string]Prop
	}
	text, err := os.ReadFile(filepath.Join(dir, "catalog.json"))
	if err != nil || json.Unmarshal(text, &reference) != nil || !slices.Equal(keys(reference), Core().Names()) {
		t.Fatalf("the components differ, or the file is unreadable: %v", err)
	}
	for name, want := range reference {
		got, _ := Core().Component(name)
		if !slices.Equal(slices.Sorted(slices.Values(got.Devices)), slices.Sorted(slices.Values(want.Doors))) || len(got.Props) != len(want.Props) {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
		for _, p := range got.Props {
			if w := want.Props[p.Name]; w.Type != p.Type || w.Required != p.Required || !slices.Equal(w.Values, p.Values) {
				t.Errorf("%s: %+v, want %+v", name, p, w)
			}
		}
		for _, event := range want.Events {
			if !slices.ContainsFunc(got.Events, func(e Event) bool { return strings.HasPrefix(event, e.Name) }) {
				t.Errorf("%s lacks the event %s", name, event)
			}
		}
	}
}

func rules(problems []Problem) string {
	var all []string
	for _, p := range problems {
		all = append(all, p.Rule)
	}
	return strings.Join(all, " ")
}

func chain(n int) string {
	nodes := []string{`{"id":"root","component":"Column","children":["2"]}`}
	for i := 2; i < n; i++ {
		nodes = append(nodes, fmt.Sprintf(`{"id":"%d","component":"Column","children":["%d"]}`, i, i+1))
	}
	return strings.Join(nodes, ",") + fmt.Sprintf(`,{"id":"%d","component":"Column"}`, n)
}

func TestATreeIsRefusedByTheRuleThatItBreaks(t *testing.T) {
	t.Parallel()
	const (
		ref     = `"01J00000000000000000000000"`
		root    = `{"id":"root","component":`
		consent = root + `"ConsentCard","consequence":"x","decision_deadline":"2030-01-01T00:00:00Z","subject":{"kind":"plan","id":` + ref
		column  = root + `"Column","children":`
		leaf    = `{"id":"a","component":"Text","text":"1 < 2 & so on"}`
	)
	for _, c := range []struct{ tree, data, want string }{
		{column + `["a"]},` + leaf, "", ""},
		{consent + `,"revision":2}}`, "", ""},
		{consent + `,"revision":0}}`, "", "unbound_number prop_type"},
		{root + `"Meter","label":"x","value":{"value":1.5,"event_ref":` + ref + `}}`, "", ""},
		{root + `"Meter","label":"x","value":1.5}`, "", "unbound_number prop_type"},
		{root + `"Card","fields":[{"n":[3]}]}`, "", "unbound_number"},
		{root + `"Card","fields":{"path":"/f"}}`, `{"f":[{"n":3}]}`, "unbound_number"},
		{root + `"Card","fields":{"path":"/f/0"}}`, `{"f":["text"]}`, "prop_type"},
		{root + `"Card","fields":{"path":"/later"}}`, `{}`, ""},
		{root + `"Text","text":{"path":"/gone"}}`, `{}`, "missing_prop"},
		{root + `"Card","fields":{"path":"f"}}`, "", "prop_type"},
		{root + `"Card","scope":{"audience":"roles"}}`, "", "prop_type"},
		{root + `"Card","scope":{"audience":"roles","roles":["a"]}}`, "", ""},
		{root + `"List","items":[]}`, "", "prop_type"},
		{root + `"Avatar","label":"x","seat":"3"}`, "", ""},
		{root + `"Avatar","label":"x","seat":"6"}`, "", "prop_type"},
		{root + `"Text","text":"< script"}`, "", "html"},
		{root + `"Text","text":"<\u00a0/b"}`, "", "html"},
		{root + `"Text","text":"&#60;"}`, "", "html"},
		{root + `"Card","fields":[{"<b":"x"}]}`, "", "html"},
		{root + `"Text"}`, "", "missing_prop"},
		{root + `"Card","colour":"red"}`, "", "unknown_prop"},
		{root + `"Marquee"}`, "", "unknown_component"},
		{leaf, "", "root"},
		{column + `[]},` + leaf, "", "orphan"},
		{column + `["a"]},` + leaf + "," + leaf, "", "id"},
		{column + `["a","a"]},` + leaf, "", "shared_child"},
		{column + `["root"]}`, "", "cycle"},
		{column + `["b"]}`, "", "missing_child"},
		{column + `{"path":"/c"}}`, "", "prop_type"},
		{chain(MaxDepth), "", ""},
		{chain(MaxDepth + 1), "", "too_deep"},
		{chain(MaxComponents + 1), "", "too_large"},
		{`{`, "", "shape"},
	} {
		if got := Core().Validate([]byte("["+c.tree+"]"), []byte(c.data)); rules(got) != c.want {
			t.Errorf("%.150s: %v, want %q", c.tree, got, c.want)
		}
	}
}

func TestAPackAddsComponentsAndReplacesNone(t *testing.T) {
	t.Parallel()
	views, problems := ParseViews([]byte(`{"components":{"Pager":{"props":["who","since"],"required":["who"]},
		"Load":{"props":{"on":"boolean","unit":{"type":"enum","values":["rps"]}}}},"order":{"lead":{"wide":["Pager","Card"]}}}`), []string{"lead"})
	if problems != nil || len(views.Order["lead"]["wide"]) != 2 {
		t.Fatal(views.Order, problems)
	}
	tree := []byte(`[{"id":"root","component":"Pager"}]`)
	if with, without := rules(views.Catalog.Validate(tree, nil)), rules(Core().Validate(tree, nil)); with != RuleMissingProp || without != RuleUnknownComponent {
		t.Errorf("with the pack %q, without it %q", with, without)
	}
	for text, want := range map[string]string{
		`{"components":{"Card":{}}}`:                     "component_override",
		`{"components":{"X":{"required":["a"]}}}`:        "unknown_prop",
		`{"components":{"X":{"props":{"a":"enum"}}}}`:    "prop_type",
		`{"components":{"x":{"props":["id"]}},"more":1}`: "shape shape shape",
		`{"order":{"guest":{"watch":["Marquee"]}}}`:      "unknown_role unknown_device unknown_component",
		`[]`: "shape",
	} {
		if _, got := ParseViews([]byte(text), []string{"lead"}); rules(got) != want {
			t.Errorf("%s: %v, want %s", text, got, want)
		}
	}
}

func FuzzTreesAndViews(f *testing.F) {
	f.Add([]byte(`[{"id":"root","component":"Card","fields":{"path":"/a/0"}}]`), []byte(`{"a":[[]]}`))
	f.Add([]byte(`[{"id":"root","component":"X"}]`), []byte(`{"components":{"X":{"props":["a"]}}}`))
	f.Fuzz(func(t *testing.T, tree, other []byte) {
		views, _ := ParseViews(other, nil)
		if problems := views.Catalog.Validate(tree, other); len(problems) == 0 && !json.Valid(tree) {
			t.Error("accepted what is not JSON")
		}
		for _, name := range append(Surface{tree, other}.Placeholders(), views.Placeholders()...) {
			if c, _ := Core().Component(name); !c.Placeholder {
				t.Errorf("%q is not a placeholder", name)
			}
		}
	})
}
