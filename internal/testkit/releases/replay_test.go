package releases_test

import (
	"encoding/hex"
	"encoding/json"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/membership"
)

// The root of the decision log commits to every answer, event and stored byte, so a
// replay finds any change to the rules of a released version of the state machine.

func TestTheRaftLogOfEveryClusterReplaysToItsHead(t *testing.T) {
	t.Parallel()
	replay := func(f *fixture) { f.replay(f.read(releases.RaftLogFile), f.Head) }
	forEachFixture(t, replay)
	for _, name := range []string{releases.Team, releases.Recovered, releases.Unsigned} {
		forEachRelease(t, name, replay)
	}
}

func TestTheRecordedDemoOfEveryReleaseReplaysToItsHead(t *testing.T) {
	t.Parallel()
	for _, commit := range releases.Commits() {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			f := &fixture{t: t, dir: releases.Unpack(t, commit, releases.Demo), first: commit == releases.First}
			f.replay(f.readLog("demo"))
		})
	}
}

func TestTheRecordedActionsOfEveryReleaseReplayToTheirHeads(t *testing.T) {
	t.Parallel()
	for _, commit := range releases.CommitsWith(releases.Actions) {
		dir := releases.Unpack(t, commit, releases.Actions)
		for _, name := range logsIn(t, dir) {
			t.Run(commit+"/"+name, func(t *testing.T) {
				t.Parallel()
				f := &fixture{t: t, dir: dir}
				f.replay(f.readLog(name))
			})
		}
	}
}

// logsIn names the logs of an unpacked archive [releases.Actions].
func logsIn(t *testing.T, dir string) (names []string) {
	files, err := fs.Glob(os.DirFS(dir), "*"+releases.LogExtension)
	if err != nil || len(files) == 0 {
		t.Fatalf("the archive has no logs (%v)", err)
	}
	for _, file := range files {
		names = append(names, strings.TrimSuffix(file, releases.LogExtension))
	}
	return names
}

// readLog returns a recorded log and the head that its release reported.
func (f *fixture) readLog(name string) (recording []byte, head releases.Head) {
	f.must(json.Unmarshal(f.read(name+releases.HeadExtension), &head))
	return f.read(name + releases.LogExtension), head
}

func (f *fixture) replay(recording []byte, want releases.Head) {
	genesis, entries, err := standard.DecodeRecording(recording)
	f.must(err)
	if f.first {
		f.verifySignatures(genesis, entries)
		return
	}
	state := standard.NewMemory()
	_, err = standard.Replay(state, genesis, entries)
	f.must(err)
	root, err := fsm.RootAt(state, want.Size)
	if got := hex.EncodeToString(root[:]); err != nil || got != want.Root {
		f.t.Errorf("the first %d leaves have the root %s (%v), want %s: a replicated rule has changed; put the change under a new version of the state machine",
			want.Size, got, err, want.Root)
	}
}

// verifySignatures checks what can be checked of a log of the first release, whose rules
// no later build has: every entry and action decodes, and bears the signature of a key
// that the genesis or an earlier action has introduced.
func (f *fixture) verifySignatures(genesis membership.Genesis, entries [][]byte) {
	keys := map[string]sign.PublicKey{}
	learn := func(jwk sign.JWK) {
		key, err := jwk.Public()
		f.must(err)
		keys[key.KID()] = key
	}
	for _, operator := range genesis.Operators {
		learn(operator.JWK)
	}
	verified := 0
	for _, raw := range entries {
		entry, err := fsm.DecodeEntry(raw)
		f.must(err)
		for _, text := range entry.Actions {
			action, err := sign.Decode(text)
			f.must(err)
			key, known := keys[action.KID]
			if !known { // a node's id holds its key
				key, err = sign.ParsePeerID(action.Actor)
				f.must(err)
			}
			_, err = sign.Verify(text, key)
			f.must(err)
			verified++
			var body struct{ JWK *sign.JWK }
			if f.must(json.Unmarshal(action.Body, &body)); body.JWK != nil {
				learn(*body.JWK)
			}
		}
	}
	if verified == 0 {
		f.t.Error("the log has no actions")
	}
}
