package roomview

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

func TestVectorsOfWhatANoGivesBack(t *testing.T) {
	file := vectors.As[struct {
		Room  Overview
		Cases []struct {
			Name, State    string
			When           *Time
			Saved, Answers map[string]string
			Refused        []string
		}
	}](t, vectors.LoadIn(t, "testdata", "giveback"))
	for _, c := range file.Cases {
		room := file.Room
		room.State, room.When, room.You.Times = c.State, c.When, c.Saved
		for _, job := range room.Jobs {
			if got := room.GivesBack(job, c.Answers); got != slices.Contains(c.Refused, job.ID) {
				t.Errorf("%s gives back the job %q: %t", c.Name, job.ID, got)
			}
		}
	}
}
