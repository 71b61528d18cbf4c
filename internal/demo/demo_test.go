package demo_test

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
	"github.com/deliberd/deliberd/node/embedded"
)

func TestFourNodesPlayTheWholeDemoAndAgree(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 4*time.Minute)
	defer cancel()
	dir := t.TempDir()
	c := testcluster.Start(t, embedded.Config{Nodes: 4, Dir: dir})
	members := map[string]*client.Identity{}
	if err := demo.Cast(ctx, c, members); err != nil {
		t.Fatal(err)
	}
	var told bytes.Buffer
	r, err := demo.Play(ctx, c, members, &told)
	t.Log(told.String())
	if err != nil {
		t.Fatal(err)
	}
	if r.Call == nil || !slices.Equal(r.Call.ApprovedBy, []string{"kim", "lee"}) {
		t.Errorf("the call: %+v", r.Call)
	}
	if r.Forgery == nil || r.Forgery.Rejected != "wrong_proof" || r.Forgery.Node != c.Node(3).ID() {
		t.Errorf("the forgery: %+v", r.Forgery)
	}
	if r.Verification == nil || len(r.Verification.Signers) != 3 || r.Verification.Tolerated != 1 {
		t.Errorf("the verification: %+v", r.Verification)
	}
	opening, _, _ := strings.Cut(told.String(), "σ")
	if !regexp.MustCompile(`(?s)kim approves.*lee approves.*forged.*rejects.*verified`).MatchString(opening) {
		t.Errorf("the demo does not open with the approval, the forgery and the proof:\n%s", opening)
	}
	clear, close := r.Rounds[0], r.Rounds[1]
	if clear.Path != "fast" || clear.Author != "ada" || clear.Certificate != nil || clear.Gap <= 0.15 || !clear.NodesAgree {
		t.Errorf("clear round: %+v", clear)
	}
	if close.Path != "conflict" || close.Author != "ben" || close.Certificate == nil || close.Certificate.Signers < 3 || close.Gap > 0.15 || !close.NodesAgree {
		t.Errorf("close round: %+v", close)
	}
	checkCloseRound(t, c, close, told.String())
	for _, round := range r.Rounds {
		if len(round.EvidenceRoot) != 64 || round.VerdictMS <= 0 {
			t.Errorf("round without root or time: %+v", round)
		}
	}
	if r.ACP.Outcome != "rejected" || r.ACP.Trigger != "quorum" || !r.ACP.NodesAgree {
		t.Errorf("ACP: %+v", r.ACP)
	}
	if r.Agora.Outcome != "approved" || r.Agora.Yes != 2 || !r.Agora.NodesAgree {
		t.Errorf("Agora: %+v", r.Agora)
	}
	if r := r.Coalition; r.Evening != "Thursday" || r.Signed != 13 || !r.NodesAgree ||
		!slices.Equal(r.Tasks, []demo.TaskReport{{Task: "cook for eight", Who: "mia"}, {Task: "bake a cake", Who: "tom"}, {Task: "choose the music", Who: "tom"}}) {
		t.Errorf("Coalition: %+v", r)
	}
	if _, _, err := c.Agree(ctx); err != nil {
		t.Fatal(err)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	replayed(t, filepath.Join(dir, "node1"))
}

// checkCloseRound checks the certificate, the outcome and the ratings, and that the narration has them.
func checkCloseRound(t *testing.T, c *embedded.Cluster, round demo.RoundReport, told string) {
	t.Helper()
	if round.Certificate == nil || round.Outcome == nil || len(round.Outcome.Ratings) != 3 {
		t.Fatalf("the close round lacks its certificate or ratings: %+v", round)
	}
	var signers []string
	primary := "nobody"
	for i := range c.Len() {
		name := fmt.Sprint("node ", i+1)
		if slices.Contains(round.Certificate.SignedBy, c.Node(i).ID()) {
			signers = append(signers, name)
		}
		if round.Certificate.Primary == c.Node(i).ID() {
			primary = name
		}
	}
	o, winner := round.Outcome, round.Strengths[0]
	if len(signers) != round.Certificate.Signers || !slices.Equal(o.Vindicated, []string{"ada"}) || !o.NodesAgree {
		t.Errorf("signed by %v, with the outcome %+v", signers, o)
	}
	ada, ben := o.Ratings[0], o.Ratings[1]
	if ada.AtVerdict >= ada.Before || ada.After <= ada.Before || ben.AtVerdict <= ben.Before || ben.After >= ben.Before {
		t.Errorf("the outcome does not reverse the verdict's changes: %+v", o.Ratings)
	}
	if winner.Rho != ben.RhoBefore || ben.RhoAfter > ben.RhoBefore {
		t.Errorf("ben argued with ρ = %v, and has %+v", winner.Rho, ben)
	}
	words := strings.Join(strings.Fields(told), " ")
	for _, want := range []string{
		primary + " is the primary", "signed by " + strings.Join(signers, ", ") + ";", `cyd supports "south"`,
		fmt.Sprintf(`"south" ben %.3f %+.3f`, winner.Rho, winner.Sigma), `ada dissented with "north"`,
		fmt.Sprintf(`ada "north" %.1f %.1f %.1f`, ada.Before, ada.AtVerdict, ada.After),
	} {
		if !strings.Contains(words, want) {
			t.Errorf("the demo does not say %q", want)
		}
	}
}

func TestTheCloseRoundStaysCloseWhenItsOutcomeHasMovedTheRatings(t *testing.T) {
	c := testcluster.Start(t, embedded.Config{Nodes: 1, Dir: t.TempDir()})
	members := map[string]*client.Identity{}
	if err := demo.Cast(t.Context(), c, members); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		var told bytes.Buffer
		r, err := demo.Play(t.Context(), c, members, &told)
		if err != nil || r.Rounds[0].Path != "fast" || r.Rounds[1].Path != "conflict" {
			t.Fatalf("%v:\n%s", err, &told)
		}
		checkCloseRound(t, c, r.Rounds[1], told.String())
	}
}

func TestTheDemoFindsAnotherApproverIfLeeIsTaken(t *testing.T) {
	c := testcluster.Start(t, embedded.Config{Nodes: 1, Dir: t.TempDir()})
	members := map[string]*client.Identity{}
	approvers := func(want ...string) {
		t.Helper()
		if got, err := demo.CastApprovers(t.Context(), c, members); err != nil || !slices.Equal(got, want) {
			t.Fatalf("the approvers are %v (%v), want %v", got, err, want)
		}
	}
	approvers("kim", "lee")
	approvers("kim", "lee")
	delete(members, "lee") // registered, but with a key that the demo lacks
	approvers("kim", "lee2")
}
