package bftpath

import (
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/smalldisk"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/pbft"
)

func TestTheNumbersShowWhereAnInstanceStands(t *testing.T) {
	c := newCluster(t, 4)
	c.startAll()
	c.open("round", 0, 1) // two of four: never a quorum
	await(t, "a vote in view 0, then a change of view", func() bool {
		s := c.drivers[0].Stats()
		return s.Undecided == 1 && s.Views == 1 && s.Phases[pbft.ViewChange] == 1
	})
	c.open("round", 2, 3)
	c.awaitDecision("round", 0, 1, 2, 3)
	await(t, "nothing under way", func() bool { return c.drivers[0].Stats().Phases == [pbft.ViewChange + 1]int{} })
}

func TestTheJournalWaitsForRoomOnAFullDisk(t *testing.T) {
	testmode.E2E(t)
	disk := smalldisk.Mount(t, 16<<20)
	j, _, err := openJournal(filepath.Join(disk, "journal"), [32]byte{1}, true)
	if err != nil {
		t.Fatal(err)
	}
	defer j.close()
	empty := smalldisk.Fill(t, disk, 0)
	waited := 0
	j.insist = func(write func() error) error {
		err := write()
		if err != nil {
			waited++
			empty()
			err = write()
		}
		return err
	}
	large := item{itemFrame, make([]byte, chunk/2)}
	for range 4 {
		if err := j.append([]item{large}); err != nil {
			t.Fatal(err)
		}
	}
	if waited != 1 {
		t.Errorf("waited %d times for room", waited)
	}
}
