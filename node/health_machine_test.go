package node

import (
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
	n, err := Start(s.Ctx, s.cfg) // it is not ready with that certificate
	s.Must(err)
	s.Node = n
	for _, c := range []struct {
		from, until int
		code        string
	}{
		{-90, -1, health.CodeCertificateInvalid}, {1, 90, health.CodeCertificateInvalid},
		{-15, 15, ""}, {-17, 13, health.CodeCertificateExpiring}, {-1, 5, ""}, {-5, 1, health.CodeCertificateExpiring},
	} {
		testcert.Write(t, file, c.from, c.until, "127.0.0.1")
		s.Await(func() bool {
			s.Node.monitor.Inspect()
			return slices.Contains(codesOf(s.Node.monitor.Warnings()), health.CodeCertificateChanged)
		})
		s.Must(s.Node.Reload())
		s.Await(func() bool { return strings.Join(codesOf(s.Node.monitor.Problems()), " ") == c.code })
		r := s.Node.reading()
		if r.Ready == (c.code == health.CodeCertificateInvalid) || r.MayFail != 0 || r.CertificateExpiry.IsZero() ||
			r.Warnings[health.CodeCertificateChanged] > 0 {
			t.Errorf("%+v: the metrics show %+v", c, r)
		}
	}
	testcert.Write(t, file, -90, -1, "127.0.0.1")
	if served := s.Node.certificate(); s.Node.Reload() == nil || s.Node.certificate() != served {
		t.Error("an expired certificate replaces a valid one")
	}
}

func TestANodeWarnsOfAKeyThatAllUsersCanRead(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no file modes")
	}
	s := founded(t)
	s.start()
	s.Must(os.Chmod(s.cfg.path("node.key.json"), 0o644))
	s.Await(func() bool {
		s.Node.monitor.Inspect()
		return slices.Contains(codesOf(s.Node.monitor.Warnings()), health.CodeFilePermissions)
	})
}
