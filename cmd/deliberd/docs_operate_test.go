package main

import (
	"strings"
	"testing"
)

// wantWords looks for each wanted string in the output of pages, in which every run of
// white space counts as one space.
func wantWords(t *testing.T, out string, wanted ...string) {
	t.Helper()
	words := strings.Join(strings.Fields(out), " ")
	for _, want := range wanted {
		if !strings.Contains(words, want) {
			t.Errorf("the commands do not print %q; they print:\n%s", want, out)
		}
	}
}

func TestFourOrganizationsReachADeployThatNeedsTwoOfThem(t *testing.T) {
	t.Parallel()
	const pages = "cmd/deliberd/testdata/pages/"
	out := follow(t, pages+"deploy-counting.md", "docs/guide/deploy.md", pages+"deploy-refusals.md")
	wantShortWay(t, out)
	wantWords(t, out, "from ci operator acme", "shop.deploy has version 2",
		"acme decides alone. There is no vote for bolt, cora, dune", "power acme decides alone")
	wantWords(t, out, "approved, 2 yes and 0 no", "approved by ada, ben for ci", "(too_few_operators)", "(wrong_key)",
		"nobody has claimed shop.other, so each of the 4 operators", "domain set domain.yaml --as acme", "the claim is proposed",
		"only the principals of acme, bolt, cora count")
	if !strings.Contains(out, "\ndeployed\n") {
		t.Errorf("the command has not run:\n%s", out)
	}
	if strings.Count(out, "nobody has claimed") != 1 {
		t.Errorf("a starting policy is said to need a claim:\n%s", out)
	}
}

// wantShortWay counts the programs that the guide has run. A cp is a hand-over, and any other is a command.
func wantShortWay(t *testing.T, out string) {
	t.Helper()
	commands, handOvers := 0, 0
	for line := range strings.Lines(out) {
		switch {
		case !strings.HasPrefix(line, "run: "):
		case strings.HasPrefix(line, "run: cp "):
			handOvers++
		case strings.Contains(line, "../"):
			t.Errorf("a party reads a file that was not handed to it: %s", line)
		default:
			commands++
		}
	}
	if commands != 25 || handOvers != 10 {
		t.Errorf("the guide takes %d commands and %d hand-overs, and promises 25 and 10", commands, handOvers)
	}
}

// The guide grows one operator's node into a cluster of four organizations, and the
// reference continues until the founder has left it.
func TestTheFounderLeavesAndAProofVerifiesFromItsGenesis(t *testing.T) {
	t.Parallel()
	const pages = "cmd/deliberd/testdata/pages/"
	out := follow(t, "docs/guide/grow.md", pages+"early-proof.md", "docs/reference/operators.md", pages+"replaced-voters.md")
	wantWords(t, out, "those of epoch 6 have replaced them", "(epoch_ended)", "has another leaf 1", "state is from before", "is not a voter of",
		"founder.spare.json is the operator's spare key", "rotated founder", "withdrew invitation",
		"b 0 → 1 no vote can block", "founder 1 decides alone can block", "goes from 0 to 1",
		"founder 0 no vote not an operator", "voters: 4, quorum: 3, f: 1", "whoever holds the new key acts as e",
		"voters of epoch 6")
}

func TestTheCommandsOfTheOperationsGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/guide/operate.md")
	wantWords(t, out, "ready yes", "CONTACT LAG DISK FREE VERSION", `"ready":true`, "quota 20000 actions",
		"# HELP deliberd_disk_full", "fsync takes", "wrote debug.zip")

	_, replaced, _ := strings.Cut(out, "\nreplaces ")
	wantWords(t, replaced, "voters 4", "epoch 2")

	wantWords(t, out, "wrote monday.backup", "verified monday.backup", "next: deliberd run --config restored/deliberd.yaml",
		"accepted", "approved", "restored from a backup of cluster")
	if proofs := strings.Count(out, "\nproven "); proofs != 2 {
		t.Errorf("%d proofs verify, want the one from before the restore and the one after it:\n%s", proofs, out)
	}
	if _, last, _ := strings.Cut(out, "after.proof"); !strings.Contains(last, "\nrestored   from a backup of cluster") {
		t.Errorf("the later proof does not show the restore:\n%s", out)
	}
}

func TestFourOrganizationsReplaceADeadVoterAndARunningOne(t *testing.T) {
	t.Parallel()
	out := follow(t, "cmd/deliberd/testdata/pages/replace-voter.md")
	wantWords(t, out, "with a new one of dune", "which the invitation replaces", "which has been removed", "a member already",
		"voters of epoch 3", "voters: 4, quorum: 3, f: 1")
	if strings.Contains(out, "could have lied") {
		t.Errorf("a proof warns of too few voters:\n%s", out)
	}
}

func TestTheCommandsOfTheRecoveryGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/recovery.md",
		"survives, has applied the record", "1000 EUR", "approved", "recovered: epoch 2", "epoch 3", "voters 3")
}

func TestACallThatWaitsDuringARecoveryEnds(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "cmd/deliberd/testdata/pages/waiting-call.md", "(recovery_not_accepted)")
}

func TestARetryLearnsThatItsCallIsVoidedOnceTheRecoveryIsAccepted(t *testing.T) {
	t.Parallel()
	home := t.TempDir() // the page installs a hook
	env := []string{"HOME=" + home, "XDG_DATA_HOME=" + home, "CLAUDE_CONFIG_DIR=" + home + "/.claude"}
	out := followWith(t, env, "cmd/deliberd/testdata/pages/voided-call.md")
	wantWords(t, out, "its outcome is unknown (voided)", "no policy is named, so")
}

func TestTheCommandsOfTheDeploymentGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/reference/deployment.md", "cmd/deliberd/testdata/pages/await-moved.md")
	wantWords(t, out, "operator/moved", "/dns4/localhost/tcp/")
}
