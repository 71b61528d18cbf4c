package catalog

import (
	"encoding/json"
	"flag"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the renderer's copy of the component table")

func TestTheRenderersTableIsCurrent(t *testing.T) {
	t.Parallel()
	const file = "../../../web/src/catalog/components.json"
	var rows []string
	for _, name := range Core().Names() {
		c, _ := Core().Component(name)
		row, err := json.Marshal(c)
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, string(row))
	}
	want := `{"id":"` + ID + `","components":[` + "\n" + strings.Join(rows, ",\n") + "\n]}\n"
	if *update {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(file); err != nil || strings.ReplaceAll(string(got), "\r", "") != want {
		t.Errorf("%s is not current (%v): run go test ./internal/rules/catalog -run TableIsCurrent -update", file, err)
	}
}
