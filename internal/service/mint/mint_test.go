package mint

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
	"github.com/deliberd/deliberd/machine"
)

const (
	rig     = `{"template":"resource","name":"Rig","windows":[{"start":540,"end":720}],"duration":60,"limit":2}`
	guarded = `{"template":"resource","name":"Rig","windows":[{"start":0,"end":1440}],"duration":1,"limit":1439,"prerequisites":["trained","insured"]}`
	rack    = `{"template":"device","name":"Rack","fields":[{"id":"temp","unit":"C","threshold":30},{"id":"fans","unit":""}],"interval_seconds":1}`
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func code(err error) string {
	if r, ok := errors.AsType[*machine.Refusal](err); ok {
		return r.Code
	}
	return fmt.Sprint(err)
}

func minted(t *testing.T, text string, tests ...mintconfig.Case) (*Thing, Signer) {
	t.Helper()
	config, problems := mintconfig.Parse([]byte(text))
	if problems != nil {
		t.Fatal(problems)
	}
	owner := throwawayKey()
	return must(New(config, tests, owner.Public(), "ana")), SignedBy(owner)
}

func connect(t *testing.T, thing *Thing) *Client {
	c := must(thing.Connect(t.Context(), nil))
	t.Cleanup(func() { c.Close() })
	return c
}

func TestBothTemplatesPassTheAttackSuite(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{rig: "off the grid", guarded: "over the limit", rack: "writing"} {
		thing, _ := minted(t, text)
		report, err := thing.Attack(t.Context())
		if err != nil || !slices.ContainsFunc(report, func(c Check) bool { return c.Name == want }) {
			t.Errorf("%v: %+v", err, report)
		}
		if s := must(thing.State()); s.Approval != "" || len(s.Holds)+len(s.Readings) > 0 {
			t.Errorf("the suite touched the thing: %+v", s)
		}
	}
}

func TestTheReferencePacksTemplatePassesItsOwnTests(t *testing.T) {
	t.Parallel()
	dir := vectors.Reference(t, "coalition-reference")
	read := func(name string) []byte {
		return must(os.ReadFile(filepath.Join(dir, "packs/tool-library/mint", name)))
	}
	tests, problems := mintconfig.ParseTests(read("bench-tests.json"))
	thing, owner := minted(t, string(read("bench.json")), tests...)
	if _, err := thing.Approve(t.Context(), owner); err != nil || problems != nil {
		t.Fatal(err, problems)
	}
}

func TestTheAttackSuiteCatchesAServerThatIgnoresItsConfiguration(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		config, want string
		alter        func(*mintconfig.Config)
	}{
		{rig, "over the limit", func(c *mintconfig.Config) { c.Limit++ }},
		{rig, "before opening", func(c *mintconfig.Config) { c.Windows = []mintconfig.Window{{Start: 480, End: 720}} }},
		{rig, "after closing", func(c *mintconfig.Config) { c.Windows = []mintconfig.Window{{Start: 540, End: 780}} }},
		{rig, "free slot", func(c *mintconfig.Config) { c.Limit = 0 }},
	} {
		thing, _ := minted(t, c.config)
		_, err := thing.attack(t.Context(), func(target *Thing) { c.alter(&target.Config) })
		if code(err) != CodeAttackFailed || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", c.want, err)
		}
	}
}

func TestNothingIsServedOrSeatedWithoutAPassedSuiteAndTheOwnersSignature(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	failing, owner := minted(t, rack, mintconfig.Case{Tool: "status", Arguments: "{}"})
	if _, err := failing.Approve(ctx, owner); code(err) != CodeAttackFailed {
		t.Errorf("a test that the server fails: %v", err)
	}
	thing, owner := minted(t, rack)
	if _, err := thing.Approve(ctx, SignedBy(throwawayKey())); code(err) != CodeUnsigned {
		t.Errorf("a stranger's approval: %v", err)
	}
	c := connect(t, thing)
	_, called := c.Status(ctx)
	if _, err := thing.Seat(ctx, nil); code(err) != CodeNotApproved || code(called) != CodeNotApproved {
		t.Errorf("before approval: %v, %v", err, called)
	}
	must(thing.Approve(ctx, owner))
	must(c.Status(ctx))
	thing.Tests = failing.Tests
	if _, err := thing.Seat(ctx, nil); code(err) != CodeAttackFailed {
		t.Errorf("a seat despite a failing test: %v", err)
	}
}

