package main

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/conformance"
)

func TestTheGuideToCoalitionConformanceWorks(t *testing.T) {
	t.Parallel()
	if out := follow(t, "docs/reference/conformance.md"); !strings.Contains(out, "C-07  pass") || !strings.Contains(out, "signed by key") || !strings.Contains(out, "C-19  pass") {
		t.Errorf("the guide printed:\n%s", out)
	}
}

func TestAHostsReportIsSignedWithTheGivenKeyEvenIfItFails(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	_, url := hostOf(s)
	card, key := url+"/.well-known/agent-card.json", ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	file := s.write("report.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))})))
	code, out, errs := s.run("coalition", "conform", "--level", "host", "--target", card, "--key", file, "--out", "report.json")
	if code != cli.ExitRefused || !strings.Contains(errs, "(not_conformant)") || !strings.Contains(out, "C-12  fail") { // the host in memory has no Steward
		t.Errorf("%d %s %s", code, out, errs)
	}
	text := must(os.ReadFile("report.json"))
	r, _, err := conformance.Verify(text)
	if err != nil || len(r.Tests) != 10 || r.Tests[0].Status != "pass" || r.Tests[3].Status != "fail" || r.PublicKey.X != base64.RawURLEncoding.EncodeToString(key[32:]) {
		t.Errorf("%+v, %v", r, err)
	}
	s.ok("coalition", "conform", "--verify", "report.json")
	s.fails(cli.ExitRefused, "bad_signature", "coalition", "conform", "--verify", s.write("better.json", strings.ReplaceAll(string(text), `"fail"`, `"pass"`)))
	for _, wrong := range [][]string{{"--level", "screen"}, {"--level", "surface", "--target", url}, {"--out", "r.json"}, {"--level", "host", "--key", "report.json"}, {"--level", "member", "--target", card}} {
		s.fails(cli.ExitUsage, "usage", append([]string{"coalition", "conform"}, wrong...)...)
	}
}
