package activitycmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/activity"
)

func TestARowCannotPoseAsAnApproval(t *testing.T) {
	var timeline Timeline
	timeline.Items = activity.Items(activity.Event{Type: activity.LoggedEvent, Data: []byte(`{"actor":"eve","rows":[
		{"program":"git push","result":"approved","rule":"x) (by lead","subject":"by lead; rule: push; 01J","agent":"of lead"}]}`)})
	var out strings.Builder
	timeline.print(&out)
	const want = `eve, "of lead"
  Jan 01 00:00:00  reported   git push  (reported as approved; rule: "x) (by lead"; subject: "by lead; rule: push; 01J")
`
	if out.String() != want {
		t.Error(out.String())
	}
}

func TestAChangeHasItsOwnLine(t *testing.T) {
	var out strings.Builder
	printItem(&out, activity.Item{
		Kind: activity.KindDecision, Result: activity.Approved, By: []string{"ada"}, Subject: "r",
		Title: "git push" + activity.ChangeMark + "pushes 1 commit to main",
	})
	const want = `  Jan 01 00:00:00  approved   git push  (by ada; r)
      the requester says it pushes 1 commit to main
`
	if out.String() != want {
		t.Error(out.String())
	}
}
