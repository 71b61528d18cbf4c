package cli

import (
	"fmt"
	"strconv"
	"strings"
)

// ConfigHeader begins every file that init or join has written.
const ConfigHeader = "# deliberd configuration."

// ConfigText writes every setting with what it is about; those that are at
// their default stand as comments.
func ConfigText(s Settings) string {
	var b strings.Builder
	b.WriteString(ConfigHeader + " Flags and environment variables (such as DELIBERD_HTTP) override this file.\n# Relative paths start at this file's directory. Commented-out settings show their defaults.\n# To validate the file, run `deliberd config check`.\n")
	standard := Defaults()
	for _, k := range Knobs {
		value := YAMLValue(k.At(&s))
		comment := ""
		if value == YAMLValue(k.At(&standard)) {
			comment = "# "
		}
		fmt.Fprintf(&b, "\n# %s\n%s%s: %s\n", k.About, comment, k.Key, value)
	}
	return b.String()
}

func YAMLValue(at any) string {
	switch at := at.(type) {
	case *string:
		return strconv.Quote(*at)
	case *bool:
		return strconv.FormatBool(*at)
	case *[]string:
		quoted := make([]string, len(*at))
		for i, item := range *at {
			quoted[i] = strconv.Quote(item)
		}
		return "[" + strings.Join(quoted, ", ") + "]"
	}
	return ""
}
