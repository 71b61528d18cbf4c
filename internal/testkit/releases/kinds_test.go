package releases_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/surface"
)

// unrecorded gives, by release and kind of action, the reason why no log holds that kind.
// So far the logs hold every kind.
var unrecorded = map[string]map[string]string{}

// A replay guards only the rules that its log reaches.
func TestEveryKindOfActionOfAReleaseIsAcceptedInAReplayedLog(t *testing.T) {
	t.Parallel()
	surfaces, err := surface.Releases()
	if err != nil {
		t.Fatal(err)
	}
	for _, commit := range releases.Commits() {
		if commit == releases.First || commit == releases.Second {
			continue
		}
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			accepted := acceptedInRelease(t, commit)
			kinds := kindsOf(surfaces[commit])
			for _, kind := range kinds {
				if !accepted[kind] && unrecorded[commit][kind] == "" {
					t.Errorf("no log accepts %s: add it to the script in freeze/actions.go before you commit the release", kind)
				}
			}
			for kind := range unrecorded[commit] {
				if accepted[kind] || !slices.Contains(kinds, kind) {
					t.Errorf("%s needs no exception", kind)
				}
			}
			for kind := range accepted {
				if !slices.Contains(kinds, kind) {
					t.Errorf("a log accepts %s, which is not among the release's %d kinds", kind, len(kinds))
				}
			}
		})
	}
}

// kindsOf lists the methods that take a signed action of their own name.
func kindsOf(s surface.Surface) (kinds []string) {
	for _, item := range slices.Sorted(maps.Keys(s)) {
		if kind, ok := strings.CutPrefix(item, "rpc "); ok && s[item][`params.kind ="`+kind+`"`] {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// acceptedInRelease returns the kinds of action that a release's logs accept at its own state-machine version.
func acceptedInRelease(t *testing.T, commit string) map[string]bool {
	accepted := map[string]bool{}
	var version uint64
	for _, name := range []string{releases.FourClean, releases.Team} { // the other clusters add no kind
		if slices.Contains(releases.CommitsWith(name), commit) {
			f := unpack(t, commit, name)
			version = f.genesis.FSMVersion() // a release founds a cluster at its own version
			maps.Copy(accepted, f.acceptedKinds(version, f.read(releases.RaftLogFile), f.Head))
		}
	}
	f := &fixture{t: t, dir: releases.Unpack(t, commit, releases.Actions)}
	for _, name := range logsIn(t, f.dir) {
		recording, head := f.readLog(name)
		maps.Copy(accepted, f.acceptedKinds(version, recording, head))
	}
	return accepted
}

// acceptedKinds returns the kinds of action that a log accepts at a state-machine version, up to
// its head. The log must end at that version.
func (f *fixture) acceptedKinds(version uint64, recording []byte, head releases.Head) map[string]bool {
	genesis, entries, err := standard.DecodeRecording(recording)
	f.must(err)
	machine, err := standard.New(nil, nil, 0)
	f.must(err)
	state := standard.NewMemory()
	f.must(standard.Init(machine, state, genesis))
	kinds := map[string]bool{}
	for _, raw := range entries {
		inForce, err := machine.Version(state)
		f.must(err)
		outcome, err := machine.Apply(state, fsm.Decode(raw))
		f.must(err)
		if outcome.Head.Size > head.Size {
			break
		}
		entry, err := fsm.DecodeEntry(raw)
		f.must(err)
		for i, answer := range outcome.Answers {
			if answer.Refusal == nil && inForce == version {
				action, err := sign.Decode(entry.Actions[i])
				f.must(err)
				kinds[action.Kind] = true
			}
		}
	}
	if last, err := machine.Version(state); err != nil || last != version {
		f.t.Errorf("the log ends at version %d (%v), want %d", last, err, version)
	}
	return kinds
}
