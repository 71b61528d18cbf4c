package main

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/doctor"
)

func TestTheDebugBundleHoldsNoSecret(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	c := operatorsNode(t, s)
	url := c.URLs()[0]
	s.ok("agent", "new", "ada")
	s.ok("agent", "register", "ada", "--name", "PLANTED name")
	s.ok("webhook", "add", url+"/PLANTED-webhook", "--types", "bounce.*")
	s.ok("agora", "propose", "--action", `{"pay":"PLANTED action"}`, "--voters", "ada", "--quorum", "1")
	secrets := []string{"PLANTED", strings.TrimSpace(s.ok("token", "issue", "ada")), strings.TrimSpace(s.ok("invite")), strings.TrimSpace(string(readFile(t, "admin.token")))}
	for _, file := range []string{"keys/ada.json", "keys/operator.json", "node1/node.key.json"} {
		for _, key := range regexp.MustCompile(`"d": *"([^"]+)"`).FindAllStringSubmatch(string(readFile(t, file)), -1) {
			secrets = append(secrets, key[1])
		}
	}
	if len(secrets) != 8 {
		t.Fatalf("%d secrets are planted, want 8", len(secrets))
	}
	s.write("node1/notes.txt", "PLANTED file")
	t.Setenv("DELIBERD_API_KEYS", "https://models.example=PLANTED")
	t.Setenv("DELIBERD_PASSWORD", "PLANTED")
	t.Setenv("DELIBERD_SEARCH_URL", "https://user:PLANTED@search.example/PLANTED?key=PLANTED")
	t.Setenv("DELIBERD_STEWARD_URL", `https://steward.example/a b"PLANTED`)
	t.Setenv("DELIBERD_PUBLIC_URL", `user:PLANTED@deliberd.example`)

	flags := []string{"doctor", "--data", "node1", "--http", strings.TrimPrefix(url, "http://"), "--listen", c.Node(0).Addrs()[0], "--bundle", "debug.zip"}
	if out := s.ok(flags...); !strings.Contains(out, "running and ready") || !strings.Contains(out, "DELIBERD_PASSWORD") {
		t.Error(out)
	}
	s.fails(cli.ExitUsage, "usage", flags...)
	bundle, err := zip.OpenReader("debug.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer bundle.Close()
	all := ""
	for _, name := range []string{"files.json", "metrics.txt", "peers.json", "report.json", "settings.json", "status.json", "system.json", "version.json"} {
		text, err := fs.ReadFile(bundle, name)
		if err != nil || strings.HasSuffix(name, ".json") && !json.Valid(text) {
			t.Errorf("%s: %v\n%s", name, err, text)
		}
		if i := slices.IndexFunc(secrets, func(secret string) bool { return strings.Contains(string(text), secret) }); i >= 0 {
			t.Errorf("%s holds the secret %.12s…", name, secrets[i])
		}
		all += string(text)
	}
	if len(bundle.File) != 8 || !strings.Contains(all, `"https://search.example"`) || !strings.Contains(all, "state.db") {
		t.Errorf("%d files, which lack the search host or the listing:\n%s", len(bundle.File), all)
	}
}

func TestKeysThatAllUsersCanReadGetAWarningAndGroupKeysDoNot(t *testing.T) {
	s := newShell(t)
	s.ok("init", "--http", "127.0.0.1:0", "--listen", "/ip4/127.0.0.1/tcp/0")
	for _, file := range []string{"keys/operator.json", "data/node.key.json", "data/admin.token"} {
		for _, mode := range []os.FileMode{0o644, 0o640} {
			if err := os.Chmod(file, mode); err != nil {
				t.Fatal(err)
			}
			commands := []string{"config check", "init"}
			if strings.HasPrefix(file, "keys/") {
				commands = append(commands, "agent token")
			}
			for _, command := range commands {
				if code, _, errs := s.run(strings.Fields(command)...); code != cli.ExitDone || strings.Contains(errs, "chmod o= "+file) != (mode == 0o644) {
					t.Errorf("%s with %s of mode %o: exit %d\n%s", command, file, mode, code, errs)
				}
			}
			code, out, errs := s.run("doctor", "--json")
			var report doctor.Report
			if err := json.Unmarshal([]byte(out), &report); err != nil || (code == cli.ExitRefused) != (mode == 0o644) || report.Count(doctor.Problem) != code || code != cli.ExitDone && !json.Valid([]byte(errs)) {
				t.Errorf("doctor with %s of mode %o: exit %d, %v\n%s%s", file, mode, code, err, out, errs)
			}
		}
	}
}

func TestUnknownVariablesAreWarningsAndNeverErrors(t *testing.T) {
	s := newShell(t)
	t.Setenv("DELIBERD_ANOUNCE", "x")
	t.Setenv("DELIBERD_PORT", "tcp://192.0.2.1:7700")
	t.Setenv("DELIBERD_LOG_LEVEL", "warn")
	code, _, errs := s.run("config", "check")
	if code != cli.ExitDone || strings.Count(errs, "did you mean DELIBERD_ANNOUNCE?") != 1 || !strings.Contains(errs, "DELIBERD_PORT") || strings.Contains(errs, "LOG_LEVEL") {
		t.Errorf("exit %d\n%s", code, errs)
	}
	if code, _, errs := s.run("version"); code != cli.ExitDone || !strings.Contains(errs, "DELIBERD_ANOUNCE") || strings.Contains(errs, "DELIBERD_PORT") {
		t.Errorf("a client command warns of misspellings only: exit %d\n%s", code, errs)
	}
	if _, _, errs := s.run("peers", "--json"); !json.Valid([]byte(errs)) {
		t.Errorf("want one JSON error:\n%s", errs)
	}
	for name, want := range map[string]bool{"DELIBERD_NOED": true, "DELIBERD_NODES": true, "DELIBERD_HTTB": true, "deliberd_data": true, "DELIBERD_NAME": false, "DELIBERD_SERVICE_HOST": false} {
		if misspelled, others := cli.UnknownVariables([]string{name + "=x", "OTHER=x"}); (len(misspelled) == 1) != want || len(misspelled)+len(others) != 1 {
			t.Errorf("%s: %q, %q", name, misspelled, others)
		}
	}
}

func TestANodeWithFewDescriptorsServesWhileClientsKeepConnections(t *testing.T) {
	l := newLab(t)
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs ulimit")
	}
	p := l.place("n0")
	l.do(p.SetupArgs("init", "--operator", "ops", "--keys", l.dir+"/keys")...)
	p.bin = l.dir + "/limited"
	// Written by another process: a file that this one has open for writing cannot be executed.
	script := fmt.Sprintf("#!/bin/sh\nulimit -n 256\nexec %s \"$@\"\n", l.bin)
	if out, err := exec.Command("sh", "-c", `printf %s "$2" > "$1"; chmod 700 "$1"`, "sh", p.bin, script).CombinedOutput(); err != nil {
		t.Fatal(err, string(out))
	}
	l.start(p)
	l.awaitReady(p)
	for i := range 300 {
		conn, err := net.DialTimeout("tcp", p.HTTP, patience)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		_ = conn.SetDeadline(time.Now().Add(time.Minute)) // shorter than the node's idle timeout
		fmt.Fprint(conn, "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n")
		if _, err := io.ReadFull(conn, make([]byte, len("HTTP/1.1 200"))); err != nil {
			t.Fatalf("client %d: %v", i, err)
		}
	}
	l.agents("ops", p, "ada")
	p.Kill()
	for _, want := range []string{"the file descriptor limit is 256", "too many HTTP connections"} {
		if !strings.Contains(p.Printed(), want) {
			t.Errorf("the log lacks %q:\n%s", want, p.Printed())
		}
	}
}
