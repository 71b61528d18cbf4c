package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
)

const (
	storedGenesis   = "node1/data/genesis.json"
	storedLocalNode = "share/deliberd/gate/"
)

// upgraded is a user who runs today's program on the files of a release.
type upgraded struct {
	*testing.T
	ctx      context.Context
	commit   string
	bin, dir string
}

// afterEachRelease runs a test on its own copy of an archive of each release that has backups.
func afterEachRelease(t *testing.T, name string, test func(*upgraded)) {
	testmode.E2E(t)
	t.Parallel()
	for _, commit := range releases.CommitsWith(name) {
		if commit == releases.First || commit == releases.Second {
			continue
		}
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute) // cleanups run commands too
			t.Cleanup(cancel)
			u := &upgraded{T: t, ctx: ctx, commit: commit, dir: releases.Unpack(t, commit, name)}
			var err error
			u.bin, err = buildOnce()
			u.must(err)
			test(u)
		})
	}
}

func (u *upgraded) must(err error) {
	u.Helper()
	if err != nil {
		u.Fatal(err)
	}
}

func (u *upgraded) read(name string) []byte {
	u.Helper()
	content, err := os.ReadFile(filepath.Join(u.dir, name))
	u.must(err)
	return content
}

func (u *upgraded) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(u.ctx, u.bin, append([]string{"--timeout", "2m"}, args...)...)
	cmd.Dir = u.dir
	cmd.Env = []string{"HOME=" + u.dir, "XDG_DATA_HOME=" + filepath.Join(u.dir, "share"), "PATH=" + filepath.Dir(u.bin)}
	return cmd
}

// prints runs a command that must succeed and print a text. It returns standard output.
func (u *upgraded) prints(want string, args ...string) []byte {
	u.Helper()
	var errs bytes.Buffer
	cmd := u.command(args...)
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil || !bytes.Contains(out, []byte(want)) {
		u.Fatalf("%q: %v, want %q in the output\n%s%s", args, err, want, out, &errs)
	}
	return out
}

// refuses runs a command that must fail with a code.
func (u *upgraded) refuses(code string, args ...string) {
	u.Helper()
	if out, err := u.command(args...).CombinedOutput(); err == nil || !bytes.Contains(out, []byte("("+code+")")) {
		u.Errorf("%q: %v, want the code %s\n%s", args, err, code, out)
	}
}

// restore verifies and restores the backup, and starts the new cluster.
func (u *upgraded) restore(flags ...string) (*releases.Record, *session.Session) {
	record, err := releases.ReadRecord(u.dir)
	u.must(err)
	verify := []string{"backup", "verify", releases.BackupFile, "--trust", storedGenesis}
	if record.Recovery != "" {
		u.refuses("recovery_not_accepted", verify...)
		accept := "--accept-recovery=" + record.Recovery
		verify, flags = append(verify, accept), append(flags, accept)
	}
	u.prints(record.Head.Root, append(verify, "--json")...)
	flags = append(flags, "--http", "127.0.0.1:0", "--listen", "/ip4/127.0.0.1/tcp/0")
	u.prints("restored", append([]string{"restore", releases.BackupFile, "restored"}, flags...)...)
	n, err := node.Start(u.ctx, node.Config{
		Dir:    filepath.Join(u.dir, "restored", "data"),
		HTTP:   "127.0.0.1:0",
		Timing: testcluster.Timing(1),
		Logger: slog.New(slog.DiscardHandler),
	})
	u.must(err)
	u.Cleanup(func() { u.must(n.Close()) })
	s := &session.Session{Ctx: u.ctx, URLs: []string{n.URL()}, Cluster: n.Cluster(), Keys: filepath.Join(u.dir, "keys"), Now: time.Now, Fatalf: u.Fatalf}
	s.Do("ada", "acp.submit", session.Object{"type": "observation", "domain": session.Domain, "payload": session.Object{"restored": true}})
	return record, s
}

// compareOutcomes reads the ended decisions of the protocols that a restore keeps.
func (u *upgraded) compareOutcomes(record *releases.Record, s *session.Session) {
	outcomes := map[string]string{"acp.get": "resolution", "agora.get": "resolution", "bounce.get": "outcome", "deliberatic.get": "verdict"}
	compared := map[string]bool{}
	for _, q := range record.Queries {
		field := outcomes[q.Method]
		want := session.Field(q.Result, field)
		if field == "" || want == "" || q.As != "ada" {
			continue
		}
		var result json.RawMessage
		u.must(s.Client(q.As).Query(u.ctx, q.Method, q.Params, &result))
		if got := session.Field(result, field); got != want {
			u.Errorf("%s %s has the %s %s after the restore, want %s", q.Method, q.Params, field, got, want)
		}
		compared[q.Method] = true
	}
	if len(compared) != len(outcomes) {
		u.Errorf("the record has outcomes of %v only", slices.Sorted(maps.Keys(compared)))
	}
}

