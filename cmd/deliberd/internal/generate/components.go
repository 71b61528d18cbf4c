package generate

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/catalog"
)

// componentTable is the renderer's copy of the component catalog, with a line for each component.
func componentTable() (string, error) {
	var rows []string
	for _, name := range catalog.Core().Names() {
		component, _ := catalog.Core().Component(name)
		row, err := json.Marshal(component)
		if err != nil {
			return "", fmt.Errorf("encode the component %s: %w", name, err)
		}
		rows = append(rows, string(row))
	}
	return `{"id":"` + catalog.ID + `","components":[` + "\n" + strings.Join(rows, ",\n") + "\n]}\n", nil
}
