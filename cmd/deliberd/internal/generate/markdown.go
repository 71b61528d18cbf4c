package generate

import "strings"

// markdownHead starts a table.
func markdownHead(columns ...string) string {
	return markdownRow(columns...) + strings.Repeat("|---", len(columns)) + "|\n"
}

func markdownRow(cells ...string) string {
	return "| " + strings.Join(cells, " | ") + " |\n"
}

// markdownText escapes what would end a table cell or start markup.
var markdownText = strings.NewReplacer("|", `\|`, "<", `\<`, "*", `\*`).Replace

// markdownCode is empty for an empty string.
func markdownCode(text string) string {
	if text == "" {
		return ""
	}
	return "`" + strings.ReplaceAll(text, "|", `\|`) + "`"
}
