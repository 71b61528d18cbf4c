package registry

import "strings"

// Covers reports whether a pattern covers a domain: "risk.*" covers "risk"
// and everything that starts with "risk.".
func Covers(pattern, domain string) bool {
	if pattern == "*" || pattern == domain {
		return true
	}
	base, below := strings.CutSuffix(pattern, ".*")
	return below && (domain == base || strings.HasPrefix(domain, base+"."))
}

// coverings lists every pattern that covers a domain, the one that counts
// most first: the domain itself, then "…*" from the longest to "*".
func coverings(domain string) []string {
	out := append(make([]string, 0, 4), domain, domain+".*")
	for at := strings.LastIndexByte(domain, '.'); at > 0; at = strings.LastIndexByte(domain[:at], '.') {
		out = append(out, domain[:at]+".*")
	}
	return append(out, "*")
}
