package secret

// A request may quote a file that no model has sent, and what it quotes stays in the cluster.

import (
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

const (
	maxValue = 4 << 10 // bytes
	// literal has no character with which a hidden value could be a command, or expand to one.
	literal = "[^\\s\"'`$;|&<>()\\[\\]{},]+"
)

var (
	// label matches what stands before a value: a name, or the user in an address.
	label    = lazyregexp.New(`\w://[^\s:/@]*:|([A-Za-z_][\w-]*)["']?\]?[ \t]*(?::=|=|:[ \t"])[ \t]*["']?(?:(?:Bearer|Basic) )?`)
	assigned = lazyregexp.New(`^(` + literal + `)`)
	password = lazyregexp.New(`^(` + literal + `)@`)
)

// HideInText replaces the literal values that a script or a configuration gives to secret names. The password in an
// address has the name password. Different values stay different, so that an approval covers only one text.
func (k Key) HideInText(c Call, n Names, text string) string {
	var out strings.Builder
	done := 0
	for _, at := range label.FindAllStringSubmatchIndex(text, -1) {
		start, name, form := at[1], "password", password
		if at[2] >= 0 {
			name, form = text[at[2]:at[3]], assigned
		}
		if at[0] < done || !n.match(name) {
			continue
		}
		found := form.FindStringSubmatch(text[start:min(len(text), start+maxValue)])
		if found == nil || isCode(text[start-1], found[1], text[start+len(found[1]):]) {
			continue
		}
		mac := strings.TrimPrefix(k.MAC(c, []string{name}, []byte(found[1])), toolcall.HiddenPrefix)
		out.WriteString(text[done:start] + "[hidden:" + mac[:16] + "]")
		done = start + len(found[1])
	}
	return out.String() + text[done:]
}

// isCode tells `token = fetch()`, `token == x` and `token: string` from a secret.
func isCode(before byte, value, after string) bool {
	return value[0] == '=' || strings.HasPrefix(after, "(") || strings.HasPrefix(after, "[") ||
		before == ' ' && !strings.ContainsAny(value, "0123456789")
}
