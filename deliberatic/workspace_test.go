package deliberatic_test

import (
	"bytes"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
)

func TestARoundsWorkspaceIsInItsEvidenceAndFiltersTheList(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	named, unnamed := r.open(obj{"workspace": "billing"}), r.open(nil)
	for workspace, want := range map[string]string{"billing": named, deliberatic.DefaultWorkspace: unnamed} {
		var list deliberatic.List
		if err := r.Query("deliberatic.list", "ann", obj{"workspace": workspace}, &list); err != nil || len(list.Rounds) != 1 || list.Rounds[0].Round != want {
			t.Errorf("%s: %+v, %v", workspace, list, err)
		}
	}
	r.decline(named, five...)
	if got := r.ended(named, deliberatic.ReasonNoPositions).Round.Workspace; got != "billing" {
		t.Errorf("the evidence says %q", got)
	}
	r.refused("malformed", "ann", "open", obj{"title": "Lend?", "domain": "risk", "workspace": "../other"})
	r.Version = 1
	r.refused(deliberatic.CodeOldRules, "ann", "open", obj{"title": "Lend?", "domain": "risk", "workspace": "billing"})
}

func TestAVerdictNamesItsEvidenceChainFromVersion2OnAndStoresNothingMore(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	told := r.decline(round, five...).Verdict
	if read := r.view(round).Verdict; told.EvidenceChain == "" || told.EvidenceChain != told.EvidenceRoot || read.EvidenceChain != told.EvidenceRoot {
		t.Errorf("told %+v, read %+v", told, read)
	}
	for key, value := range r.Tx {
		if bytes.Contains(value, []byte("evidence_chain")) {
			t.Errorf("%q stores it", key)
		}
	}
	if r.Version = 1; r.view(round).Verdict.EvidenceChain != "" {
		t.Error("version 1 shows it")
	}
}
