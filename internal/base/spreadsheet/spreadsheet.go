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

// Quote keeps a text in one cell. Package csv quotes only for commas, but LibreOffice also separates cells at
// semicolons and tabs.
func Quote(text string) string { return `"` + strings.ReplaceAll(text, `"`, `""`) + `"` }
