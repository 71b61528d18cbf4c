package migrate

import (
	"encoding/json"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// tabbedLines reads the fields of each line that is no comment.
func tabbedLines(t *testing.T, path string) (lines [][]string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if line[0] != '#' {
			lines = append(lines, strings.Split(strings.TrimSpace(line), "\t"))
		}
	}
	return lines
}

func oldAgoraKeys(t *testing.T) machinetest.Mem {
	t.Helper()
	keys := machinetest.Mem{}
	for _, f := range tabbedLines(t, "testdata/agora_keys.tsv") {
		k, _ := strconv.Unquote(f[0])
		v, _ := strconv.Unquote(f[1])
		keys[k] = []byte(v)
	}
	return keys
}

func agoraBench(t *testing.T) *machinetest.Bench {
	b := machinetest.New(t, agora.New())
	b.Version, b.Sound = 2, true
	b.Add(machine.Agent, "p", "a", "b", "c", "s", "u", "team/p", "ada", "ben", "cyd", "eve")
	return b
}

func convertedAgora(t *testing.T, old machine.Tx) *machinetest.Bench {
	t.Helper()
	b := agoraBench(t)
	if err := convertAgora(old, b.Tx); err != nil {
		t.Fatal(err)
	}
	return b
}

func TestConvertedAgoraKeysAreThoseOfTheSameHistoryToday(t *testing.T) {
	t.Parallel()
	today := agoraBench(t)
	for _, f := range tabbedLines(t, "../../../agora/testdata/7ac96ee.tsv") {
		switch f[0] {
		case "do":
			_, _ = today.Do(f[1], f[2], json.RawMessage(f[3])) // package agora's tests compare the answers
			today.Advance(1)
		case "wait":
			ms, _ := strconv.ParseInt(f[1], 10, 64)
			today.Advance(ms)
		}
	}
	got, castAt := convertedAgora(t, oldAgoraKeys(t)).Tx, regexp.MustCompile(`,"castAt":\d+`)
	for key, value := range today.Tx {
		if slices.Contains([]string{"t/", "u/", "j/"}, key[:2]) {
			continue // the indexes by time, which the machine builds for older rounds by itself
		}
		if want := castAt.ReplaceAllString(string(value), ""); string(got[key]) != want {
			t.Errorf("key %q\n got %q\nwant %q", key, got[key], want)
		}
	}
	for key := range got {
		if today.Tx[key] == nil && !strings.HasPrefix(key, "f/") {
			t.Errorf("got the key %q, which the machine does not write", key)
		}
	}
}

func TestAnOldRoundKeepsItsIDWhenOthersUseItToo(t *testing.T) {
	t.Parallel()
	b := convertedAgora(t, oldAgoraKeys(t))
	b.Add(machine.Agent, "ops")
	for proposer, id := range map[string]string{"b": "untouched", "ops": "deploy"} {
		b.Must(proposer, agora.KindPropose, agora.ProposeBody{ID: id, Action: []byte(`{}`), Voters: []string{"a"}, Quorum: agora.Count(1)})
	}
	if got := b.Must("a", agora.KindVote, agora.VoteBody{RoundID: "untouched", Choice: agora.Yes}); !strings.Contains(string(got), `"roundId":"p/untouched"`) {
		t.Errorf("a vote by the old id: got %s, want the round p/untouched", got)
	}
	for id, want := range map[string]string{"untouched": "p", "ops/deploy": "team/p"} {
		b.Must("a", "agora.vote", map[string]string{"round_id": id, "choice": "no", "reason": "by its old id"})
		name, err := b.Tx.Get([]byte("f/" + id))
		if err != nil || !strings.HasPrefix(string(name), want+"/") {
			t.Errorf("round %s: got the name %q, %v; want one of %s", id, name, err, want)
		}
		var got agora.View
		err = b.Query(agora.QueryGet, "a", agora.GetParams{RoundID: string(name)}, &got)
		if err != nil || got.ProposerID != want || got.Votes["a"].Reason != "by its old id" {
			t.Errorf("round %s: got %+v, %v; want the round of %s with the vote", id, got, err, want)
		}
	}
}

func TestAResolvedRoundKeepsTheVetoThatItsResolutionNamed(t *testing.T) {
	t.Parallel()
	old := oldAgoraKeys(t)
	delete(old, "s/open\x00two vetoes")
	maps.DeleteFunc(old, func(key string, _ []byte) bool { return key[:2] == "o/" && strings.HasSuffix(key, "two vetoes") })
	for _, key := range []string{"s/vetoed\x00two vetoes", "e/1", "e/2", "d/1", "d/2"} { // only counted
		old[key] = []byte{1}
	}
	old["p/two vetoes"] = []byte(strings.Replace(string(old["p/two vetoes"]), `"ballot":{`, `"ballot":{"resolution":{"outcome":"vetoed","resolved_at_ms":2000000},`, 1))
	var v agora.View
	if err := convertedAgora(t, old).Query(agora.QueryGet, "a", agora.GetParams{RoundID: "two vetoes"}, &v); err != nil || v.Resolution.Veto.Reason != "first" {
		t.Errorf("got %+v, %v; want the first veto", v.Resolution, err)
	}
}

func TestEveryAgoraRoundGetsANameOfItsOwn(t *testing.T) {
	t.Parallel()
	const action = "01JD0000000000000000000000"
	ids := []string{"a/b", action} // the first would be named after its action
	for i := range 300 {           // more than are read at once
		ids = append(ids, strconv.Itoa(i))
	}
	old := machinetest.Mem{}
	for _, id := range ids {
		old["p/"+id] = []byte(`{"proposer_id":"p","action_id":"` + action + `","ballot":{"quorum":{"type":"count","value":1}}}`)
		old["a/"+id], old["s/open\x00"+id] = []byte(`{}`), []byte{1}
	}
	if got, err := agora.CountPending(convertedAgora(t, old).Tx, 1000); err != nil || got != len(ids) {
		t.Errorf("got %d pending rounds, %v; want %d", got, err, len(ids))
	}
}

func TestConvertingAgoraRefusesKeysThatItCannotAccountFor(t *testing.T) {
	t.Parallel()
	for key, value := range map[string][]byte{
		"z/new": {1}, "p": {1}, "v/no such round\x00a": []byte(`{"weight":1}`), "e/auto\x00more": {1},
		"a/auto": nil, "p/auto": []byte(`{`), "v/auto\x00c": []byte(`{"weight":1,"choice":"perhaps"}`),
	} {
		old := oldAgoraKeys(t)
		if old[key] = value; value == nil {
			delete(old, key)
		}
		if err := convertAgora(old, machinetest.Mem{}); err == nil {
			t.Errorf("with %q under %q: got no error, want one", value, key)
		}
	}
}