func TestTheBackupOfFourVotersOfEveryReleaseIsRestored(t *testing.T) {
	afterEachRelease(t, releases.FourClean, func(u *upgraded) {
		u.compareOutcomes(u.restore("--as", "keys/operator.json", "--trust", storedGenesis))
	})
}

func TestTheBackupOfTheRecoveredClusterOfEveryReleaseIsRestored(t *testing.T) {
	afterEachRelease(t, releases.Recovered, func(u *upgraded) {
		u.compareOutcomes(u.restore("--as", "keys/operator.json", "--trust", storedGenesis))
	})
}

func TestASpareKeyRestoresTheBackupAndTheArchiveFilesOfEveryRelease(t *testing.T) {
	afterEachRelease(t, releases.Archived, func(u *upgraded) {
		const archive = "node1/data/archive"
		record, s := u.restore("--as", "keys/operator.spare.json")
		round := record.Finished["agora/approved"]
		u.prints("no rollback was rehearsed", "archive", "show", archive, "agora", round, "--trust", storedGenesis) // verifies every file

		get := func(round string) []string {
			return []string{"agora", "get", round, "--node", s.URLs[0], "--as", "restored/keys/operator.json"}
		}
		if u.commit == releases.Third { // later backups hold the archive files
			u.refuses("archived", get(round)...)
			u.must(os.CopyFS(filepath.Join(u.dir, "restored", "data", "archive"), os.DirFS(filepath.Join(u.dir, archive))))
		}
		u.prints("continued", "archive", "verify", "restored/data/archive", "--trust", "restored/data/genesis.json")
		u.compareOutcomes(record, s)
		u.refuses("erased", get("ada/salary")...)
	})
}

func TestTheKeyHistoryOfEveryReleaseRestoresABackupFromBeforeTwoKeyChanges(t *testing.T) {
	afterEachRelease(t, releases.Restored, func(u *upgraded) {
		u.prints("restored", "restore", releases.BackupFile, "again", "--as", "keys/operator.json", "--trust", storedGenesis,
			"--http", "127.0.0.1:0", "--listen", "/ip4/127.0.0.1/tcp/0")
		records := func(dir string) string {
			return session.Field(u.read(dir+"/data/genesis.json"), "succession", "operator", "records")
		}
		if got, want := records("again"), records("restored"); got != want || got == "" {
			u.Errorf("the new genesis has the key succession %q, want the release's, %s", got, want)
		}
	})
}

func TestTheCommandsContinueWithAUsersFilesOfEveryRelease(t *testing.T) {
	afterEachRelease(t, releases.Home, func(u *upgraded) {
		u.continueGate()

		asked := u.read("asked.json")
		saved := func(field string) string {
			return filepath.Join("share", "deliberd", "ask", "proofs", filepath.Base(session.Field(asked, "proof", field)))
		}
		u.prints(session.Field(asked, "round"), "evidence", "verify", saved("file"), "--trust", saved("genesis"), "--json")
		u.prints("", "ask", "outcome", session.Field(asked, "round"), "no")
		u.prints(`"outcomes":2`, "ask", "standing", "--json")

		u.prints("confirmed", "mint", "confirm", "rig", "09:00")
		u.prints("24.5", "mint", "show", "rack")
		u.prints("", "pack", "verify", "workshop", "--trusted-key="+session.Field(u.read("signed.json"), "fingerprint"))
	})
}

// continueGate has a call start the local node of gate init, and kim approve it. Then the
// spare key replaces the key of that node's operator.
func (u *upgraded) continueGate() {
	_, err := buildNotes() // next to the program, where PATH finds it
	u.must(err)
	u.moveLocalNode()

	var out strings.Builder
	call := u.command("gate", "call", "write_note", `{"name":"plan","text":"ship it"}`, "--", "notes")
	call.Stdout, call.Stderr = &out, &out
	u.must(call.Start())
	inbox := u.prints("write_note", "inbox", "--wait", "1m", "--json")
	u.prints("", "acp", "resolve", session.Field(inbox, "asks", 0, "subject"), "approved")
	if err := call.Wait(); err != nil || string(u.read("notes/plan")) != "ship it" {
		u.Errorf("the approved call: %v, want the note written\n%s", err, &out)
	}
	u.prints("", "operator", "recover", storedLocalNode+"keys/operator.spare.json", "--config", storedLocalNode+"deliberd.yaml")
}

// moveLocalNode gives the stored local node a free port, and stops that node after the test.
func (u *upgraded) moveLocalNode() {
	address := fmt.Sprint("127.0.0.1:", freeport.Find(u)) // the stored port may be another program's by now
	config := regexp.MustCompile(`127\.0\.0\.1:\d+`).ReplaceAllLiteral(u.read(storedLocalNode+"deliberd.yaml"), []byte(address))
	u.must(os.WriteFile(filepath.Join(u.dir, storedLocalNode, "deliberd.yaml"), config, 0o600))
	u.Cleanup(func() { u.prints("", "gate", "stop") })
}
