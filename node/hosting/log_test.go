package hosting

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
)

// logWatch records how many entries each GET /v1/log brings, and can change the next one.
type logWatch struct {
	next    http.RoundTripper
	entries []int
	once    func(log string) string
}

func (w *logWatch) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := w.next.RoundTrip(r)
	if err != nil || r.URL.Path != "/v1/log" {
		return res, err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	w.entries = append(w.entries, bytes.Count(text, []byte("\n"))-1)
	if w.once != nil {
		text, w.once = []byte(w.once(string(text))), nil
	}
	res.Body = io.NopCloser(bytes.NewReader(text))
	return res, err
}

// watchedSeat is p1, who has not joined yet, in a Coalition with p2.
type watchedSeat struct {
	*logWatch
	t         *testing.T
	cfg       member.Config
	me, other *member.Member
}

func newWatchedSeat(t *testing.T) *watchedSeat {
	l := newLab(t, 1, nil)
	made, err := l.nodes[0].Create(t.Context(), json.RawMessage(`{"goal":"Hold the fair","roles":[{"id":"member"}],"rules":[],"deadline":"2099-01-01T00:00:00Z","deciders":["p1","p2"]}`))
	s := &watchedSeat{t: t, logWatch: &logWatch{next: l.web.Transport}}
	s.must(err)
	for i, m := range []**member.Member{&s.other, &s.me} {
		key, err := member.OwnerKey(filepath.Join(t.TempDir(), "owner.json"))
		s.must(err)
		s.cfg = member.Config{Dir: filepath.Join(t.TempDir(), "seat"), HTTP: &http.Client{Transport: s.logWatch}, Cache: member.NewLogCache(1 << 20),
			Owner: member.NewOwner(key, func(context.Context, member.Question) (member.Reply, error) { return member.Yes, nil })}
		*m, err = member.Redeem(t.Context(), s.cfg, member.Invitation{HostCard: made.HostCardURL, Code: made.Invitations[1-i].Invitation, HostKey: &made.HostKey}.String())
		s.must(err)
		t.Cleanup(func() { _ = (*m).Close() })
	}
	s.must(s.other.Join(t.Context(), "member"))
	return s
}

func (s *watchedSeat) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// open is the seat as a new call finds it.
func (s *watchedSeat) open(cache *member.LogCache) *member.Member {
	cfg := s.cfg
	cfg.Cache = cache
	m, err := member.Open(cfg)
	s.must(err)
	s.t.Cleanup(func() { _ = m.Close() })
	return m
}

// wantView checks how many entries a view fetches, and that it equals one without a cache.
func (s *watchedSeat) wantView(fetched ...int) {
	s.t.Helper()
	s.entries = nil
	got, err := s.open(s.cfg.Cache).View(s.t.Context())
	s.must(err)
	if !slices.Equal(s.entries, fetched) {
		s.t.Errorf("it fetched %v entries, want %v", s.entries, fetched)
	}
	want, err := s.open(nil).View(s.t.Context())
	if err != nil || !reflect.DeepEqual(got, want) {
		s.t.Errorf("%+v, want %+v, %v", got, want, err)
	}
}

var toAll = coalition.Scope{Audience: coalition.Everybody}

func TestAMemberFetchesOnlyNewEntriesFromItsJoinToItsLeave(t *testing.T) {
	t.Parallel()
	s := newWatchedSeat(t)
	s.wantView(2) // the charter and a join, as stubs
	s.must(s.me.Join(t.Context(), "member"))
	s.wantView(3)
	s.wantView(0)
	say(t, s.other, toAll)
	say(t, s.me, toAll)
	_, err := s.other.AcceptCharter(t.Context())
	s.must(err)
	s.wantView(3)
	s.must(s.me.Leave(t.Context()))
	s.wantView(7)
}

func TestNewEntriesThatDoNotPassAreNeverUsed(t *testing.T) {
	t.Parallel()
	s := newWatchedSeat(t)
	s.must(s.me.Join(t.Context(), "member"))
	s.wantView(3)
	for i, forge := range []func(string) string{
		func(log string) string { return strings.Replace(log, "secret", "forged", 1) },
		func(log string) string { return strings.Replace(log, `"prev_hash":"`, `"prev_hash":"0`, 1) },
		func(log string) string { return strings.Replace(log, `"after":`, `"after":1`, 1) },
		func(string) string { return "rubbish" },
	} {
		say(t, s.other, toAll)
		s.once = forge
		s.wantView(1, 4+i)
	}
	say(t, s.me, toAll)
	s.once = func(log string) string { // leaves out the entry for which there is a receipt
		head, _, _ := strings.Cut(log, "\n")
		return strings.Replace(head, `"size":8`, `"size":7`, 1)
	}
	s.wantView(1, 8)
}

