package effects

import (
	"regexp"
	resyntax "regexp/syntax"
	"strings"
)

// dialect is a language of patterns.
type dialect int

const (
	basic dialect = iota
	extended
	fixed
	perl // also ripgrep's
)

// maxPattern bounds the patterns that are translated.
const maxPattern = 4096

// goPattern returns a regular expression that matches at least the lines that one of the patterns matches,
// or nothing if it cannot tell.
func goPattern(patterns []string, language dialect, anyCase bool) string {
	all := strings.Join(patterns, "\n")
	if len(all) > maxPattern {
		return ""
	}
	var choices []string
	for pattern := range strings.SplitSeq(all, "\n") {
		switch language {
		case fixed:
			pattern = regexp.QuoteMeta(pattern)
		case perl:
			for _, differs := range []string{`\<`, `\>`, `\b{`, `{,`, `\v`, `\A`, `\z`} {
				if strings.Contains(pattern, differs) {
					return ""
				}
			}
		default:
			pattern = fromPOSIX(pattern, language)
		}
		if _, err := resyntax.Parse(pattern, resyntax.Perl); err != nil || pattern == "" {
			return ""
		}
		choices = append(choices, pattern)
	}
	if all = strings.Join(choices, "|"); anyCase {
		return "(?i)" + all
	}
	return all
}

// fromPOSIX translates a basic or extended expression, with GNU's escapes. It returns nothing if it cannot.
func fromPOSIX(pattern string, language dialect) string {
	const operators = "(){}|+?" // in a basic expression, only after a backslash
	var out strings.Builder
	repeatable := false
	for i := 0; i < len(pattern); i++ {
		char, escaped := pattern[i:i+1], false
		if char == `\` && i+1 < len(pattern) {
			i++
			char, escaped = pattern[i:i+1], true
		}
		operator := strings.Contains(operators, char) && escaped == (language == basic) || char == "*" && !escaped
		// A repetition of nothing, of an anchor or of another repetition means something else in Go.
		if operator && strings.Contains("*+?{", char) && (!repeatable || strings.HasPrefix(pattern[i:], "{,")) {
			return ""
		}
		anchor := escaped && strings.Contains("<>bB", char) || !escaped && strings.Contains("^$", char)
		repeatable = char == ")" || !operator && !anchor
		switch {
		case operator:
			out.WriteString(char)
		case strings.Contains(operators, char):
			out.WriteString(`\` + char)
		case escaped && strings.Contains("<>", char):
			out.WriteString(`\b`)
		case escaped && strings.Contains(`bBsSwW.*[]^$\/-"=:`, char):
			out.WriteString(`\` + char)
		case escaped:
			return ""
		case char == "[":
			n := bracketLength(pattern[i:])
			if n == 0 || strings.Contains(pattern[i:i+n], "[=") || strings.Contains(pattern[i+1:i+n], "[.") {
				return ""
			}
			out.WriteString(strings.ReplaceAll(pattern[i:i+n], `\`, `\\`))
			i += n - 1
		case language == basic && (char == "^" || char == "$"): // an anchor or itself, by its place
			out.WriteString(`(?:` + char + `|\` + char + `)`)
		default:
			out.WriteString(char)
		}
	}
	return out.String()
}

// bracketLength is the length of the bracket expression at the start of a pattern, or 0 if it has no end.
func bracketLength(pattern string) int {
	i := len(pattern) - len(strings.TrimPrefix(strings.TrimPrefix(pattern[1:], "^"), "]"))
	for ; i < len(pattern); i++ {
		if pattern[i] == ']' {
			return i + 1
		}
		if pattern[i] == '[' && i+1 < len(pattern) && strings.IndexByte(":.=", pattern[i+1]) >= 0 {
			n := strings.Index(pattern[i+2:], pattern[i+1:i+2]+"]")
			if n < 0 {
				return 0
			}
			i += n + 3
		}
	}
	return 0
}
