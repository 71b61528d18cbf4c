package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

func TestAFailedPreviewIsShownAndStopsNoApproval(t *testing.T) {
	s := newStage(t)
	s.actsAs(machine.Operator)
	s.answers["membership.changes"] = membership.ChangesAnswer{Changes: []membership.Change{{Change: r1, What: "remove", Subject: n1}}}
	s.answers["membership.preview"] = machine.Refuse(machine.CodeOutOfRange, "", "too large")
	for _, line := range []string{"approve", "approve --json", "approve " + r1, "approve --json " + r1} {
		status, out, errs := s.run(strings.Fields(line)...)
		wantWords(t, out+errs, "its preview failed", "too large")
		if status != 0 || strings.Contains(line, r1) && s.last.Kind != "membership.approve" {
			t.Errorf("%s exits with %d, and has sent %q", line, status, s.last.Kind)
		}
	}
}

func TestADryRunPreviewsTheActionAsGiven(t *testing.T) {
	s := newStage(t)
	s.actsAs(machine.Operator)
	s.answers["membership.preview"] = membership.Effect{Waits: true}
	var body string
	var refusal error
	answer := s.b.OnQuery
	s.b.OnQuery = func(name, reader string, params json.RawMessage, stale bool) (any, error) {
		var p membership.PreviewParams
		if json.Unmarshal(params, &p) == nil && p.Action != nil {
			body = string(p.Action.Body)
			if refusal != nil {
				return nil, refusal
			}
		}
		return answer(name, reader, params, stale)
	}
	key := strings.TrimSpace(s.ok("operator", "new", "b", "--field", "key"))
	for line, want := range map[string]string{
		"operator add b --key=" + key:                           key,
		"operator rekey b --key=" + key:                         key,
		"operator retire b --revoke --expel --unconfirmed-of c": `["c"]`,
		"remove --unsigned " + n1:                               `"unsigned":true`,
		"upgrade 5 --without " + n1:                             n1,
		"invite --replace " + n1:                                n1,
	} {
		body = ""
		wantWords(t, s.ok(strings.Fields(line+" --dry-run")...), "would still wait")
		wantWords(t, body, want)
	}
	wantWords(t, s.ok("operator", "add", "b", "--dry-run", "--field", "warning"), "only an outline", "--key")
	refusal = machine.Refuse(machine.CodeNotAuthorized, "", "ada is no operator")
	wantWords(t, s.ok("remove", n1, "--dry-run", "--field", "warning"), "only an outline", "ada is no operator")
	s.fails(cli.ExitRefused, machine.CodeNotAuthorized, "invite", "--replace", n1, "--dry-run")
}

func TestRepeatingAFinishedRetirementWarnsOfNothing(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := withPeople(t)
	s.ok("operator", "add", "bolt", "--key="+strings.TrimSpace(s.ok("operator", "new", "bolt", "--field", "key")))
	s.ok("operator", "retire", "bolt", "--revoke")
	said := s.says(cli.ExitDone, "retired already", "operator retire bolt --revoke")
	if strings.Contains(said, "warning") {
		t.Error(said)
	}
}
