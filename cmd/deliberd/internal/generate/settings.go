package generate

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

// settingTable lists the configuration keys with their defaults.
func settingTable() string {
	var out strings.Builder
	out.WriteString(markdownHead("key", "default", "flag", "meaning"))
	values := cli.Defaults()
	for _, k := range cli.Knobs {
		value, flag := "", ""
		if text := cli.YAMLValue(k.At(&values)); text != `""` && text != "[]" {
			value = markdownCode(text)
		}
		if slices.Contains(cli.ClientKnobs, k.Key) || slices.Contains(cli.NodeKnobs, k.Key) {
			flag = markdownCode("--" + k.Flag())
		}
		out.WriteString(markdownRow(markdownCode(k.Key), value, flag, markdownText(k.About)))
	}
	return out.String()
}
