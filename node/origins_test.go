package node

import (
	"strings"
	"testing"
)

func FuzzAMembersOriginsAreFewAndPlain(f *testing.F) {
	for _, text := range []string{`["https://a.example:7700"]`, `["https://*.example","null","https://a; script-src *","http://a/b"]`, `{}`, `[` + strings.Repeat(`"http://a",`, 20) + `""]`} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var o origins
		err := o.learn("m", text)
		got := o.get("m")
		if (err == nil) != (got != nil) || len(got) > maxOrigins {
			t.Fatalf("%q, %v", got, err)
		}
		for _, base := range got {
			if origin := webOrigin.FindStringSubmatch(base)[1]; !strings.HasPrefix(origin, "http") || strings.ContainsAny(base, " ;*',") || strings.Count(origin, "/") != 2 {
				t.Errorf("accepted %q", base)
			}
		}
	})
}
