package registry

import (
	"strings"

	"github.com/deliberd/deliberd/internal/rules/authority"
)

// Covers reports whether a pattern covers a domain: "risk.*" covers "risk"
// and everything that starts with "risk.".
func Covers(pattern, domain string) bool { return authority.Encloses(pattern, domain) }

// coverings lists every pattern that covers a domain, the one that counts
// most first: the domain itself, then "…*" from the longest to "*".
func coverings(domain string) []string {
	out := append(make([]string, 0, 4), domain, domain+".*")
	for at := strings.LastIndexByte(domain, '.'); at > 0; at = strings.LastIndexByte(domain[:at], '.') {
		out = append(out, domain[:at]+".*")
	}
	return append(out, "*")
}

// enclosing is coverings for a domain or a pattern.
func enclosing(name string) []string {
	if domain, isPattern := strings.CutSuffix(name, ".*"); isPattern {
		return coverings(domain)[1:]
	}
	return coverings(name)
}