func TestAChallengeExpires(t *testing.T) {
	t.Parallel()
	thing, owner := minted(t, guarded)
	must(thing.Approve(t.Context(), owner))
	now := time.Now()
	thing.now = func() time.Time { return now }
	_, err := connect(t, thing).Hold(t.Context(), span("00:00-00:01"), func(ctx context.Context, o Operation) (string, error) {
		now = now.Add(challengeLife)
		return owner(ctx, o)
	})
	if code(err) != CodeUnsigned {
		t.Error(err)
	}
}

func TestProcessesThatShareADirectoryCannotHoldOneSlotTwice(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	thing, owner := minted(t, rig)
	must(thing.Approve(t.Context(), owner))
	if err := thing.Save(dir); err != nil || code(thing.Save(dir)) != machine.CodeAlreadyExists {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	codes := make([]string, 4)
	for i := range codes {
		c := connect(t, must(Open(dir)))
		all.Go(func() {
			_, err := c.Hold(t.Context(), span("2099-01-05 09:00-10:00"), nil)
			codes[i] = code(err)
		})
	}
	all.Wait()
	if slices.Sort(codes); !slices.Equal(codes, []string{"<nil>", CodeNoSlot, CodeNoSlot, CodeNoSlot}) {
		t.Error(codes)
	}
	path := filepath.Join(dir, thingFile)
	must(0, os.WriteFile(path, []byte(strings.Replace(string(must(os.ReadFile(path))), `"limit": 2`, `"limit": 3`, 1)), 0o600))
	if _, err := Open(dir); code(err) != CodeNotApproved {
		t.Errorf("an edited configuration: %v", err)
	}
}

// seated is a seat whose messages are collected, at 08:00 UTC.
type seated struct {
	*Seat
	t     *testing.T
	thing *Thing
	sent  []any
	task  Task
}

func seat(t *testing.T, text string) *seated {
	thing, owner := minted(t, text)
	thing.now = func() time.Time { return time.Date(2030, 1, 5, 8, 0, 0, 0, time.UTC) }
	must(thing.Approve(t.Context(), owner))
	s := &seated{Seat: must(thing.Seat(t.Context(), nil)), t: t, thing: thing}
	t.Cleanup(func() { s.Close() })
	s.Participant, s.Ask = "m1", owner
	s.Send = func(_ context.Context, _ coalition.Scope, body any) error { s.sent = append(s.sent, body); return nil }
	s.Consent = func(context.Context, string) error { s.sent = append(s.sent, coalition.Decide{}); return nil }
	s.task = Task{Status: lifecycle.StatusOpen, Need: coalition.Need{
		NeedID: "N1", Requirements: []string{strings.ToUpper(thing.Config.Name)}, Window: coalition.Window{Start: "2030-01-05T09:30:00Z", End: "2030-01-05T23:59:59Z"},
	}}
	return s
}

// step expects the types of the messages of one step, and the statuses of the holds after it.
func (s *seated) step(status lifecycle.Status, assignee, want string) {
	s.t.Helper()
	s.sent, s.task.Status, s.task.Assignee = nil, status, assignee
	var got []string
	if err := s.Step(s.t.Context(), []Task{s.task, {Need: coalition.Need{NeedID: "other", Window: s.task.Window}, Status: lifecycle.StatusOpen}}); err != nil {
		got = append(got, code(err))
	}
	for _, body := range s.sent {
		got = append(got, strings.TrimPrefix(fmt.Sprintf("%T", body), "coalition."))
	}
	for _, h := range must(s.thing.State()).Holds {
		got = append(got, h.Status+" "+Clock(h.Window))
	}
	if strings.Join(got, ", ") != want {
		s.t.Fatalf("%q, want %q", got, want)
	}
}

func TestADeviceReportsEachReadingOnceAndRipplesWhenItCrossesTheThreshold(t *testing.T) {
	t.Parallel()
	s := seat(t, rack)
	for _, c := range []struct {
		values []float64
		want   string
	}{{[]float64{40, 20}, "Observe"}, {nil, ""}, {[]float64{30}, "Observe"}, {[]float64{31}, "Observe, Ripple"}, {[]float64{32}, "Observe"}, {[]float64{20, 35.5, 21}, "Observe, Ripple"}} {
		for _, v := range c.values {
			must(0, s.thing.Record(map[string]float64{"temp": v}))
		}
		s.step(lifecycle.StatusCommitted, "p1", c.want)
		var restarted Memory
		must(0, json.Unmarshal(must(json.Marshal(s.Memory)), &restarted))
		s.Memory = restarted
	}
	said, ripple := s.sent[0].(coalition.Observe), s.sent[1].(coalition.Ripple)
	if said.Source != "device" || said.Content != `{"device":"Rack","readings":[{"field":"temp","over":false,"threshold":30,"unit":"C","value":21}]}` ||
		!strings.Contains(ripple.Change, "35.5 C") || !slices.Equal(ripple.Invalidates, []string{"N1"}) {
		t.Errorf("%+v, %+v", said, ripple)
	}
	must(0, s.thing.Record(map[string]float64{"temp": 50}))
	s.task.NeedID = "appears during an alarm"
	s.step(lifecycle.StatusOpen, "", "Observe, Ripple")
	if err := s.thing.Record(map[string]float64{"temp": 1, "smoke": 1}); code(err) != machine.CodeNotFound || must(s.thing.State()).Readings["temp"].Value != 50 {
		t.Errorf("an unknown field: %v", err)
	}
}

func TestAResourceOffersOnAHoldAndCommitsOnlyWithTheOwnersSignature(t *testing.T) {
	t.Parallel()
	s := seat(t, rig)
	s.step(lifecycle.StatusOpen, "", "Offer, Observe, held 10:00-11:00")
	s.step(lifecycle.StatusNegotiating, "", "held 10:00-11:00")
	s.step(lifecycle.StatusProposed, "", "held 10:00-11:00")
	owner := s.Ask
	s.Ask = SignedBy(throwawayKey())
	s.step(lifecycle.StatusDecided, "m1", "mint_unsigned, Commit, held 10:00-11:00")
	s.Ask, s.task.Commitment = owner, "C1"
	s.step(lifecycle.StatusDecided, "m1", "Decide, confirmed 10:00-11:00")
	must(0, s.Finish(t.Context()))
	s.step(lifecycle.StatusCommitted, "m1", "confirmed 10:00-11:00")
	s.thing.now = func() time.Time { return time.Date(2030, 1, 5, 11, 0, 1, 0, time.UTC) }
	s.step(lifecycle.StatusCommitted, "m1", "Done, confirmed 10:00-11:00")
}

func TestAResourceReleasesALostTaskAndRetractsItsOfferWhenTheOwnerCancels(t *testing.T) {
	t.Parallel()
	s := seat(t, rig)
	s.step(lifecycle.StatusOpen, "", "Offer, Observe, held 10:00-11:00")
	s.step(lifecycle.StatusDecided, "p2", "")
	s.step(lifecycle.StatusNegotiating, "", "Offer, Observe, held 10:00-11:00")
	must(s.client.Settle(t.Context(), "cancel", must(s.thing.State()).Holds[0], s.Ask))
	s.step(lifecycle.StatusDecided, "m1", "Ripple")
	s.step(lifecycle.StatusNegotiating, "", "Offer")
	if until := s.sent[0].(coalition.Offer).ValidUntil; !strings.HasPrefix(until, "1970") {
		t.Errorf("the offer stands until %s", until)
	}
	s.step(lifecycle.StatusNegotiating, "", "")
	s.task.NeedID, s.task.Window.End = "N2", "2030-01-05T10:59:59Z"
	s.step(lifecycle.StatusOpen, "", CodeNoSlot+", Observe")
	s.task.Window = coalition.Window{Start: "2030-01-05T11:30:00Z", End: "2030-01-07T00:00:00Z"}
	s.step(lifecycle.StatusOpen, "", "Offer, Observe, held 09:00-10:00")
	must(0, s.Finish(t.Context()))
	s.step(lifecycle.StatusWithdrawn, "", "")
}
