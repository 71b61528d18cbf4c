package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

func TestANodeCannotTalkTheInboxOutOfNamingTheCall(t *testing.T) {
	s := newStage(t)
	s.b.Ask("ada", machine.Ask{Ask: "vote", Kind: "agora.vote", Subject: "bob/1", Schema: []byte(`{}`)})
	s.answers["agora.get"] = map[string]any{"proposal": map[string]any{"action": map[string]any{"harmless": true}}}
	s.answers["membership.members"] = map[string]any{"fsm_version": 3}
	s.answers["membership.genesis"] = membership.GenesisAnswer{Genesis: membership.Genesis{Nonce: membership.Nonce(3, nil)}}
	s.b.OnSubmit = func(a machine.Action) (any, error) {
		if !strings.Contains(string(a.Body), "call_sha256") {
			t.Errorf("the answer names no call: %s", a.Body)
		}
		return nil, machine.Refuse(machine.CodeMalformed, "leave it out", `there is no member "call_sha256"`)
	}
	wantWords(t, s.ok("inbox", "--show"), "yes --call ")
	config, err := filepath.Abs(s.write("ada.yaml", "node: ["+os.Getenv("DELIBERD_NODE")+"]\nas: ada\n"))
	if err != nil {
		t.Fatal(err)
	}
	term := (&desk{T: t}).inbox(config)
	term.until("[q] quit: ", "y\n")
	term.until("Not answered", "")
}

func TestAnUnprovenRefusalGetsNoSecondSignature(t *testing.T) {
	s := newStage(t)
	ids := map[string]bool{}
	s.b.OnSubmit = func(a machine.Action) (any, error) {
		ids[a.ID] = true
		taken := machine.Refuse(machine.CodeAlreadyExists, "send it again", "the id is taken")
		return nil, taken.With("spare_id", a.ID[:10]+strings.Repeat("0", 16))
	}
	s.run("agora", "propose", "--action", "{}", "--voters", "bob", "--approvals", "1")
	if len(ids) != 1 {
		t.Errorf("the command has signed the actions %v, want one", ids)
	}
}

func TestAVoteUnderARuleSaysWhatIsMissing(t *testing.T) {
	s := newStage(t)
	s.answers["agora.vote"] = agora.Result{Origin: agora.Origin{RoundID: "bob/1", Rule: &machine.AppliedRule{Domain: "acme.deploy", Version: 1}}}
	s.answers["agora.get"] = map[string]any{"panel": map[string]any{"missing": 1, "groups": []any{map[string]any{"need": 1, "members": []string{"sara", "sven"}}}}}
	for flags, warns := range map[string]bool{"yes": true, "yes --call {}": false, "no": false} {
		_, out, errs := s.run(append([]string{"agora", "vote", "bob/1"}, strings.Fields(flags)...)...)
		if wantWords(t, out, "1 yes: 1 of sara, sven"); strings.Contains(errs, "names no call") != warns {
			t.Errorf("%s: %s", flags, errs)
		}
	}
	file := s.write("call.json", "{}")
	_, _, errs := s.run("agora", "vote", "bob/1", "yes", "--call", file)
	wantWords(t, errs, "write @"+file)
	s.b.OnSubmit = func(machine.Action) (any, error) {
		return nil, machine.Refuse(agora.CodeNotAVoter, "name one", "no voter")
	}
	_, _, errs = s.run("agora", "vote", "bob/1", "no")
	wantWords(t, errs, "deliberd agora get bob/1")
}
