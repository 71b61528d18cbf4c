package node

import (
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/testkit/testcert"
)

func codesOf(problems []api.Problem) (codes []string) {
	for _, p := range problems {
		codes = append(codes, p.Code)
	}
	return codes
}

func TestACertificateIsAProblemFrom14DaysBeforeItExpires(t *testing.T) {
	s, file := founded(t), filepath.Join(t.TempDir(), "both.pem")
	testcert.Write(t, file, -90, -2, "127.0.0.1")
	s.cfg.TLSCert, s.cfg.TLSKey = file, file
	n, err := Start(s.ctx, s.cfg) // it is not ready with that certificate
	s.must(err)
	s.node = n
	for _, c := range []struct {
		from, until int
		code        string
	}{
		{-90, -1, health.CodeCertificateInvalid}, {1, 90, health.CodeCertificateInvalid},
		{-15, 15, ""}, {-17, 13, health.CodeCertificateExpiring}, {-1, 5, ""}, {-5, 1, health.CodeCertificateExpiring},
	} {
		testcert.Write(t, file, c.from, c.until, "127.0.0.1")
		await(s, func() bool {
			s.node.inspected.Store(nil)
			s.node.inspect()
			return slices.Contains(codesOf(s.node.warnings()), health.CodeCertificateChanged)
		})
		s.must(s.node.Reload())
		await(s, func() bool { return strings.Join(codesOf(s.node.problems()), " ") == c.code })
		r := s.node.reading()
		if r.Ready == (c.code == health.CodeCertificateInvalid) || r.MayFail != 0 || r.CertificateExpiry.IsZero() ||
			r.Warnings[health.CodeCertificateChanged] > 0 {
			t.Errorf("%+v: the metrics show %+v", c, r)
		}
	}
	testcert.Write(t, file, -90, -1, "127.0.0.1")
	if served := s.node.certificate(); s.node.Reload() == nil || s.node.certificate() != served {
		t.Error("an expired certificate replaces a valid one")
	}
}

func TestANodeWarnsOfAKeyThatAllUsersCanRead(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no file modes")
	}
	s := founded(t)
	s.start()
	s.must(os.Chmod(s.cfg.path("node.key.json"), 0o644))
	await(s, func() bool {
		s.node.inspected.Store(nil)
		s.node.inspect()
		return slices.Contains(codesOf(s.node.warnings()), health.CodeFilePermissions)
	})
}

func TestAProblemIsLoggedWhenItBeginsAndEnds(t *testing.T) {
	var out strings.Builder
	log, logged := slog.New(slog.NewTextHandler(&out, nil)), healthLog{}
	two := []api.Problem{{Code: "x", Message: "one"}, {Code: "x", Message: "two"}}
	for _, present := range [][]api.Problem{nil, two, two, nil, nil} {
		logged.update(t.Context(), log, slog.LevelWarn, present)
	}
	if strings.Count(out.String(), "WARN") != 2 || strings.Count(out.String(), "has ended") != 1 {
		t.Error(out.String())
	}
}
