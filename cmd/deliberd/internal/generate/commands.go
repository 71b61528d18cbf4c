package generate

import (
	"strings"

	"github.com/spf13/cobra"
)

// commandTables lists all commands but the hidden ones, one table for each group.
func commandTables(root *cobra.Command) string {
	var tables []string
	for _, group := range append(root.Groups(), &cobra.Group{Title: "Other"}) {
		rows := ""
		for _, c := range root.Commands() {
			// The jepsen commands differ by operating system, and the page must not.
			if c.GroupID == group.ID && c.Name() != "jepsen" {
				rows += commandRows(c)
			}
		}
		if rows != "" {
			heading := "## " + strings.TrimSuffix(group.Title, ":") + "\n\n"
			tables = append(tables, heading+markdownHead("command", "summary")+rows)
		}
	}
	return strings.Join(tables, "\n")
}

func commandRows(c *cobra.Command) string {
	if !c.IsAvailableCommand() {
		return ""
	}
	use := strings.TrimPrefix(c.Parent().CommandPath()+" "+c.Use, "deliberd ")
	rows := markdownRow(markdownCode(use), markdownText(c.Short))
	for _, child := range c.Commands() {
		rows += commandRows(child)
	}
	return rows
}
