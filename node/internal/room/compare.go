package room

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/psi"
)

// comparison is a set that a room compares by private set intersection.
type comparison struct {
	set     string // "": the times
	key     string // in the vaults
	text    bool   // its values are free text
	count   bool   // only the size is published
	least   int    // holders; with one, the result would be that person's whole answer
	holders []holder

	reluctance map[string]int // of times: how many would rather avoid each
}

type holder struct {
	id     string
	values []string
}

func (s *snapshot) comparisons() []comparison {
	all := []comparison{{key: keyTimes, least: 2}}
	if s.pack != nil {
		for _, c := range s.pack.Compare {
			least := c.MinSeats
			if least == 0 {
				least = max(2, len(s.people()))
			}
			all = append(all, comparison{set: c.ID, key: "compare:" + c.ID, text: c.Question.Kind == "text", count: c.Mode == "count", least: least})
		}
	}
	return all
}

// values reads a seat's set; ok is false if it has given none.
func (c comparison) values(stored json.RawMessage) (values []string, ok bool) {
	if json.Unmarshal(stored, &values) != nil {
		return nil, false
	}
	if c.text {
		return normalize(values), true
	}
	values = slices.DeleteFunc(values, func(v string) bool { return len(v) > 4*maxAnswer })
	slices.Sort(values)
	values = slices.Compact(values)
	return values[:min(len(values), maxValues)], true
}

// compare compares each set, and again whenever an answer to it or the people have changed.
func (a *agenda) compare(ctx context.Context) {
	task, open := "", a.unplanned()
	if i := slices.IndexFunc(open, func(n *need) bool { return n.public() }); i >= 0 {
		task = open[i].NeedID
	}
	for _, c := range a.comparisons() {
		changed := max(a.answered[c.key], a.reseated)
		id, planned := a.idOf("common", c.set, changed), len(a.proposals) > 0 && a.proposals[len(a.proposals)-1].basis >= changed
		final := (c.count || c.text) && a.common[c.set] != nil // further answers could probe the others' values
		if a.logged[id] != nil || final || planned || c.set == "" && len(a.slots) == 0 {
			continue
		}
		for _, m := range a.people() {
			stored := a.stored(ctx, m)[c.key]
			values, ok := c.values(stored)
			if c.set == "" {
				values, ok = a.timesOf(m, stored)
			}
			if ok {
				c.holders = append(c.holders, holder{m.id, values})
			}
		}
		if c.set == "" {
			c.reluctance = a.reluctance(ctx)
		}
		switch workers := a.workers(); {
		case a.err != nil:
		case len(c.holders) >= c.least:
			a.seatStep(id, func(ctx context.Context, id string) error { return a.chain(ctx, id, task, c) })
		case a.common[c.set] != nil && len(workers) > 0:
			a.seatStep(id, func(ctx context.Context, id string) error {
				return a.sendAny(ctx, workers, id, everybody, document{Uncompared: 1, Set: c.set}.observe())
			})
		}
	}
}

// chain has the first holder intersect its set with each other's in turn, and publish what is left.
// The protocol takes PSI messages only about a task that is being planned. Without one, the node,
// which holds both vaults, intersects them itself, so that an answer alone undoes no plan.
func (r *room) chain(ctx context.Context, id, task string, c comparison) (err error) {
	first := c.holders[0]
	for _, peer := range c.holders[1:] {
		if len(first.values) == 0 {
			break
		}
		first.values, err = r.intersect(ctx, task, c, first, peer)
		if policy := heldBy(err); policy != "" {
			return r.stop(ctx, first.id, id, peer.id, policy)
		} else if err != nil {
			return err
		}
	}
	d, shared := document{Common: 1, Set: c.set, Compared: len(c.holders)}, append([]string{}, first.values...)
	switch size := len(shared); {
	case c.set == "":
		d.TaskID, d.Slots, d.Choose = task, shared, r.favourite(shared, c.reluctance)
	case c.count:
		d.Count = &size
	default:
		d.Values = shared
	}
	senders := append([]*member{r.member(first.id)}, r.workers()...)
	senders = slices.DeleteFunc(senders, func(m *member) bool { return m.ownKeys })
	return r.sendAny(ctx, senders, id, everybody, d.observe())
}

