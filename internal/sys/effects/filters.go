package effects

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

const sedOptions = "-nErsuz -e= -f< -i? --quiet --silent --regexp-extended --null-data --expression= --in-place?"

func readSed(c *call) {
	scripts, paths := c.values("-e --expression"), c.operands
	inPlace := c.has("-i --in-place")
	if inPlace && len(paths) > 0 && paths[0] == "" { // BSD's suffix
		paths = paths[1:]
	}
	switch {
	case len(paths) == 0 || c.has("-f"):
	case len(scripts) == 0:
		scripts, paths = paths[:1], paths[1:]
	case len(c.args)-c.at[0] > len(c.operands) && !inPlace:
		// BSD's sed takes the first operand for the script even if -e follows it.
		scripts = append(scripts, paths[0])
	}
	c.refuseIf(c.has("-f") || !sedOnlyPrints(strings.Join(scripts, "\n")))
	c.writesIf(inPlace)
	c.Files = slices.Concat(c.files, paths, c.late)
}

// sedOnlyPrints reports whether a script has only commands that open no file and run nothing.
func sedOnlyPrints(script string) bool {
	for ok := true; script != ""; {
		char, rest := script[0], script[1:]
		switch {
		case strings.IndexByte(" \t\n;0123456789$,~+!{}pPdDqQnNgGhHxlz=", char) >= 0:
		case char == '/':
			if rest, ok = skipDelimited(rest, '/', true); !ok {
				return false
			}
			rest = strings.TrimLeft(rest, "IM")
		case (char == 's' || char == 'y') && rest != "" && strings.IndexByte("/|#,@:!%~_;=+", rest[0]) >= 0:
			delimiter := rest[0]
			if rest, ok = skipDelimited(rest[1:], delimiter, char == 's'); !ok {
				return false
			}
			if rest, ok = skipDelimited(rest, delimiter, false); !ok {
				return false
			}
			rest = strings.TrimLeft(rest, "gpiImM0123456789")
		default:
			return false
		}
		script = rest
	}
	return true
}

// skipDelimited returns what follows the next delimiter on the line. In a pattern, brackets hide delimiters.
func skipDelimited(script string, delimiter byte, pattern bool) (rest string, ok bool) {
	for i := 0; i < len(script) && script[i] != '\n'; i++ {
		switch {
		case script[i] == delimiter:
			return script[i+1:], true
		case script[i] == '\\':
			i++
		case script[i] == '[' && pattern:
			n := bracketLength(script[i:])
			if n == 0 {
				return "", false
			}
			i += n - 1
		}
	}
	return "", false
}

var (
	awkReaches = lazyregexp.New(`system|getline|ENVIRON|ARGV|ARGC|SYMTAB|extension|@\s*[A-Za-z_]|\\\r?\n`)
	jqReaches  = lazyregexp.New(`(^|[^.\w"])(env|import|include|modulemeta)\b|\bENV\b`)
)

// readAwk refuses > and | anywhere after a print, because only there can they redirect.
func readAwk(c *call) {
	if c.has("-f") {
		c.refused = true
		return
	}
	script := wordAt(c.operands, 0)
	_, printing, _ := strings.Cut(script, "print")
	printing = strings.NewReplacer("||", "", ">=", "").Replace(printing)
	c.refuseIf(awkReaches.MatchString(script) || strings.ContainsAny(printing, ">|"))
	c.Files = from(c.operands, 1)
}

const jqOptions = `-acCejMnrRsS --raw-output --compact-output --slurp --null-input --raw-input --join-output --sort-keys
	--exit-status --tab --indent= --ascii-output --monochrome-output --color-output --stream --seq`

func readJQ(c *call) {
	var words, files []string
	for i := 0; i < len(c.args); i++ { // these options take two values
		switch c.args[i] {
		case "--":
			words, i = append(words, c.args[i:]...), len(c.args)
		case "--slurpfile", "--rawfile":
			files = append(files, wordAt(c.args, i+2))
			i += 2
		case "--arg", "--argjson":
			i += 2
		default:
			words = append(words, c.args[i])
		}
	}
	c.arguments = parse(jqOptions, words)
	filter := wordAt(c.operands, 0)
	if c.Files = slices.Concat(files, c.files, c.operands); !c.refused {
		c.Files = append(files, from(c.operands, 1)...)
	}
	if among(filter, "env $ENV") {
		c.Does = Secrets
	}
	c.refuseIf(jqReaches.MatchString(filter))
}