func TestAReceiptMustMatchAnEntryThatIsLeftOut(t *testing.T) {
	t.Parallel()
	s := newWatchedSeat(t)
	var whole strings.Builder
	s.must(s.other.Export(t.Context(), &whole))
	var known coalition.Known
	var hash string
	head, err := coalition.CheckExport(strings.NewReader(whole.String()), coalition.Check{Known: &known,
		Visit: func(_ coalition.ExportLine, at coalition.Stub) error { hash = at.Hash; return nil }})
	s.must(err)
	head.After = head.Size
	rest, err := json.Marshal(head)
	s.must(err)
	if _, err := coalition.CheckExport(bytes.NewReader(rest), coalition.Check{}); err == nil {
		t.Error("a part of a log passes for the whole")
	}
	key, err := coalition.NewKey(make([]byte, 32), "host")
	s.must(err)
	for _, named := range []string{hash, strings.Repeat("0", 64)} {
		receipt, err := key.Sign(coalition.Envelope{CoalitionID: head.CoalitionID, EventID: head.CoalitionID, Sender: head.HostCardURL, OnBehalfOf: "host", Scope: toAll},
			coalition.Receipt{CoalitionID: head.CoalitionID, Seq: head.Size, HeadHash: named})
		s.must(err)
		_, err = coalition.CheckExport(bytes.NewReader(rest), coalition.Check{Known: &known, Receipts: []coalition.Message{receipt}})
		if (err == nil) != (named == hash) {
			t.Errorf("a receipt for %s, where the entry is %s: %v", named, hash, err)
		}
	}
}

func TestALogThatExceedsTheCacheIsReadWhole(t *testing.T) {
	t.Parallel()
	s := newWatchedSeat(t)
	s.must(s.me.Join(t.Context(), "member"))
	s.cfg.Cache = member.NewLogCache(2000)
	s.wantView(3)
	s.wantView(3)
}

func TestPagesFromTheCacheAreThoseOfTheWholeLog(t *testing.T) {
	t.Parallel()
	s := newWatchedSeat(t)
	s.must(s.me.Join(t.Context(), "member"))
	say(t, s.other, toAll)
	say(t, s.other, toAll)
	s.wantView(5)
	say(t, s.other, toAll)
	for after := range uint64(8) {
		s.entries = nil
		if after == 3 || after == 5 { // a known entry, and a new one
			s.once = func(log string) string { return strings.Replace(log, "secret", "forged", 1) }
		}
		forged := s.once != nil
		got, err := s.me.LogPage(t.Context(), after, 1)
		s.must(err)
		if forged != (len(s.entries) == 2) || after < 5 && s.entries[0] != 6-int(after) {
			t.Errorf("after %d it fetched %v entries", after, s.entries)
		}
		if want, err := s.open(nil).LogPage(t.Context(), after, 1); err != nil || !reflect.DeepEqual(got, want) || got.More != (after < 5) {
			t.Errorf("after %d: %+v, want %+v, %v", after, got, want, err)
		}
		if after == 3 { // the cache was dropped; fill it up to an entry before the end
			s.once = func(log string) string {
				return strings.Replace(log[:strings.LastIndex(log[:len(log)-1], "\n")], `"size":6`, `"size":5`, 1)
			}
			_, err := s.me.View(t.Context())
			s.must(err)
		}
	}
}

func TestTheCourierLooksOnlyAtCoalitionsThatAreReportedOrBehind(t *testing.T) {
	t.Parallel()
	l, agents, members := mailable(t)
	n := l.nodes[0]
	n.cfg.ReportsChanges = true
	c := n.newCourier()
	defer c.client.CloseIdleConnections()
	deliverAll := func() {
		for first := true; first || len(c.behind) > 0; first = false {
			if err := c.look(t.Context()); err != nil {
				t.Fatal(err)
			}
			for c.away > 0 {
				c.returned(<-c.back)
			}
			if err := c.note(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	deliverAll()
	before := len(agents[1].seqs())
	say(t, members[0], toAll)
	deliverAll()
	unreported := len(agents[1].seqs())
	n.Changed(members[0].Coalition())
	deliverAll()
	if reported := len(agents[1].seqs()); before != 3 || unreported != 3 || reported != 4 {
		t.Errorf("the agent had %d events at first, %d without a report, and %d with one", before, unreported, reported)
	}
}
