package generate

import (
	"fmt"
	"io/fs"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/releases"
)

// conflictTable lists the first release's Go names that the API check excuses, by replacement.
func conflictTable(repository fs.FS) (string, error) {
	text, err := fs.ReadFile(repository, "internal/tools/apicheck/testdata/"+releases.First+".allow")
	if err != nil {
		return "", fmt.Errorf("read the exceptions of the API check: %w", err)
	}
	var advice []string
	names := map[string][]string{}
	for line := range strings.Lines(string(text)) {
		fields := strings.SplitN(strings.TrimSpace(line), " ", 3)
		if len(fields) < 3 || fields[0] == "#" {
			continue
		}
		name, todo := markdownCode(fields[0]), fields[2]
		if fields[1] == "comparable" {
			todo = "No longer comparable with `==`."
		}
		if names[todo] == nil {
			advice = append(advice, todo)
		}
		if n := len(names[todo]); n == 0 || names[todo][n-1] != name {
			names[todo] = append(names[todo], name)
		}
	}
	table := markdownHead("name", "what changed, or what to do")
	for _, todo := range advice {
		table += markdownRow(strings.Join(names[todo], ", "), markdownText(todo))
	}
	return table, nil
}
