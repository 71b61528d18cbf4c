package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
)

func TestTheFirstReleasesCommandLinesSendWhatTheyMeant(t *testing.T) {
	s := newStage(t)
	var sent string
	s.b.OnSubmit = func(a machine.Action) (any, error) {
		sent = a.Kind + " " + string(a.Body)
		return struct{}{}, nil
	}
	s.b.OnQuery = func(name, _ string, params json.RawMessage, _ bool) (any, error) {
		sent = name + " " + string(params)
		return struct{}{}, nil
	}
	for line, want := range map[string]string{
		"agent reputation bob --domain a.b":                 `deliberatic.reputation {"agent":"bob","domain":"a.b"}`,
		"agora vote d1 no --reason late":                    `agora.vote {"choice":"no","reason":"late","roundId":"d1"}`,
		"agora vote d1 no --reason late --json":             `agora.vote {"choice":"no","reason":"late","round_id":"d1"}`,
		"agora vote ada/d1 no --json":                       `agora.vote {"choice":"no","roundId":"ada/d1"}`,
		"agora veto d1 --reason late --json":                `agora.veto {"reason":"late","round_id":"d1"}`,
		"agora evaluate d1 --json":                          `agora.evaluate {"round_id":"d1"}`,
		"agora get d1 --json":                               `agora.get {"round_id":"d1"}`,
		"agora list --status open":                          `agora.list {"status":"pending"}`,
		"agora list --status timed_out":                     `agora.list {"outcome":"timed-out"}`,
		"agora list --status approved --limit 3 --json":     `agora.list {"limit":3,"status":"approved"}`,
		"agora list --status resolved --json":               `agora.list {"status":"resolved"}`,
		"agora dissents --round d1 --after 00 --json":       `agora.dissents {"after":"00","round_id":"d1"}`,
		"agora propose --action {} --voters a --quorum .5":  `agora.propose {"action":{},"quorum":{"type":"fraction","value":0.5},"voters":["a"]}`,
		"agora propose --action {} --voters a --quorum 1e1": `agora.propose {"action":{},"quorum":{"type":"count","value":10},"voters":["a"]}`,
	} {
		if s.ok(strings.Fields(line)...); sent != want {
			t.Errorf("%s\n got %s\nwant %s", line, sent, want)
		}
	}
	if code, _, errs := s.run("round", "review", r1); code != cli.ExitDone || !strings.Contains(errs, "warning: no --winner") || sent != `deliberatic.review {"round":"`+r1+`"}` {
		t.Errorf("a review without a winner: got exit %d, %q and %s; want it sent with a warning", code, errs, sent)
	}
	s.fails(cli.ExitUsage, "usage", "agora", "list", "--status", "approved", "--outcome", "vetoed")
	s.fails(cli.ExitUsage, "usage", "agora", "veto", "d1")
	s.fails(cli.ExitRefused, "malformed", "agora", "propose", "--id", "ada/d1", "--action", "{}", "--voters", "a", "--quorum", "1")
	if help := s.ok("agent", "--help"); strings.Contains(help, "reputation") {
		t.Errorf("got the deprecated command in the help:\n%s", help)
	}
}
