// Package lifecycletest drives a Coalition through the cases of
// testdata/lifecycle.json: one of package lifecycle, or a whole host above it.
// It is for tests.
package lifecycletest

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/machine"
)

// Duplicate is what Send answers to a message that it acknowledges again.
const Duplicate coalition.Code = "duplicate"

// Message is something that a participant or the host says. The payload is
// whole but for keys and signatures, which a host's test fills in.
type Message struct {
	ID      string // of the event; "" is a new one
	At      machine.Stamp
	Type    coalition.Type
	From    string
	Scope   coalition.Scope
	Payload any
	Faults  []string // what else must be wrong with it: only what Injects allows
}

// Host is what the cases drive: one Coalition that has not begun.
type Host interface {
	// Send answers the code of the refusal, "" for an accepted message, or Duplicate.
	Send(Message) coalition.Code
	// Tx holds the records of package lifecycle.
	Tx() machine.Tx
	// Injects reports whether Send can give a message a fault, such as
	// rate_limited, that package lifecycle does not check.
	Injects(fault string) bool
}

// vector is one case of the file.
type vector struct {
	ID          string
	Kind        string
	Stage       string
	Status      string
	From        string
	Message     string
	Faults      []string
	Expect      string
	To          string
	ToOnRefusal string `json:"to_on_refusal"`
	Setup       setup
	Steps       []step
}

type setup struct {
	Stage         string
	Members       []string
	Deciders      []string
	Accepted      []string
	RequiredRoles []string `json:"required_roles"`
	Tasks         map[string]string
}

type step struct {
	At, From, Do, Expect, Event                string
	Task, To, Query, Set, ID, Status, Deadline string
	Plans                                      []struct {
		ID       string
		Revision uint64
		Assign   map[string]string
	}
	Revision    uint64
	TaskIDs     []string `json:"task_ids"`
	Options     []string
	Deciders    []string
	Subject     coalition.Subject
	Choice      string
	Consent     bool
	Invalidates []string
	Roles       []string
	Reason      string
	DeadlineMS  uint64 `json:"deadline_ms"`
	After       after
}

type after struct {
	Tasks          map[string]string
	OpenConsents   []string `json:"open_consents"`
	Decided        []string
	Commitments    map[string]string
	Stage          string
	StageUnchanged bool `json:"stage_unchanged"`
}

// Run drives every case that the host can take, each with a new host for the
// Coalition of the given id, and says how many there were. It skips the others.
func Run(t *testing.T, file []byte, begin func(t *testing.T, coalitionID string) Host) (ran int) {
	var vectors struct {
		IDs   map[string]string
		Cases []vector
	}
	if err := json.Unmarshal(file, &vectors); err != nil {
		t.Fatal(err)
	}
	for _, v := range vectors.Cases {
		t.Run(v.ID, func(t *testing.T) {
			w := &world{T: t, ids: vectors.IDs, begin: func() Host { return begin(t, vectors.IDs["CHARTER"]) }}
			w.reset()
			w.run(v)
			ran++
		})
	}
	return ran
}

func (w *world) run(v vector) {
	switch v.Kind {
	case "stage":
		m := w.prepare(v.Message, "", v.From)
		w.force("h", "stage", v.Stage)
		w.expect(v.Expect, m)
	case "status":
		w.status(v, true, v.To)
		if v.ToOnRefusal != "" {
			w.reset()
			w.status(v, false, v.ToOnRefusal)
		}
	case "sequence":
		w.sequence(v)
	case "check_order":
		w.order(v)
	default:
		w.T.Fatalf("unknown kind %q", v.Kind)
	}
}

func (w *world) status(v vector, consent bool, to string) {
	m := w.prepare(v.Message, v.Status, v.From)
	if d, ok := m.Payload.(coalition.Decide); ok {
		d.Consent = consent
		m.Payload = d
	}
	w.expect(v.Expect, m)
	if to != "" {
		if got := w.task("T1").Status; string(got) != to {
			w.T.Errorf("the task is %s, not %s", got, to)
		}
	}
}

// order sends a message with all the faults of a case. Unless the case names another, it is a decision on a plan.
func (w *world) order(v vector) {
	name := v.Message
	if name == "" || name == "decide" {
		name = "decide:plan"
	}
	m := w.prepare(name, "", v.From)
	for _, fault := range v.Faults {
		if !w.inject(&m, fault) {
			w.T.Skipf("cannot give %s the fault %s", name, fault)
		}
	}
	w.expect(v.Expect, m)
}

// inject gives a message a fault, or leaves that to the host. It reports false if neither can.
func (w *world) inject(m *Message, fault string) bool {
	d, decides := m.Payload.(coalition.Decide)
	proposed := d.Subject.Kind == coalition.SubjectPlan || d.Subject.Kind == coalition.SubjectTension
	answers := m.Type == coalition.TypeAnswer
	switch code := coalition.Code(fault); {
	case code == coalition.StageMismatch:
		w.must("host", coalition.TypeDissolve, coalition.Dissolve{Reason: "cancelled", SkillsWritten: []string{}})
	case code == coalition.ScopeViolation:
		m.Scope = only("p9")
	case code == coalition.DeadlineExceeded && (proposed || answers):
		m.At = stamp(w.T, tomorrow) + 1000
	case code == coalition.StaleSubject && decides:
		d.Subject.Revision++
		m.Payload = d
	case code == coalition.NotAuthorized && decides:
		d.Choice = w.id("PB")
		m.Payload = d
	case code == coalition.NotADecider && proposed, code == coalition.NotAuthorized && answers:
		m.From = "p3"
	case code == coalition.NotAuthorized && m.Type != coalition.TypeJoin: // a host adds only the check of invitations
		return false
	default:
		m.Faults = append(m.Faults, fault)
		return m.From != coalition.HostParticipant && w.host.Injects(fault)
	}
	return true
}

func stamp(t testing.TB, text string) machine.Stamp {
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil {
		t.Fatal(err)
	}
	return machine.Stamp(at.UnixMilli())
}

func (w *world) view() *lifecycle.View {
	v, err := lifecycle.Open(w.host.Tx(), nil, w.ids["CHARTER"]).View(w.now)
	if err != nil {
		w.T.Fatal(err)
	}
	return v
}
