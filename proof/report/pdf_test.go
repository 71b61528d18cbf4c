package report

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof/evidence"
)

func pdf(t *testing.T, name string, r *evidence.Report) string {
	t.Helper()
	out, err := PDF(r, nil)
	if err != nil {
		t.Fatal(err)
	}
	if *keep != "" {
		if err := os.WriteFile(filepath.Join(*keep, name+".pdf"), out, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	again, err := PDF(r, nil)
	if err != nil || !bytes.Equal(out, again) {
		t.Errorf("%s: the same round gives another report: %v", name, err)
	}
	return drawn(t, out)
}

func TestTheReportTellsAllThatTheEvidenceShows(t *testing.T) {
	for name, want := range map[string][]string{
		"clear": {"Which pump?", "VERDICT", "pump A", "Stated by ada", "“pump A” beat",
			"3 of 4 participants confirmed it, 1 rejected it", "confirmed, in advance", "attacked 1×, moderated",
			"operator opened the round and took no part.",
			"No constitution was in force when the round was opened.", "P2 · ben · σ −0.095",
			"attacks P2, supports P1", "It runs <dry> & lasts.", "ben stood for P2, rejected the winner.",
			"11 actions of the parties", "none: the participants carried the verdict"},
		"close": {"North or south?", "the voters' certificate, since it was contested (gap within tau); 0 of 5 participants",
			"2 of 3 voters of epoch 2:", "How to verify this report", "Signature"},
		"ruled": {"NO VERDICT", "Most participants rejected the leading answer", "Harbour, version 1",
			"1 boundary and 1 preference", "right +0.050", "REJECTED: budget (Keep the budget):", "= 5000", "Page 2 of 2"},
	} {
		r := verified(t, name)
		text := pdf(t, name, r)
		for _, w := range append(want, r.SHA256, r.Verdict.EvidenceRoot, r.Cluster, r.Root.String(), r.Attested.Signers[0]) {
			if !strings.Contains(text, w) {
				t.Errorf("%s does not say %q:\n%s", name, w, text)
			}
		}
		if strings.Contains(text, "[U+") {
			t.Errorf("%s has characters that its font lacks", name)
		}
	}
}

func TestALargeRoundIsReportedInFull(t *testing.T) {
	for _, n := range []int{2, 60, 200} {
		r := large(t, n, n == 60)
		text := pdf(t, fmt.Sprint("large", n), r)
		for i, a := range r.Account.Arguments {
			if got := strings.Count(text, a.Author+", "+when(a.At)); got != 1 {
				t.Errorf("argument %d of %d is told %d times", i, n, got)
			}
		}
		if cut := strings.Contains(text, "60 of 200 arguments are drawn"); cut != (n > MaxDrawn) {
			t.Errorf("%d arguments: the graph says of itself that it is cut: %v", n, cut)
		}
		if n > 3 && !strings.Contains(text, "[U+6C34][U+6CF5]") || n > 3 && !strings.Contains(text, "Characters that the font lacks") {
			t.Errorf("%d arguments: Chinese characters are neither drawn nor numbered", n)
		}
	}
}

func TestARoundInWhichNobodySpokeIsReported(t *testing.T) {
	r := verified(t, "ruled")
	a := *r.Account
	a.Arguments, a.Vote.Votes, a.Graded, a.Check.Violations = nil, nil, deliberatic.Graded{}, nil
	r.Account, r.Verdict.Reason, r.Verdict.Count, r.Verdict.Strengths = &a, deliberatic.ReasonNoPositions, nil, nil
	for i := range r.Participants {
		r.Participants[i] = evidence.Participant{Agent: r.Participants[i].Agent}
	}
	if text := pdf(t, "silent", r); !strings.Contains(text, "There was no answer to choose from") || !strings.Contains(text, "nothing") {
		t.Error(text)
	}
	if _, err := CSV(r); err != nil {
		t.Error(err)
	}
	if _, err := Trace(r); err != nil {
		t.Error(err)
	}
}

func TestATextLongerThanAPageGoesOnOnTheNext(t *testing.T) {
	r := large(t, 2, false)
	words := make([]string, 5000)
	for i := range words {
		words[i] = fmt.Sprintf("w%04d", i)
	}
	r.Account.Arguments[0].Text = strings.Join(words, " ")
	r.Account.Arguments[1].Text = strings.Repeat("ø", 3000) // one word
	r.Participants[0].Agent = strings.Repeat("name", 400)   // a cell longer than a page
	text := pdf(t, "long", r)
	for _, w := range words {
		if strings.Count(text, w) != 1 && w > "w0020" { // the graph shows the first ones too
			t.Fatalf("%s stands there %d times", w, strings.Count(text, w))
		}
	}
	if n := strings.Count(text, "Vote on the strongest"); n != 3 {
		t.Errorf("a table over 3 pages has its titles %d times", n)
	}
	if n := strings.Count(text, "ø"); n < 3000 {
		t.Errorf("%d of 3000 letters", n)
	}
}

// Boxes stay on the page and off each other, whatever the shape of the graph.
func TestTheGraphStaysReadable(t *testing.T) {
	for n := 1; n <= 70; n++ {
		for _, deep := range []bool{false, true} {
			r := prepare(large(t, n, deep))
			d := r.layOut()
			if len(d.boxes) != min(n, MaxDrawn) {
				t.Fatalf("%d arguments, %d boxes", n, len(d.boxes))
			}
			c := newCanvas(&paper{}, d)
			c.top = margin + 20
			if c.high < 3 || c.wide < 34 || c.row <= c.high {
				t.Errorf("%d arguments: boxes of %f × %f mm", n, c.wide, c.high)
			}
			for i, a := range d.boxes {
				if c.left(a)+c.wide > pageWidth-margin || c.middle(a)+c.high/2 > bottom {
					t.Errorf("%d arguments: %s is off the page", n, a.label)
				}
				if a.about != nil && a.depth != a.about.depth+1 {
					t.Errorf("%s does not stand beside %s", a.label, a.about.label)
				}
				for _, b := range d.boxes[:i] {
					if max(c.left(a)-c.left(b), c.left(b)-c.left(a)) < c.wide && max(c.middle(a)-c.middle(b), c.middle(b)-c.middle(a)) < c.high {
						t.Errorf("%d arguments: %s covers %s", n, a.label, b.label)
					}
				}
			}
		}
	}
}

func TestAFontThatCannotBeUsedIsRefused(t *testing.T) {
	for _, file := range [][]byte{{}, []byte("OTTO"), []byte("no font"), []byte("\x00\x01\x00\x00")} {
		_, err := PDF(verified(t, "clear"), file)
		if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != CodeBadFont {
			t.Errorf("%q: %v", file, err)
		}
	}
}

func TestWhatAReviewDecidedIsNotSaidToBeCarriedByTheParticipants(t *testing.T) {
	r := verified(t, "clear")
	r.Verdict.Reviewer, r.Verdict.Path = "zoe", deliberatic.PathReview
	if text := pdf(t, "reviewed", r); !strings.Contains(text, "the review of zoe") || strings.Contains(text, "the participants carried the verdict") {
		t.Error(text)
	}
}
