package releases_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/releases"
)

// A replay guards only the rules that its log reaches. The kinds of a release are those of its state-machine version.
func TestEveryKindOfActionOfAReleaseIsAcceptedInAReplayedLog(t *testing.T) {
	t.Parallel()
	machine, err := standard.New(nil, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, commit := range releases.CommitsWith(releases.Actions) {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			version, accepted := acceptedInRelease(t, commit)
			for _, kind := range kindsAt(machine, version) {
				if !accepted[kind] {
					t.Errorf("no log accepts %s at version %d: declare a new kind with machine.Since, "+
						"or add it to the script in freeze/actions.go before you commit the release", kind, version)
				}
			}
		})
	}
}

// kindsAt lists the kinds of action that the program of a release with this state-machine version can be made to log.
func kindsAt(machine *fsm.FSM, version uint64) (kinds []string) {
	for _, kind := range machine.Kinds() {
		if kind.Since <= version {
			kinds = append(kinds, kind.Name)
		}
	}
	if version <= 5 { // releases after 0.6.0 refuse the names of the first one at their API
		return append(kinds, "cluster.invite", "cluster.approve", "cluster.remove")
	}
	// Only a cluster that was founded at version 3 or earlier restates its voters, and later releases found none.
	return slices.DeleteFunc(kinds, func(kind string) bool { return kind == "membership.restate" })
}

// acceptedInRelease returns a release's state-machine version, and the kinds of action that its logs accept at it.
func acceptedInRelease(t *testing.T, commit string) (version uint64, accepted map[string]bool) {
	accepted = map[string]bool{}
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
	return version, accepted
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