// intersect also does without messages if one of the seats has no space for them, or has published its set.
func (r *room) intersect(ctx context.Context, task string, c comparison, first, peer holder) (shared []string, err error) {
	if task != "" && !r.member(first.id).ownKeys && !r.member(peer.id).ownKeys {
		if err = r.ask(ctx, task, c, peer.id); err == nil {
			shared, err = r.exchange(ctx, task, c.set, first, peer)
		}
		if !outOfSpace(err) {
			return shared, err
		}
	}
	return slices.DeleteFunc(first.values, func(v string) bool { return !slices.Contains(peer.values, v) }), nil
}

// ask has the host ask a vault whether it takes part. That also opens the task for comparisons.
func (r *room) ask(ctx context.Context, task string, c comparison, seat string) error {
	id := r.idOf("answer", c.set, seat, task)
	if r.logged[id] != nil {
		return nil
	}
	query := coalition.Query{QueryID: r.idOf("query", c.set, seat, task), Kind: "availability", Subject: c.key, TaskID: task, DeadlineMS: uint64(passTime.Milliseconds())}
	err := r.originate(ctx, "query/"+query.QueryID, coalition.TypeQuery, coalition.Scope{Audience: coalition.Participants, Participants: []string{seat}}, query)
	if err == nil {
		_, err = r.submit(ctx, seat, id, self, coalition.Answer{QueryID: query.QueryID, Result: coalition.Result{Word: "yes"}})
	}
	if codeOf(err) == string(coalition.DeadlineExceeded) { // no node drove the room for a while
		return nil
	}
	return err
}

// exchange runs the three rounds between two hosted vaults. Its randomness is derived from the
// room's secret and both sets, so another node computes the same messages and sends only the
// missing ones, and no blinding is ever used for other inputs.
func (r *room) exchange(ctx context.Context, task, set string, first, peer holder) ([]string, error) {
	asker, err := r.actor(ctx, first.id)
	if err != nil {
		return nil, err
	}
	other, err := r.actor(ctx, peer.id)
	if err != nil {
		return nil, err
	}
	match := r.idOf("match", task, set, fmt.Sprintf("%q %q", first, peer))
	x := psi.Exchange{Coalition: r.id, Match: match, Task: task, Requester: first.id, Responder: peer.id, Reveal: psi.Overlap}
	a, b := ed25519.NewKeyFromSeed(asker.AgentSeed), ed25519.NewKeyFromSeed(other.AgentSeed)
	requester, err := psi.NewRequester(x, a, b.Public().(ed25519.PublicKey), elements(set, first.values), rand.NewChaCha8([32]byte(r.derive("requester", match))))
	if err != nil {
		return nil, err
	}
	responder, err := psi.NewResponder(x, b, a.Public().(ed25519.PublicKey), elements(set, peer.values), rand.NewChaCha8([32]byte(r.derive("responder", match))))
	if err != nil {
		return nil, err
	}
	var message psi.Message
	rounds := []func(psi.Message) (psi.Message, error){func(psi.Message) (psi.Message, error) { return responder.Setup() }, requester.Request, responder.Respond}
	for i, round := range rounds {
		id := r.idOf("round", match, i)
		if message, err = round(message); err == nil && r.logged[id] == nil {
			between := coalition.Scope{Audience: coalition.Participants, Participants: []string{first.id, peer.id}}
			_, err = []actor{other, asker, other}[i].submit(ctx, r.cfg.Host, id, between, coalition.Match(message))
		}
		if err != nil {
			return nil, err
		}
	}
	shared, _, err := requester.Finish(message)
	for i := range shared {
		_, shared[i], _ = strings.Cut(shared[i], ":")
	}
	return shared, err
}

func elements(set string, values []string) (all []string) {
	for _, v := range values {
		all = append(all, set+":"+v)
	}
	return all
}
