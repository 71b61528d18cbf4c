package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/spelling"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

// Vault is what an owner tells nobody as a whole. A query gets yes, no or a cost
// out of it, nothing else; what it does not know is no. It must not be changed
// while a member uses it.
type Vault struct {
	// Free is when the owner has time. It answers availability, for the windows of
	// published needs only: a host could otherwise ask for every hour.
	Free []coalition.Window `json:"free,omitempty"`
	// Can are the subjects, in any case, or tasks by id, that are feasible.
	Can []string `json:"can,omitempty"`
	// Costs are by subject, or by a task's id.
	Costs map[string]coalition.Cost `json:"costs,omitempty"`
	// Sets may be compared with peers; see [Member.Compare].
	Sets []Set `json:"sets,omitempty"`
	// Answers is how many queries one Coalition may ask, 100 by default.
	Answers int `json:"answers,omitempty"`
}

// Set holds private elements for a comparison about one task. Peers can guess
// elements that are easy to guess.
type Set struct {
	Task     string   `json:"task"`
	Elements []string `json:"elements"`
	// Peers are the participants who may learn which elements they have too, with
	// their agents' keys. Get a key from the peer, never from the host.
	Peers map[string]coalition.OwnerKey `json:"peers"`
}

// ReadVault reads a vault from a JSON file.
func ReadVault(path string) (*Vault, error) {
	v := new(Vault)
	f, err := input.Read(path, canon.MaxBytes)
	if err == nil {
		err = f.JSON(v)
	}
	if err != nil {
		return nil, input.Refusal(machine.CodeMalformed, err)
	}
	for i, w := range v.Free {
		v.Free[i].Start, v.Free[i].End = wireTime(w.Start), wireTime(w.End)
		if _, _, ok := span(v.Free[i]); !ok {
			return nil, machine.Refuse(machine.CodeMalformed, "correct its start and end in that file", "%s: free[%d] is no window from an earlier to a later time with a zone, such as 2026-01-15T08:00:00Z", path, i)
		}
	}
	for name, c := range v.Costs { // order: any mistake will do
		if c.Effort, err = input.Keyword(c.Effort, "low", "medium", "high"); err != nil {
			return nil, machine.Refuse(machine.CodeMalformed, `give each cost in that file an effort, such as "effort": "low"`,
				"%s: the effort of costs.%s is missing, or is not low, medium or high", path, name)
		}
		v.Costs[name] = c
	}
	return v, nil
}

// wireTime writes a time with a zone in RFC 3339. It leaves a date alone, which as
// the end of a window may mean either midnight.
func wireTime(text string) string {
	t, err := input.Time(text)
	if _, wrong := coalition.ParseTime(text); wrong == nil || err != nil || len(strings.TrimSpace(text)) == len(time.DateOnly) {
		return text
	}
	return t.UTC().Format(time.RFC3339Nano)
}

// named finds the name that a query is about: its subject or its task, or else the
// first name that differs from the subject only in spelling.
func named(names []string, q coalition.Query) (string, bool) {
	for _, name := range []string{q.Subject, q.TaskID} {
		if name != "" && slices.Contains(names, name) {
			return name, true
		}
	}
	key := spelling.Key(q.Subject)
	if i := slices.IndexFunc(names, func(name string) bool { return spelling.Key(name) == key }); i >= 0 && key != "" {
		return names[i], true
	}
	return "", false
}

func span(w coalition.Window) (start, end time.Time, ok bool) {
	start, err1 := coalition.ParseTime(w.Start)
	end, err2 := coalition.ParseTime(w.End)
	return start, end, err1 == nil && err2 == nil && start.Before(end)
}

var (
	yes = coalition.Result{Word: "yes"}
	no  = coalition.Result{Word: "no"}
)

// answer is all that a query learns. need is the published need that it is about,
// if any.
func (v *Vault) answer(q coalition.Query, need *coalition.Need) coalition.Result {
	switch q.Kind {
	case "availability":
		if need != nil && v.free(need.Window) {
			return yes
		}
	case "feasible":
		if _, ok := named(v.Can, q); ok {
			return yes
		}
	case "cost":
		if name, ok := named(slices.Sorted(maps.Keys(v.Costs)), q); ok {
			return coalition.Result{Cost: new(v.Costs[name])}
		}
	}
	return no
}

