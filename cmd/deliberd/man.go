package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func (a *app) manCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "man DIR",
		Short:   "Write a man page for each command into a directory",
		Example: "  deliberd man ~/.local/share/man/man1",
		Args:    cli.Args("DIR"),

		PersistentPreRunE: cli.WithoutSettings,
		RunE: func(_ *cobra.Command, given []string) error {
			if err := os.MkdirAll(given[0], 0o755); err != nil {
				return err
			}
			pages := manPages((&app{&cli.App{}}).root(), sourceDate())
			for name, page := range pages {
				if err := os.WriteFile(filepath.Join(given[0], name+".1"), []byte(page), 0o644); err != nil {
					return err
				}
			}
			return a.Show(map[string]any{"directory": given[0], "pages": len(pages)}, func(w io.Writer) {
				fmt.Fprintf(w, "wrote %d pages to %s\n", len(pages), given[0])
			})
		},
	}
}

// manPages renders a command and those below it, by page name. Cobra's own generator is not
// used: it reads help as Markdown, which garbles patterns such as risk.* and aligned lists.
func manPages(root *cobra.Command, date time.Time) map[string]string {
	pages := map[string]string{}
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		pages[manName(c)] = manPage(c, date)
		for _, sub := range c.Commands() {
			if sub.IsAvailableCommand() {
				walk(sub)
			}
		}
	}
	walk(root)
	return pages
}

func manName(c *cobra.Command) string { return strings.ReplaceAll(c.CommandPath(), " ", "-") }

// sourceDate is today, or the date in SOURCE_DATE_EPOCH, which reproducible builds set.
func sourceDate() time.Time {
	if seconds, err := strconv.ParseInt(os.Getenv("SOURCE_DATE_EPOCH"), 10, 64); err == nil {
		return time.Unix(seconds, 0).UTC()
	}
	return time.Now()
}

func manPage(c *cobra.Command, date time.Time) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".TH %s 1 %s deliberd \"deliberd manual\"\n.nh\n.ad l\n", roff(strings.ToUpper(manName(c))), date.Format(time.DateOnly))
	fmt.Fprintf(&b, ".SH NAME\n%s \\- %s\n.SH SYNOPSIS\n%s\n", roff(manName(c)), roff(c.Short), roff(c.UseLine()))
	b.WriteString(".SH DESCRIPTION\n")
	for i, paragraph := range strings.Split(strings.Trim(cmp.Or(c.Long, c.Short+"."), "\n"), "\n\n") {
		b.WriteString(cli.Yes(i > 0, ".PP\n"))
		if strings.Contains("\n"+paragraph, "\n ") { // a list or a table
			fmt.Fprintf(&b, ".nf\n%s\n.fi\n", roff(paragraph))
		} else {
			fmt.Fprintln(&b, roff(paragraph))
		}
	}
	b.WriteString(cli.Yes(c.HasAvailableSubCommands(), ".SH COMMANDS\n"))
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			fmt.Fprintf(&b, ".TP\n.BR %s (1)\n%s\n", roff(manName(sub)), roff(sub.Short))
		}
	}
	manOptions(&b, "OPTIONS", c.NonInheritedFlags())
	manOptions(&b, `"INHERITED OPTIONS"`, c.InheritedFlags())
	if c.Example != "" {
		fmt.Fprintf(&b, ".SH EXAMPLES\n.nf\n%s\n.fi\n", roff(c.Example))
	}
	if c.HasParent() {
		fmt.Fprintf(&b, ".SH \"SEE ALSO\"\n.BR %s (1)\n", roff(manName(c.Parent())))
	}
	return b.String()
}

func manOptions(b *strings.Builder, title string, set *pflag.FlagSet) {
	b.WriteString(cli.Yes(set.HasAvailableFlags(), ".SH "+title+"\n"))
	set.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		switch f.DefValue {
		case "", "0", "0s", "false", "[]":
		default:
			usage += " (default " + f.DefValue + ")"
		}
		fmt.Fprintf(b, ".TP\n\\fB%s\\fR%s\n%s\n", roff("--"+f.Name), cli.Yes(value != "", ` \fI`+roff(value)+`\fR`), roff(usage))
	})
}

// roff escapes text so that it is printed, and can be copied, as it is.
func roff(text string) string {
	var b strings.Builder
	for i, r := range text {
		switch escape := roffEscapes[r]; {
		case escape != "":
			b.WriteString(escape)
		case r == '.' && (i == 0 || text[i-1] == '\n'): // would begin a request
			b.WriteString(`\&.`)
		case r > '~':
			fmt.Fprintf(&b, `\[u%04X]`, r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

var roffEscapes = map[rune]string{'\\': `\e`, '-': `\-`, '\'': `\(aq`, '`': `\(ga`, '~': `\(ti`, '^': `\(ha`}
