package schema

import (
	"bytes"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Format is a form of text that has a name: the tag is:"ulid" asks for it.
type Format struct {
	name    string
	pattern string // what JSON Schema says of it, beside the length and the keyword format
	most    int    // characters, where the pattern does not say it
	words   string // completes "give …"
	match   func([]byte) bool
}

// keyword is JSON Schema's own name of the format; "" where it has none.
func (f *Format) keyword() string {
	switch f {
	case DateTime, RFC3339:
		return "date-time"
	case URI:
		return "uri"
	}
	return ""
}

// Match reports whether a text has the form.
func (f *Format) Match(text string) bool {
	return utf8.RuneCountInString(text) <= f.most && f.match([]byte(text))
}

const (
	webURL = `^https?://[A-Za-z0-9.:\[\]_-]+([/?][!$-~]*)?$`
	domain = `[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*`
)

// The formats, by the names that the tag is uses.
var (
	// ULID "ulid" is an id of an action and of what it makes.
	ULID = &Format{"ulid", `^[0-7][0-9A-HJKMNP-TV-Z]{25}$`, unbounded, "a ULID: 26 characters of 0-9 and A-Z without I, L, O and U", func(s []byte) bool {
		return len(s) == 26 && s[0] <= '7' && crockford.all(s)
	}}
	// Domain "domain" is labels joined by points, at most 128 characters. A label has
	// A-Z a-z 0-9 _ - and visible characters beyond ASCII.
	Domain = &Format{"domain", `^` + anyDomain + `$`, 128, "a domain such as risk.credit: labels of letters, digits, _ and - joined by points", isAnyDomain}
	// DomainPattern "domain-pattern" is a domain, a domain and ".*" for it and
	// all below, or "*" for all; at most 128 characters.
	DomainPattern = &Format{"domain-pattern", `^(\*|` + anyDomain + `(\.\*)?)$`, 128, "a domain such as risk.credit, risk.* for it and all below, or * for all", func(s []byte) bool {
		return string(s) == "*" || isAnyDomain(bytes.TrimSuffix(s, []byte(".*")))
	}}
	// Principal "principal" is the id of an agent, a human, an operator or a node.
	Principal = &Format{"principal", `^[A-Za-z0-9._:@/-]{1,128}$`, unbounded, "a principal's id: 1 to 128 characters of A-Z a-z 0-9 . _ : @ / -", func(s []byte) bool {
		return len(s) >= 1 && len(s) <= 128 && principal.all(s)
	}}
	// Peer "peer" is the peer id of a node's Ed25519 key.
	Peer = &Format{"peer", `^12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$`, unbounded, "a peer id: 12D3KooW and 44 characters of base58", func(s []byte) bool {
		return len(s) == 52 && string(s[:8]) == "12D3KooW" && base58.all(s)
	}}
	// Key "key" is 32 bytes in base64url: a public key or its thumbprint.
	Key = &Format{"key", `^[A-Za-z0-9_-]{43}$`, unbounded, "32 bytes in base64url: 43 characters, no padding", func(s []byte) bool {
		return len(s) == 43 && base64url.all(s)
	}}
	// JWS "jws" is a detached signature by an Ed25519 key.
	JWS = &Format{"jws", `^[A-Za-z0-9_-]{1,512}\.\.[A-Za-z0-9_-]{86}$`, unbounded, "a detached JWS: header..signature", func(s []byte) bool {
		head := len(s) - 88
		return head >= 1 && head <= 512 && string(s[head:head+2]) == ".." && base64url.all(s[:head]) && base64url.all(s[head+2:])
	}}
	// SHA256 "sha256" is a hash in lower-case hexadecimal digits.
	SHA256 = &Format{"sha256", `^[0-9a-f]{64}$`, unbounded, "a SHA-256: 64 digits of 0-9 and a-f", func(s []byte) bool {
		return len(s) == 64 && hex.all(s)
	}}
	// DateTime "date-time" is a time as RFC 3339 writes it, T and Z in upper case,
	// with at most nine digits of a second; time.Parse reads it.
	DateTime = &Format{"date-time", `^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-][0-9]{2}:[0-9]{2})$`, unbounded, "a time such as 2026-01-15T00:00:00Z", isDateTime}
	// RFC3339 "rfc3339" is a time as RFC 3339 allows it: also with t and z in lower
	// case, any number of digits of a second, and a leap second, which time.Parse
	// does not read.
	RFC3339 = &Format{"rfc3339", "", unbounded, "a time such as 2026-01-15T00:00:00Z", isRFC3339}
	// URI "uri" is an absolute URI (RFC 3986).
	URI = &Format{"uri", "", unbounded, "an absolute URI such as https://agents.example/card.json", isURI}
	// WebURL "web-url" is where a server is called: http or https, a host, and no
	// user or fragment; at most 2048 characters.
	WebURL = &Format{"web-url", webURL, 2048, "a URL such as https://hooks.example/in, without a user or a fragment", lazyregexp.New(webURL).Match}
	// ID26 "id26" is 26 characters of a ULID's alphabet; unlike [ULID] it may
	// exceed 128 bits.
	ID26 = &Format{"id26", `^[0-9A-HJKMNP-TV-Z]{26}$`, unbounded, "a ULID: 26 characters of 0-9 and A-Z without I, L, O and U", func(s []byte) bool {
		return len(s) == 26 && crockford.all(s)
	}}
	// DetachedJWS "detached-jws" has the look of a compact JWS without its payload.
	DetachedJWS = &Format{"detached-jws", `^[A-Za-z0-9_-]+\.\.[A-Za-z0-9_-]+$`, unbounded, "a detached JWS: header..signature", func(s []byte) bool {
		head, sig, ok := bytes.Cut(s, []byte(".."))
		return ok && len(head) > 0 && len(sig) > 0 && base64url.all(head) && base64url.all(sig)
	}}
	// Multiaddr "multiaddr" is where a node is reached: a host and a TCP port,
	// perhaps with its peer id; at most 256 characters.
	Multiaddr = &Format{"multiaddr", `^((/ip6zone/` + domain + `)?/ip6/[0-9A-Fa-f:]{2,39}|/ip4/[0-9]{1,3}(\.[0-9]{1,3}){3}|/dns[46]?/` + domain + `)/tcp/[1-9][0-9]{0,4}(/p2p/12D3KooW[1-9A-HJ-NP-Za-km-z]{44})?$`,
		256, "a multiaddr such as /ip4/192.0.2.1/tcp/7701", isMultiaddr}
	// Name "name" is a line that can be a part of a path: not empty, without a slash.
	Name = &Format{"name", `^[^/\x00-\x1f\x7f-\x9f]+$`, unbounded, "a name without a slash, line breaks and other control characters", func(s []byte) bool {
		return len(s) > 0 && isLine(s) && bytes.IndexByte(s, '/') < 0
	}}
	// Line "line" is a text without control characters (U+0000 to U+001F, U+007F to U+009F).
	Line = &Format{"line", `^[^\x00-\x1f\x7f-\x9f]*$`, unbounded, "a text without line breaks and other control characters", isLine}
)

func formatNamed(name string) *Format {
	for _, f := range []*Format{ULID, Domain, DomainPattern, Principal, Peer, Key, JWS, SHA256, DateTime, RFC3339, URI, WebURL, ID26, DetachedJWS, Multiaddr, Name, Line} {
		if f.name == name {
			return f
		}
	}
	return nil
}

// class is a set of bytes.
type class [256]bool

// classOf reads pairs: the first and the last byte of each range.
func classOf(pairs string) *class {
	c := new(class)
	for i := 0; i < len(pairs); i += 2 {
		for b := int(pairs[i]); b <= int(pairs[i+1]); b++ {
			c[b] = true
		}
	}
	return c
}

func (c *class) all(s []byte) bool {
	for _, b := range s {
		if !c[b] {
			return false
		}
	}
	return true
}

var (
	crockford = classOf("09AHJKMNPTVZ")
	base58    = classOf("19AHJNPZakmz")
	base64url = classOf("azAZ09--__")
	principal = classOf("azAZ09--__..::@@//")
	hex       = classOf("09af")
	digits    = classOf("09")
	anyHex    = classOf("09afAF")
)

func isDomain(s []byte) bool {
	label := 0
	for _, b := range s {
		switch {
		case base64url[b]:
			label++
		case b == '.' && label > 0:
			label = 0
		default:
			return false
		}
	}
	return label > 0
}

func isLine(s []byte) bool {
	for i, b := range s {
		if b < 0x20 || b == 0x7f || b == 0xc2 && i+1 < len(s) && s[i+1] < 0xa0 { // C2 80 to C2 9F are U+0080 to U+009F
			return false
		}
	}
	return true
}

func isDateTime(s []byte) bool {
	const form = "0000-00-00T00:00:00"
	if len(s) <= len(form) {
		return false
	}
	for i := range len(form) {
		if form[i] == '0' && !digits[s[i]] || form[i] != '0' && s[i] != form[i] {
			return false
		}
	}
	two := func(at int) int { return pair(s[at:]) }
	year, month, day := two(0)*100+two(2), two(5), two(8)
	if month < 1 || month > 12 || day < 1 || day > daysOf(year, month) || two(11) > 23 || two(14) > 59 || two(17) > 59 {
		return false
	}
	s = s[len(form):]
	if s[0] == '.' {
		n := 1
		for n < len(s) && digits[s[n]] {
			n++
		}
		if n == 1 || n > 10 {
			return false
		}
		s = s[n:]
	}
	if len(s) == 1 {
		return s[0] == 'Z'
	}
	return len(s) == 6 && (s[0] == '+' || s[0] == '-') && digits.all(s[1:3]) && s[3] == ':' && digits.all(s[4:]) && pair(s[1:]) <= 23 && pair(s[4:]) <= 59
}

// pair is the number that two digits write.
func pair(s []byte) int { return int(s[0]-'0')*10 + int(s[1]-'0') }

func daysOf(year, month int) int {
	switch month {
	case 2:
		if year%4 == 0 && (year%100 != 0 || year%400 == 0) {
			return 29
		}
		return 28
	case 4, 6, 9, 11:
		return 30
	}
	return 31
}
