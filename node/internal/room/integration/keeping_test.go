//go:build e2e

package integration

import (
	"bytes"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

// filesWith names the files under a directory that hold a text, also inside an archive.
func filesWith(dir, text string) (names string) {
	_ = filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.Name() == "reserve" {
			return nil // it may have been deleted meanwhile
		}
		content, _ := os.ReadFile(path)
		if f, err := archivefile.Read(bytes.NewReader(content)); err == nil {
			content = f.Segment.Encode()
		}
		if bytes.Contains(content, []byte(text)) {
			names += " " + e.Name()
		}
		return nil
	})
	return names
}

func TestAnErasedRoomIsInNoFileWhetherArchivedOrNot(t *testing.T) {
	const canary = "Qz~Xw#Jv^Kp"
	dir, ctx := "", t.Context()
	s := newSite(t, 1, func(c *node.Config) { dir = c.Dir })
	operator := must(client.New(s.cluster.URLs(), client.As(s.cluster.Operator())))
	status := func() retention.Status {
		return must(client.Query(ctx, operator, retention.QueryStatus, retention.StatusParams{}))
	}
	play := func() (*person, membership.Erase) {
		draft := object{"goal": canary + " goal", "title": canary, "times": inDays(), "needs": []string{canary + " job"}, "roles": []object{{"id": "member", "count": 2}}}
		started := get[coalitionstart.Started](s, "", "/v1/genesis/start", object{"draft": draft, "owner_name": canary + " Mia"})
		mia := s.follow("p1", started.Owner.Token)
		tom := s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, canary+" Tom")
		sign(mia, tom)
		mia.wants(0, "take")
		mia.skip()
		tom.skip()
		mia.post("/v1/room/result", object{"task_id": settled(0, mia, tom).Needs[0].ID, "text": canary + " result"})
		tom.post("/v1/room/say", room.SayRequest{Text: canary + " talk"})
		mia.post("/v1/coalition/dissolve", object{})
		return mia, membership.Erase{Kind: "coalition", ID: started.CoalitionID}
	}

	mia, archived := play()
	if got := mia.view().Keeping; got != (room.Keeping{ReadableDays: 7, BytesLimit: 32 << 20}) {
		t.Errorf("without retention the room says %+v", got)
	}
	must(operator.Do(ctx, "membership.retain", membership.Retain{AfterMS: 1000}))
	mia.until("the archive", func(room.View) bool {
		return status().Decisions == 1 && strings.Contains(filesWith(dir, canary), ".archive")
	})
	must(operator.Do(ctx, "membership.retain", membership.Retain{AfterMS: 60 * 3_600_000}))
	mia, recent := play()
	if got := mia.view().Keeping; got.ReadableDays != 2 || got.ArchiveAfterDays != 3 {
		t.Errorf("with an age of 60 hours the room says %+v", got)
	}

	must(operator.Do(ctx, "membership.erase", archived))
	must(operator.Do(ctx, "membership.erase", recent))
	mia.until("the erasure", func(room.View) bool { return status().Erasures[1].Complete })
	if names := filesWith(dir, canary); names != "" {
		t.Errorf("erased text is still in%s", names)
	}
	route := "/admin/coalitions/" + recent.ID + "/stubs"
	for _, path := range []string{"/v1/feed", "/v1/log", route} {
		s.refuses(mia.token, path, nil, 401, "unauthenticated")
	}
	_, stubs := s.call(must(node.EnsureAdminToken(dir, "")), route, nil)
	if head, err := coalition.CheckExport(bytes.NewReader(stubs), coalition.Check{}); err != nil || head.Size < 10 {
		t.Errorf("%v: %s", err, stubs)
	}
}

func TestTheRoomPlansThoughAGuestHasUsedUpItsSpace(t *testing.T) {
	s := newSite(t, 1, func(*node.Config) {})
	all := s.dinner(2, inDays(8, 9), "cake")
	mia, tom := all[0], all[1]
	tom.can("s2")
	flood := func(path string, body any) {
		var wg sync.WaitGroup
		for range 8 {
			wg.Go(func() {
				for status := http.StatusOK; status == http.StatusOK; {
					status, _ = s.call(tom.token, path, body)
				}
			})
		}
		wg.Wait()
		s.refuses(tom.token, path, body, 403, "budget_exhausted")
	}
	flood("/v1/room/say", room.SayRequest{Text: strings.Repeat("🎂", 500)})
	flood("/v1/room/job", room.JobRequest{NeedID: tom.view().Needs[0].ID, Want: "any"})
	mia.can("s1", "s2")
	if v := settled(0, mia, tom); holders(v) != "p1" || v.When.Slot != "s2" {
		t.Errorf("%s has the job, and the time is %+v", holders(v), v.When)
	}
}
