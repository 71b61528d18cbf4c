package clustercmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestDevSuggestsKillingANodeOnlyIfTheClusterToleratesIt(t *testing.T) {
	var info devInfo
	for n := 1; n <= 4; n++ {
		info.Nodes = append(info.Nodes, devNode{Number: n})
		var out strings.Builder
		printDevNodes(&out, info.Nodes)
		(&app{App: &cli.App{}}).printDevUse(&out, info, "lab")
		if text := out.String(); strings.Contains(text, "dev kill 2") != (n >= 3) || strings.Contains(text, "1 nodes") {
			t.Errorf("with %d:\n%s", n, text)
		}
	}
}