// free reports whether one of the owner's free windows holds all of w.
func (v *Vault) free(w coalition.Window) bool {
	start, end, ok := span(w)
	return ok && slices.ContainsFunc(v.Free, func(f coalition.Window) bool {
		from, to, ok := span(f)
		return ok && !start.Before(from) && !end.After(to)
	})
}

// knowledge is what the vault must know of a Coalition to react to it.
type knowledge struct {
	needs    map[string]coalition.Need
	answered map[string]bool // queries, by id
	matched  map[string]bool // this member's own rounds, by match id and round
}

func newKnowledge() knowledge {
	return knowledge{needs: map[string]coalition.Need{}, answered: map[string]bool{}, matched: map[string]bool{}}
}

func (k *knowledge) learn(m *Member, e Event) {
	own := e.From == m.seat.Participant
	switch body := e.Body.(type) {
	case coalition.Need:
		if _, known := k.needs[body.NeedID]; !known { // a need has one window: others would be probes
			k.needs[body.NeedID] = body
		}
	case coalition.Answer:
		if own {
			k.answered[body.QueryID] = true
		}
	case coalition.Match:
		if own {
			k.matched[body.MatchID+" "+body.Round] = true
		}
	}
}

func (m *Member) locked(f func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	f()
}

// react lets the vault answer an event, if it is for it. old says that it may have
// happened long ago: feeds do not say when.
func (m *Member) react(ctx context.Context, k *knowledge, e *Event, old bool) {
	if m.cfg.Vault == nil {
		return
	}
	switch body := e.Body.(type) {
	case coalition.Query:
		if e.From == coalition.HostParticipant && !k.answered[body.QueryID] && !(old && since(e.ID) > deadline(body)) {
			e.Problem = m.answer(ctx, k, body)
		}
	case coalition.Match:
		if e.From != m.seat.Participant && body.Peer == m.seat.Participant {
			e.Shared, e.Problem = m.matched(ctx, k, e.From, body)
		}
	}
}

const (
	defaultAnswers  = 100
	defaultDeadline = 10 * time.Second
	maxDeadline     = 24 * time.Hour
)

// deadline is how long a query waits for its answer.
func deadline(q coalition.Query) time.Duration {
	if q.DeadlineMS == 0 {
		return defaultDeadline
	}
	return time.Duration(min(q.DeadlineMS, uint64(maxDeadline/time.Millisecond))) * time.Millisecond
}

// since is the time that has passed since an id was made, by this machine's clock.
func since(id string) time.Duration {
	made := madeAt(id)
	if made.IsZero() {
		return 0
	}
	return time.Since(made)
}

// CodeTooManyQueries is the code of queries beyond [Vault.Answers].
const CodeTooManyQueries = "too_many_queries"

// answer sends the vault's answer, if it can arrive before the query's deadline.
func (m *Member) answer(ctx context.Context, k *knowledge, q coalition.Query) error {
	limit := m.cfg.Vault.Answers
	limit = cmp.Or(limit, defaultAnswers)
	if len(k.answered) >= limit {
		return machine.Refuse(CodeTooManyQueries, "raise answers in the vault if the host has good reasons", "the host has asked %d queries: this one stays without an answer", len(k.answered))
	}
	k.answered[q.QueryID] = true
	ctx, cancel := context.WithTimeout(ctx, deadline(q))
	defer cancel()
	id := q.TaskID
	id = cmp.Or(id, q.Subject)
	var about *coalition.Need
	if need, ok := k.needs[id]; ok {
		about = &need
	}
	_, err := m.Send(ctx, coalition.Answer{QueryID: q.QueryID, Result: m.cfg.Vault.answer(q, about)})
	return err
}

// set is the set that a peer may compare about a task, with the peer's key.
func (v *Vault) set(task, peer string) (Set, coalition.PublicKey, error) {
	for _, s := range v.Sets {
		if key, ok := s.Peers[peer]; ok && s.Task == task {
			public, err := key.Public()
			return s, public, err
		}
	}
	return Set{}, coalition.PublicKey{}, machine.Refuse(machine.CodeNotAuthorized, "add a set for the task to the vault, with the peer's key", "the vault holds nothing to compare with %.128q about this task", peer)
}

var errNoExchange = errors.New("no such comparison is under way")

// Format says nothing of what the vault holds, whatever the verb.
func (Vault) Format(f fmt.State, _ rune) { _, _ = fmt.Fprint(f, "vault") } // as fmt does

// LogValue says nothing of it to a log either.
func (Vault) LogValue() slog.Value { return slog.StringValue("vault") }
