// A peer's copy of an archive file may be incomplete or too large.

package core

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/machine"
)

func TestAnArchiveFileIsKeptOnlyOnceEnoughVotersHaveAnswered(t *testing.T) {
	for _, c := range []struct {
		answers        string // of the voters a, b, c and an observer: whole, stripped, large, none, or failing
		sought         time.Duration
		settled, whole bool
		raised         bool // a large file is taken
	}{
		{answers: "sfff"},
		{answers: "sffs"},
		{answers: "sfff", sought: 2 * settleAfter},
		{answers: "snff"},
		{answers: "snff", sought: 2 * settleAfter, settled: true},
		{answers: "sfwf", settled: true, whole: true},
		{answers: "wnnf", settled: true, whole: true},
		{answers: "nnnn", settled: true},
		{answers: "nnfn"},
		{answers: "lwwn", settled: true, whole: true},
		{answers: "slln", settled: true, whole: true, raised: true},
		{answers: "nlnn", settled: true, whole: true, raised: true},
	} {
		members, raised := []string{"a", "b", "c", "observer"}, false
		got := gatherCopies([]string{"self", "a", "b", "c"}, members, func(member string, limit int) (*archivefile.File, error) {
			item := archive.ItemOf([]byte("text"))
			raised = raised || limit > usualArchive
			switch answer := c.answers[slices.Index(members, member)]; {
			case answer == 'n':
				return nil, machine.Refuse(machine.CodeNotFound, "", "no such file")
			case answer == 'f':
				return nil, errors.New("no response")
			case answer == 'l' && limit == usualArchive:
				return nil, archivefile.ErrTooLarge
			case answer == 's':
				item.Text = nil
			}
			return &archivefile.File{Segment: &archive.Segment{Leaves: []archive.Item{item}}}, nil
		})
		whole := got.merged != nil && got.merged.Segment.Leaves[0].Text != nil
		if got.settled(c.sought) != c.settled || whole != c.whole || raised != c.raised {
			t.Errorf("%+v: settled %v, whole %v, raised %v", c, got.settled(c.sought), whole, raised)
		}
	}
}

func TestAPeersArchiveFileIsDecodedOnlyWithinItsBounds(t *testing.T) {
	segment := &archive.Segment{Number: 1, Leaves: slices.Repeat([]archive.Item{archive.ItemOf([]byte("x"))}, 1000)}
	text, err := (&archivefile.File{Segment: segment}).Encode()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := archivefile.ReadLogged(bytes.NewReader(text), segment.Describe(), usualArchive); err != nil {
		t.Errorf("the true file: %v", err)
	}
	if _, err := archivefile.ReadLogged(bytes.NewReader(text), segment.Describe(), 1000); !errors.Is(err, archivefile.ErrTooLarge) {
		t.Errorf("a file above the limit: %v", err)
	}
	if _, err := archive.DecodeSegmentOf(segment.Encode(), 999); err == nil {
		t.Error("more items are decoded than were logged")
	}
}
