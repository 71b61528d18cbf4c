// Package spreadsheet writes text into CSV files so that a spreadsheet shows it, in one cell, and does not run it.
package spreadsheet

import (
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// ByteOrderMark begins a file. Without it, Excel reads the file in the local code page.
const ByteOrderMark = "\ufeff"

// formula also looks behind semicolons, tabs and line ends. A spreadsheet that separates cells there, and not at
// commas, takes no notice of the quotes.
var formula = lazyregexp.New(`(^|[;\r\n\t])([ "]*[=+\-@＝＋－＠])`)

// Guard puts an apostrophe before whatever could begin a formula. A second use changes nothing.
func Guard(text string) string {
	if strings.IndexAny(text, "\t\r\n") == 0 {
		text = "'" + text
	}
	return formula.ReplaceAllString(text, "$1'$2")
}

// Row is one line of a file. It quotes only the cells that need it, so that awk and cut can read the others. Package
// csv would not quote for semicolons and tabs, at which LibreOffice also separates cells.
func Row(cells []string) string {
	written := make([]string, len(cells))
	for i, cell := range cells {
		if strings.ContainsAny(cell, "\",;\t\r\n") || strings.HasPrefix(cell, " ") {
			cell = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
		}
		written[i] = cell
	}
	return strings.Join(written, ",") + "\r\n"
}
