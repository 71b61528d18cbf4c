package standard_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/testkit/authenticator"
)

func TestWhichPasskeysEachVersionTakes(t *testing.T) {
	es := authenticator.New("ben")
	for _, c := range []struct {
		name       string
		device     *authenticator.Authenticator
		old, next  string // in the client data
		at4, from5 string // the refusals' codes
	}{
		{"ES256", es, "", "", "", ""},
		{"EdDSA", authenticator.NewEdDSA("ben"), "", "", "malformed", ""},
		{"RS256", authenticator.NewRSA("ben", 4096, 1<<31-1), "", "", "malformed", ""},
		{"a short modulus", authenticator.NewRSA("ben", 1024, 65537), "", "", "malformed", "bad_key"},
		{"another order", es, `{`, `{"a":1,`, "bad_passkey", ""},
		{"a repeated field", es, `}`, `,"\u0074ype":"x"}`, "", "bad_passkey"},
	} {
		for version, want := range map[uint64]string{4: c.at4, 5: c.from5, fsm.Version: c.from5} {
			t.Run(fmt.Sprint(c.name, " at ", version), func(t *testing.T) {
				a := newAgeingAt(t, version)
				d := authenticator.Draft{Cluster: a.cluster, ID: a.actionID(a.n + 1), Kind: "registry.passkey", Actor: "ben"}
				body := c.device.Registration(d, "laptop")
				body["proof"] = c.device.Assert(d.With(body), func(s *authenticator.Signed) {
					s.ClientData = strings.Replace(s.ClientData, c.old, c.next, 1)
				})
				r := a.apply(a.sign(d.Actor, d.Kind, body)).Answers[0].Refusal
				if (r == nil) != (want == "") || r != nil && r.Code != want {
					t.Errorf("got %v, want %q", r, want)
				}
			})
		}
	}
}
