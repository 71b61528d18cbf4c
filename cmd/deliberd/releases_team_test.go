package main

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/node"
)

func TestTheTeamOfEveryReleaseKeepsItsLaptopAndItsActivity(t *testing.T) {
	afterEachRelease(t, releases.Team, func(u *upgraded) {
		u.prints("", "activity", "verify", releases.ActivityFile, "--trust", storedGenesis)
		record, err := releases.ReadRecord(u.dir)
		u.must(err)
		hook := u.storedHook(".claude/settings.json", "PreToolUse", "Bash")
		s := u.startTeamsNode(record)

		var out strings.Builder
		push := hook("git push")
		push.Stdout, push.Stderr = &out, &out
		u.must(push.Start())
		inbox := u.prints("git push", "inbox", "--wait", "1m", "--json", "--node", s.URLs[0], "--as", "keys/lee-browser.json")
		s.Do("lee-browser", "agora.vote", session.Object{"roundId": session.Field(inbox, "asks", 0, "subject"), "choice": "yes"})
		if err := push.Wait(); err != nil {
			u.Fatalf("the approved push: %v\n%s", err, &out)
		}

		// The command first sends the new call, which must continue the stored chain of batches.
		since := time.Since(time.UnixMilli(record.FrozenMS)) + time.Hour
		u.prints("", "activity", "--since", since.Round(time.Hour).String(), "--export", "today.csv")
		u.prints("", "activity", "verify", "today.csv", "--trust", storedGenesis)
		if got, want := u.reportedCalls(s), []string{"approved", "rejected", "approved", "deferred"}; !slices.Equal(got, want) {
			u.Errorf("the laptop has reported %q, want %q and no gap", got, want)
		}

		u.prints(`"unchanged":true`, "sso", "setup", releases.SSOFile, "--json", "--node", s.URLs[0], "--as", "keys/operator.json")
	})
}

// startTeamsNode runs the stored node on new ports, and gives the laptop its address.
func (u *upgraded) startTeamsNode(record *releases.Record) *session.Session {
	n, err := node.Start(u.ctx, node.Config{
		Dir:    filepath.Join(u.dir, record.Nodes[0].Dir),
		Listen: []string{"/ip4/127.0.0.1/tcp/0"},
		HTTP:   "127.0.0.1:0",
		Timing: testcluster.Timing(1),
		Logger: slog.New(slog.DiscardHandler),
	})
	u.must(err)
	u.Cleanup(func() { u.must(n.Close()) })
	joined := bytes.ReplaceAll(u.read(releases.JoinedFile), []byte(releases.HookHome), []byte(u.dir))
	u.must(os.WriteFile(filepath.Join(u.dir, releases.JoinedFile), joined, 0o600))
	file := session.Field(joined, "config")
	config, err := os.ReadFile(file)
	u.must(err)
	u.must(os.WriteFile(file, regexp.MustCompile(`http://localhost:\d+`).ReplaceAllLiteral(config, []byte(n.URL())), 0o600))
	return &session.Session{
		Ctx: u.ctx, URLs: []string{n.URL()}, Cluster: n.Cluster(), Keys: filepath.Join(u.dir, "keys"), Now: time.Now, Fatalf: u.Fatalf,
	}
}

// reportedCalls lists the results of the laptop's calls, newest first, and "gap" for each gap.
func (u *upgraded) reportedCalls(s *session.Session) (results []string) {
	var page activity.Page
	u.must(json.Unmarshal(s.Read("sam-browser", "log.activity", session.Object{"actor": "sam-laptop"}), &page))
	for _, item := range page.Items {
		switch item.Kind {
		case activity.KindCall:
			results = append(results, item.Result)
		case activity.KindGap:
			results = append(results, item.Kind)
		}
	}
	return results
}
