package clustercmd

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/testkit/testcert"
)

func TestCommandsAreSentToANameOfTheCertificate(t *testing.T) {
	for _, c := range []struct{ listen, names, public, want string }{
		{"0.0.0.0:7700", "*.example.org a.example", "", "https://a.example:7700"},
		{":7700", "2001:db8::1", "", "https://[2001:db8::1]:7700"},
		{"[::]:7700", "*.example.org", "https://b.example.org", "https://b.example.org:7700"},
		{"0.0.0.0:7700", "*.example.org", "", "https://127.0.0.1:7700"},
		{"192.0.2.1:7700", "a.example 192.0.2.1", "", "https://192.0.2.1:7700"},
		{"192.0.2.1:7700", "a.example", "", "https://a.example:7700"},
		{"127.0.0.1:7700", "a.example localhost", "", "https://localhost:7700"},
		{"0.0.0.0:7700", "", "", "http://127.0.0.1:7700"},
	} {
		a := &app{&cli.App{Err: io.Discard, Cfg: cli.Settings{HTTP: c.listen, PublicURL: c.public}}}
		if c.names != "" {
			file := filepath.Join(t.TempDir(), "both.pem")
			testcert.Write(t, file, -1, 90, strings.Fields(c.names)...)
			a.Cfg.TLSCert, a.Cfg.TLSKey = file, file
		}
		if got, err := a.ownURL(); err != nil || got != c.want {
			t.Errorf("%+v: got %s, %v", c, got, err)
		}
	}
}
