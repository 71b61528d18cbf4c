package schema

import (
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"pgregory.net/rapid"

	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
)

// samples are of each form; what is drawn below is made of their like.
var samples = map[*Format][]string{
	ULID:          {"01ARZ3NDEKTSV4RRFFQ69G5FAV", "7ZZZZZZZZZZZZZZZZZZZZZZZZZ"},
	Domain:        {"a", "risk.credit", "a-b_c.D.9", "ops.größe", "運用.配備", strings.Repeat("\U0001f600", 128), strings.Repeat("a", 128)},
	DomainPattern: {"*", "a", "risk.*", "a.b.*", "größe.*", strings.Repeat("a", 126) + ".*"},
	Principal:     {"bob", "user:bob@example.org/1", strings.Repeat("a", 128)},
	Peer:          {"12D3KooWEyoppNCUx8Yx66oV9fJnriXwCcXwDDUA2kj6vnc6iDEp"},
	Key:           {strings.Repeat("aZ0-_", 8) + "abc"},
	JWS:           {"a.." + strings.Repeat("b", 86), strings.Repeat("a", 512) + ".." + strings.Repeat("-", 86)},
	SHA256:        {strings.Repeat("09af", 16)},
	DateTime:      {"2026-01-15T00:00:00Z", "2024-02-29T23:59:59.123456789-23:59", "2000-02-29T10:20:30.5+23:59"},
	WebURL:        {"https://a.example", "http://[::1]:80/x?y=z", "https://a?" + strings.Repeat("~", 2038)},
	ID26:          {"01ARZ3NDEKTSV4RRFFQ69G5FAV", "ZZZZZZZZZZZZZZZZZZZZZZZZZZ"},
	DetachedJWS:   {"a..b", "aZ09-_..aZ09-_"},
	Multiaddr: {"/ip4/192.0.2.1/tcp/7701", "/ip4/0.255.10.99/tcp/65535", "/ip6/2001:DB8::1/tcp/1", "/ip6/1:2:3:4:5:6:7:8/tcp/10", "/ip6/::/tcp/9",
		"/ip6zone/eth0.1/ip6/fe80::1/tcp/7701", "/dns/node/tcp/7701", "/dns4/a.example/tcp/7701/p2p/12D3KooWEyoppNCUx8Yx66oV9fJnriXwCcXwDDUA2kj6vnc6iDEp",
		"/dns6/" + strings.Repeat("a", 244) + "/tcp/1"},
	Line: {"", "één regel\u00a0", "\U0001f600"},
}

func TestADateIsOneOfTheCalendar(t *testing.T) {
	pattern, beyond := regexp.MustCompile(DateTime.pattern), regexp.MustCompile(`[+-](24:..|..:60)$`) // time.Parse takes these
	try := func(text string) {
		_, err := time.Parse(time.RFC3339Nano, text)
		if want := err == nil && pattern.MatchString(text) && !beyond.MatchString(text); DateTime.Match(text) != want {
			t.Errorf("%q: match says %v", text, !want)
		}
	}
	for _, year := range []int{0, 1900, 1996, 2000, 2023, 2024} {
		for month := range 14 {
			for day := range 33 {
				try(fmt.Sprintf("%04d-%02d-%02dT00:00:00Z", year, month, day))
			}
		}
	}
	for _, text := range []string{"2026-01-15T00:00:00Z", "2026-01-15T10:20:30.123456789+05:30"} {
		for i := range text {
			try(text[:i])
			try(text[i:])
			for _, c := range "0123456789:.-+TZz/ é" {
				try(text[:i] + string(c) + text[i+1:])
				try(text[:i] + string(c) + text[i:])
				for _, d := range "0123456789" { // two digits at once: 24:00, 60 minutes
					try(text[:i] + string(c) + string(d) + text[min(i+2, len(text)):])
				}
			}
		}
	}
}

func TestAMultiaddrSaysWhereANodeIsReached(t *testing.T) {
	for _, text := range []string{"/3:", "/", "", "/ip4/192.0.2.1", "/ip4/192.0.2.1/tcp/0", "/ip4/192.0.2.1/tcp/65536", "/ip4/192.0.2.256/tcp/1", "/ip4/192.0.02.1/tcp/1",
		"/ip4/192.0.2.1/tcp/1/", "/ip4/192.0.2.1/udp/1/quic-v1", "/ip6/1::2::3/tcp/1", "/ip6/1:2:3:4:5:6:7/tcp/1", "/ip6/1::2:3:4:5:6:7:8/tcp/1", "/ip6/:1:2:3:4:5:6:7/tcp/1",
		"/ip6/::12345/tcp/1", "/ip6zone/eth0/ip4/192.0.2.1/tcp/1", "/ip6zone/ip6/::1/tcp/1", "/dns/a..b/tcp/1", "/dns5/a/tcp/1", "/tcp/1", "/ip4/192.0.2.1/tcp/1/p2p/x"} {
		if Multiaddr.Match(text) {
			t.Errorf("%q is taken", text)
		}
	}
}

func TestAFormatMatchesWhatItsPatternSays(t *testing.T) {
	for f, good := range samples {
		t.Run(f.name, func(t *testing.T) {
			if formatNamed(f.name) != f {
				t.Error("the tag does not find it")
			}
			pattern := regexp.MustCompile(f.pattern)
			says := func(text string) bool {
				if !pattern.MatchString(text) || utf8.RuneCountInString(text) > f.most {
					return false
				}
				switch f {
				case DateTime:
					_, err := time.Parse(time.RFC3339Nano, text)
					return err == nil
				case Multiaddr: // the pattern leaves out what a number may be
					host, port, _ := strings.Cut(text, "/tcp/")
					port, _, _ = strings.Cut(port, "/")
					n, err := strconv.Atoi(port)
					if ip, after := host[strings.LastIndex(host, "/")+1:], "/"+host; err == nil && !strings.Contains(after, "/dns") {
						_, err = netip.ParseAddr(ip)
					}
					return err == nil && n <= 65535
				}
				return true
			}
			for _, text := range good {
				if !f.Match(text) || !says(text) {
					t.Errorf("%q is refused", text)
				}
			}
			rapid.Check(t, func(rt *rapid.T) {
				text := []rune(rapid.SampledFrom(good).Draw(rt, "text"))
				for range rapid.IntRange(1, 2).Draw(rt, "changes") {
					at := rapid.IntRange(0, len(text)).Draw(rt, "at")
					more := []rune(rapid.SampledFrom([]string{"", "0", "1", "2", "3", "9", "a", "f", "g", "I", "U", "Z", "l", ".", "..", ".*", "*", "-", "_", ":", "/", " ", "\n", "\x7f", "\u0080", "\u009f", "\u00a0", "é"}).Draw(rt, "more"))
					text = append(append(append([]rune{}, text[:at]...), more...), text[min(len(text), at+rapid.IntRange(0, 1).Draw(rt, "less")):]...)
				}
				if got := f.Match(string(text)); got != says(string(text)) {
					rt.Fatalf("%q: match says %v", string(text), got)
				}
			})
		})
	}
}

func TestADomainHasNoInvisibleCharacter(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"ops\u200b", "a\u202eb", "a\u3000b", "a\xffb", "größe.\x00", "größe..a", "\U0001FAE9"} {
		if Domain.Match(text) || DomainPattern.Match(text+".*") {
			t.Errorf("%+q is taken", text)
		}
	}
}
