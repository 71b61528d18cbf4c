package otlp

import (
	"compress/gzip"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
)

type settings map[string]string

func (s settings) getenv(name string) string { return s[strings.TrimPrefix(name, prefix)] }

// send returns the code of the refusal. No message may hold a credential.
func send(t *testing.T, address string, env settings) string {
	t.Helper()
	e, err := New(address, "", env.getenv)
	if err == nil {
		e.retry.Backoff = time.Millisecond
		err = e.Send(t.Context(), []byte("{}"))
	}
	if said := fmt.Sprint(e, err); strings.Contains(said, "hunter2") {
		t.Errorf("a credential is shown: %s", said)
	}
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	} else if err != nil {
		t.Fatal(err)
	}
	return ""
}

func TestATraceIsRetriedWithTheEnvironmentsHeaders(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	collector := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body []byte
		if unpacked, err := gzip.NewReader(r.Body); err == nil {
			body, _ = io.ReadAll(unpacked)
		}
		got := fmt.Sprintf("%s|%s|%s|%s|%s", r.URL.Path, r.Header.Get("Authorization"), r.Header.Get("X-Key"), r.Header.Get("Content-Encoding"), body)
		if got != "/otel/v1/traces|Bearer hunter2|a+b==|gzip|{}" {
			t.Error(got)
		}
		if calls.Add(1) < 3 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer collector.Close()
	env := settings{"ENDPOINT": collector.URL + "/otel/", "HEADERS": "X-Key=other", "TRACES_HEADERS": "Authorization=Bearer%20hunter2, X-Key = a+b==,", "COMPRESSION": "gzip"}
	if code := send(t, FromEnvironment, env); code != "" || calls.Load() != 3 {
		t.Errorf("%q after %d calls", code, calls.Load())
	}
}

func TestATraceThatNoCollectorTookIsAnError(t *testing.T) {
	t.Parallel()
	collector := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/redirect":
			http.Redirect(w, r, "/fine", http.StatusFound)
		case "/page":
			fmt.Fprint(w, "\n<!doctype html>Sign in")
		case "/partial":
			fmt.Fprint(w, `{"partialSuccess":{"rejectedSpans":"2","errorMessage":"hunter2 may not"}}`)
		case "/down":
			http.Error(w, "no hunter2", http.StatusServiceUnavailable)
		case "/broken":
			panic(http.ErrAbortHandler)
		}
	}))
	defer collector.Close()
	base := strings.Replace(collector.URL, "://", "://ada:hunter2@", 1)
	for path, want := range map[string]string{"/fine": "", "/redirect": CodeRefused, "/page": CodeRefused, "/partial": CodeRefused, "/down": CodeRefused, "/broken": CodeUnreachable} {
		if code := send(t, FromEnvironment, settings{"TRACES_ENDPOINT": base + path}); code != want {
			t.Errorf("%s: %q, want %q", path, code, want)
		}
	}
}

func TestAPrivateAuthorityIsTrustedOnlyWhenItIsNamed(t *testing.T) {
	t.Parallel()
	collector := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	collector.Config.ErrorLog = log.New(io.Discard, "", 0)
	collector.StartTLS()
	defer collector.Close()
	file := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: collector.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	if without, with := send(t, collector.URL, nil), send(t, collector.URL, settings{"CERTIFICATE": file}); without != CodeTLS || with != "" {
		t.Errorf("without: %q, with: %q", without, with)
	}
}

func TestABadSettingIsRefusedWithoutShowingCredentials(t *testing.T) {
	t.Parallel()
	for _, env := range []settings{
		{"TRACES_ENDPOINT": "ada:hunter2@127.0.0.1:4318"}, {"HEADERS": "Authorization: hunter2"}, {"HEADERS": "a=hunter2%0A"}, {"HEADERS": "a=hunter2%"},
		{"TIMEOUT": "10s"}, {"COMPRESSION": "zstd"}, {"CERTIFICATE": t.TempDir()}, {"CLIENT_KEY": "key.pem"},
	} {
		env["ENDPOINT"] = "http://127.0.0.1:4318"
		_, err := New(FromEnvironment, "", env.getenv)
		if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeBadSetting || strings.Contains(r.Message, "hunter2") {
			t.Errorf("%v: %v", env, err)
		}
	}
}

func FuzzHeaders(f *testing.F) {
	f.Add("a=b%20c, d = e==,")
	f.Fuzz(func(t *testing.T, list string) {
		header, _ := environment(settings{"HEADERS": list}.getenv).headers()
		if strings.ContainsAny(fmt.Sprint(header), "\r\n") {
			t.Errorf("%q gives a line break", list)
		}
	})
}
