package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/internal/base/visible"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// Show prints a value as JSON with --json, one field of it with --field, and otherwise lets text print it.
func (a *App) Show(v any, text func(w io.Writer)) error {
	if a.field.path != nil {
		result, err := plainjson.Marshal(v)
		if err != nil {
			return fmt.Errorf("encode the result: %w", err)
		}
		return a.printField(result)
	}
	if a.JSON {
		enc := json.NewEncoder(a.Out)
		enc.SetEscapeHTML(false)
		return enc.Encode(v)
	}
	text(a.Out)
	return nil
}

// Table prints aligned columns; an empty table prints the word for it.
func Table(w io.Writer, none string, head []string, rows [][]string) {
	if len(rows) == 0 {
		fmt.Fprintln(w, none)
		return
	}
	t, flush := aligned(w)
	fmt.Fprintln(t, strings.Join(head, "\t"))
	for _, row := range rows {
		for i, cell := range row {
			if row[i] = Cell(cell); cell == "" {
				row[i] = "-"
			}
		}
		fmt.Fprintln(t, strings.Join(row, "\t"))
	}
	flush()
}

// Cell is a whole text on one line and in one column: its line breaks and tabs are escaped too.
func Cell(text string) string { return cellBreaks.Replace(visible.Text(text)) }

// aligned aligns columns, and flush prints them in one write. Written cell by cell, their lines
// could be broken by a command in the background, such as the exec that a vote releases.
func aligned(w io.Writer) (t io.Writer, flush func()) {
	var text strings.Builder
	columns := tabwriter.NewWriter(&text, 0, 8, 2, ' ', 0)
	return columns, func() {
		_ = columns.Flush()                     // a Builder does not fail
		_, _ = io.WriteString(w, text.String()) // as with Fprintf, a closed output is not reported
	}
}

var cellBreaks = strings.NewReplacer("\n", `\n`, "\t", `\t`)

// Facts prints name and value pairs, leaving out empty values. The further lines of a value stay in its column.
func Facts(w io.Writer, pairs ...string) {
	t, flush := aligned(w)
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			fmt.Fprintf(t, "%s\t%s\n", Cell(pairs[i]), continued(pairs[i+1], "\t| "))
		}
	}
	flush()
}

// Visible is another's text with its invisible characters escaped, and its further lines
// marked so that they cannot pass for the command's own.
func Visible(text string) string { return continued(text, "  | ") }

// continued escapes a text, and begins its further lines with a mark. It drops blank
// lines, which could scroll the output away.
func continued(text, mark string) string {
	var lines []string
	for i, line := range strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n") {
		if i == 0 || strings.TrimSpace(line) != "" {
			lines = append(lines, Cell(line))
		}
	}
	return strings.Join(lines, "\n"+mark)
}

// Nano writes an integer at 1e-9 as a decimal number, as short as it gets.
func Nano(n int64) string {
	sign := ""
	if n < 0 {
		sign, n = "-", -n
	}
	whole, rest := n/1_000_000_000, n%1_000_000_000
	if rest == 0 {
		return fmt.Sprintf("%s%d", sign, whole)
	}
	return fmt.Sprintf("%s%d.%s", sign, whole, strings.TrimRight(fmt.Sprintf("%09d", rest), "0"))
}

// Stamp writes replicated time; 0 is nothing.
func Stamp(ms machine.Stamp) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(int64(ms)).UTC().Format("2006-01-02 15:04:05Z")
}

// Until writes how far off a deadline is.
func Until(ms machine.Stamp) string {
	if ms == 0 {
		return ""
	}
	left := time.Until(time.UnixMilli(int64(ms))).Round(time.Second)
	if left <= 0 {
		return "now"
	}
	return "in " + left.String()
}

func Number[N int | int64 | uint64](n N) string { return strconv.FormatInt(int64(n), 10) }

// Counted is a number with a noun whose plural ends in s.
func Counted[N int | int64 | uint64](n N, noun string) string {
	return Number(n) + " " + noun + Yes(n != 1, "s")
}

// Size writes a number of bytes in the largest unit that leaves a whole one.
func Size(bytes uint64) string {
	value, unit := float64(bytes), 0
	for ; value >= 1024 && unit < 4; unit++ {
		value /= 1024
	}
	if unit == 0 {
		return fmt.Sprintf("%d B", bytes)
	}
	return fmt.Sprintf("%.1f %s", value, []string{"", "KiB", "MiB", "GiB", "TiB"}[unit])
}

func Yes(b bool, word string) string {
	if b {
		return word
	}
	return ""
}

// Line is a [Visible] text cut to one line of at most n characters.
func Line(text string, n int) string {
	text = Visible(strings.Join(strings.Fields(text), " "))
	if r := []rune(text); len(r) > n {
		return string(r[:n-1]) + "…"
	}
	return text
}

// RestoresText lists restores on one line; empty if there was none.
func RestoresText(restores []membership.Restore) string {
	parts := make([]string, len(restores))
	for i, r := range restores {
		parts[i] = fmt.Sprintf("from a backup of cluster %s at size %d, root %.16s…", r.Cluster, r.Size, r.Root)
	}
	return strings.Join(parts, ", then ")
}

// Finding is a [conform.Finding] as --json shows it.
type Finding struct {
	Test  string `json:"test"`
	Rule  string `json:"rule"`
	Error string `json:"error,omitempty"`
}

func ShowFindings(w io.Writer, found []Finding) {
	for _, f := range found {
		if f.Error == "" {
			fmt.Fprintf(w, "%s  pass  %s\n", f.Test, f.Rule)
		} else {
			fmt.Fprintf(w, "%s  FAIL  %s: %s\n", f.Test, f.Rule, member.Printable(f.Error, 600))
		}
	}
}

// RatifiedText says in a line how one version stands.
func RatifiedText(r deliberatic.Ratified) string {
	by := strings.Join(r.Approvals, ", ")
	if r.InForce {
		return fmt.Sprintf("version %d of %q was ratified by %s, %s", r.Version, r.Name, by, Stamp(r.At))
	}
	return fmt.Sprintf("version %d of %q waits: %d of %d operators ask for it (%s)", r.Version, r.Name, len(r.Approvals), r.Needed, by)
}

// PrintJSON prints a document that is JSON with and without --json.
func (a *App) PrintJSON(v any) error {
	if a.JSON {
		return a.Show(v, nil)
	}
	enc := json.NewEncoder(a.Out)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

// ShortID is the end of a node's id, which tells nodes apart here and in logs.
func ShortID(id string) string { return id[max(0, len(id)-8):] }

func ActsAs(i hosted.Info) string {
	if i.Asks {
		return i.Principal + " (asks first)"
	}
	return cmp.Or(i.Principal, "(Coalitions only)")
}

func Expiry(i hosted.Info) string {
	if i.ExpiresAt.IsZero() {
		return "never"
	}
	return Stamp(machine.Stamp(i.ExpiresAt.UnixMilli()))
}
