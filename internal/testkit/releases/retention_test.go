package releases_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

func TestTodaysNodeContinuesTheArchiveAndTheErasuresOfEveryRelease(t *testing.T) {
	t.Parallel()
	forEachRelease(t, releases.Archived, func(f *fixture) {
		f.t.Cleanup(f.searchErasedTexts) // after the node has stopped
		c := f.start()
		c.awaitService()

		c.compareQueries()
		c.repeatActions()
		c.exportAgain()
		c.proveEvents(c.endsOfDecisions()...)

		c.finishOpenDecisions()
		c.Do("operator", "membership.retain", object{"after_ms": 1000})
		all := len(c.Finished) + len(c.Open) + 1 // with the erased round
		c.awaitField(fmt.Sprint(all), "operator", "retention.status", object{}, "decisions")
		c.awaitTally(c.Open["agora/named"], "approved", 2, 1) // from old and new files
	})
}

// endsOfDecisions lists the recorded events that end a round.
func (f *fixture) endsOfDecisions() []json.RawMessage {
	ends := slices.DeleteFunc(slices.Clone(f.Events), func(event json.RawMessage) bool {
		return !slices.Contains([]string{"agora.resolved", "deliberatic.decided"}, session.Field(event, "type"))
	})
	if len(ends) == 0 {
		f.t.Fatal("no recorded event ends a round")
	}
	return ends
}

// searchErasedTexts reads the backup and every file of the first node.
func (f *fixture) searchErasedTexts() {
	if len(f.Erased) == 0 {
		f.t.Error("the record lists no erased text")
	}
	search := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := plainContent(path)
		for _, text := range f.Erased {
			if bytes.Contains(content, []byte(text)) {
				f.t.Errorf("%s holds the erased text %q", path, text)
			}
		}
		return err
	}
	f.must(filepath.WalkDir(f.path(f.Nodes[0].Dir), search))
	f.must(filepath.WalkDir(f.path(releases.BackupFile), search))
}

// plainContent reads a file, and decompresses it if it is an archive file.
func plainContent(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil || filepath.Ext(path) != archivefile.Extension {
		return content, err
	}
	file, err := archivefile.Read(bytes.NewReader(content))
	if err != nil {
		return nil, err
	}
	return file.Segment.Encode(), nil
}

// forgetCoalition archives and erases the Coalition that the release has dissolved. Mia checks
// its stubs against the receipts that the release gave her.
func (c *cluster) forgetCoalition() {
	id := c.Finished["coalition/dissolved"]
	c.Do("operator", "membership.retain", object{"after_ms": 1000})
	c.Await(func() error {
		if bytes.Contains(c.Read("operator", "coalition.list", object{}), []byte(id)) {
			return errors.New("the Coalition is not archived")
		}
		return nil
	})
	c.awaitField("a farewell dinner", "operator", "coalition.get", object{"coalition": id}, "goal")
	c.Do("operator", "membership.erase", object{"kind": "coalition", "id": id})
	mia := c.member("dissolved-mia", member.Config{HTTP: c.HTTP})
	c.must(mia.Log(c.Ctx, func(line coalition.ExportLine, _ coalition.Stub) error {
		if line.Stub == nil {
			return fmt.Errorf("the log still has %s", line.Event)
		}
		return nil
	}))
}
