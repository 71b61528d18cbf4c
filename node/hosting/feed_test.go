package hosting

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/surface"
	"github.com/deliberd/deliberd/internal/sys/sse"
)

type feedFrame struct {
	Type     string
	Snapshot struct {
		Log *struct {
			surface.LogHead
			Entries []json.RawMessage
		}
		Refusals []shownRefusal
	}
	Delta []surface.Change
	text  string
}

// follow opens p1's feed, and returns what reads its next snapshot or delta.
func (s *watchedSeat) follow(query string) func() feedFrame {
	token, err := member.TokenOf(s.cfg)
	s.must(err)
	_, card := s.me.Host()
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	s.t.Cleanup(cancel)
	req, _ := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(card, ".well-known/agent-card.json")+"v1/feed"+query, nil)
	req.Header.Set("Authorization", "Bearer "+token)
	res, err := s.next.RoundTrip(req)
	s.must(err)
	s.t.Cleanup(func() { _ = res.Body.Close() })
	if res.StatusCode != http.StatusOK {
		return nil
	}
	events := sse.NewReader(res.Body, 1<<24)
	return func() (f feedFrame) {
		for !strings.HasPrefix(f.Type, "STATE_") {
			e, err := events.Next()
			s.must(err)
			if f = (feedFrame{text: string(e.Data)}); f.text != "" {
				s.must(json.Unmarshal(e.Data, &f))
			}
		}
		return f
	}
}

func TestAFeedsLogIsTheViewersExportAndGrowsByAppending(t *testing.T) {
	t.Parallel()
	s := newWatchedSeat(t)
	s.must(s.me.Join(t.Context(), "member"))
	tell := func(n int, content string, scope coalition.Scope) {
		for range n {
			_, err := s.other.SendScoped(t.Context(), scope, coalition.Observe{Source: "chat", Content: content})
			s.must(err)
		}
	}
	hidden := coalition.Scope{Audience: coalition.Self}
	tell(1, "canary", coalition.Scope{Audience: coalition.Everybody, Redact: []string{"payload.content"}})
	next := s.follow("?log=true")
	log := next().Snapshot.Log
	grows := func(events int) {
		t.Helper()
		delta := next().Delta
		for _, c := range delta[events:] {
			if c.Op != "add" || c.Path != fmt.Sprint("/log/entries/", len(log.Entries)) {
				t.Fatalf("%s %s follows %d entries", c.Op, c.Path, len(log.Entries))
			}
			log.Entries = append(log.Entries, c.Value)
		}
	}
	tell(pageSize, "canary", hidden)
	grows(0)
	tell(2, "canary", hidden)
	tell(1, "for all", toAll)
	grows(1)

	var export, followed bytes.Buffer
	s.must(s.me.Export(t.Context(), &export))
	again := s.follow("?log=true")() // of two pages
	for _, entries := range [][]json.RawMessage{log.Entries, again.Snapshot.Log.Entries} {
		followed.Reset()
		lines := json.NewEncoder(&followed)
		s.must(lines.Encode(coalition.ExportHead{Genesis: log.Genesis, HostKey: log.HostKey, Viewer: "p1", Size: uint64(len(entries))}))
		for _, line := range entries {
			s.must(lines.Encode(line))
		}
		if followed.String() != export.String() || strings.Contains(followed.String()+again.text, "canary") {
			t.Errorf("the feed's %d entries have a canary, or differ from the export:\n%.3000s\n%.3000s", len(entries), &followed, &export)
		}
	}
	if s.follow("")().Snapshot.Log != nil || s.follow("?log=false")().Snapshot.Log != nil || s.follow("?log=yes") != nil {
		t.Error("a feed outside rooms has a log unasked, or takes any word")
	}
}

func TestAFeedShowsOnlyItsViewersRefusals(t *testing.T) {
	t.Parallel()
	s := newWatchedSeat(t)
	s.must(s.me.Join(t.Context(), "member"))
	next := s.follow("")
	if f := next(); !strings.Contains(f.text, `"refusals":[]`) {
		t.Errorf("the snapshot is %s", f.text)
	}
	for _, m := range []*member.Member{s.other, s.me} {
		if _, err := m.SendScoped(t.Context(), toAll, coalition.Observe{Source: "chat", Content: "Write to mia@example.org"}); err == nil {
			t.Fatal("contact details were accepted")
		}
	}
	if f := next(); len(f.Delta) != 1 || f.Delta[0].Path != "/refusals/0" || !strings.Contains(f.text, `"policy_id":"no-contact-details-in-room"`) || strings.Contains(f.text, "mia@") {
		t.Errorf("the delta is %s", f.text)
	}
	if got := s.follow("")().Snapshot.Refusals; len(got) != 1 || got[0].Code != coalition.StewardBlocked || got[0].Ref == "" || got[0].At == "" {
		t.Errorf("the refusals are %+v", got)
	}
}

func TestANodeKeepsFewAndShortRefusals(t *testing.T) {
	t.Parallel()
	s, who := New(Config{}), a2a.Caller{CoalitionID: "c", Participant: "p1"}
	woken := s.watchers.changed(refusedKey(who))
	for i := range 2*maxRefusals + 2 { // each twice
		s.noteRefusal(who, coalition.Refusal{Ref: fmt.Sprint(i / 2), Detail: coalition.Detail{Message: strings.Repeat("x", 1000)}}, 0)
	}
	all, _ := s.refused.Peek(refusedKey(who))
	if len(all) != maxRefusals/2+1 || all[len(all)-1].Ref != fmt.Sprint(maxRefusals) || len([]rune(all[0].Detail.Message)) != maxRefusalDetail {
		t.Errorf("it keeps %d: %+v", len(all), all)
	}
	select {
	case <-woken:
	default:
		t.Error("the sender's feed is not woken")
	}
}
