package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
)

func TestAgoraCommandsTakeBareIDsAndAnyNotationOfAQuorum(t *testing.T) {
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
		"agora vote d1 no --reason late":                    `agora.vote {"choice":"no","reason":"late","roundId":"d1"}`,
		"agora get d1 --json":                               `agora.get {"roundId":"d1"}`,
		"agora vote ada/d1 no --json":                       `agora.vote {"choice":"no","roundId":"ada/d1"}`,
		"agora list --status resolved --json":               `agora.list {"status":"resolved"}`,
		"agora propose --action {} --voters a --quorum .5":  `agora.propose {"action":{},"quorum":{"type":"fraction","value":0.5},"voters":["a"]}`,
		"agora propose --action {} --voters a --quorum 1e1": `agora.propose {"action":{},"quorum":{"type":"count","value":10},"voters":["a"]}`,
	} {
		if s.ok(strings.Fields(line)...); sent != want {
			t.Errorf("%s\n got %s\nwant %s", line, sent, want)
		}
	}
	s.fails(cli.ExitUsage, "usage", "agora", "veto", "d1")
	s.fails(cli.ExitRefused, "malformed", "agora", "propose", "--id", "ada/d1", "--action", "{}", "--voters", "a", "--quorum", "1")
}
