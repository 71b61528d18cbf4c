package migrate

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// convertAgora fills the empty scope to with the Agora machine's keys in data format 2,
// from its keys in format 1. It holds one round in memory at a time, and errs on a key
// that format 1 does not have or that belongs to no round.
//
// The round d1 of the proposer ada is named ada/d1 from now on: that is its roundId, and
// the subject of all its later events. Its earlier events keep the subject d1, so d1 stays
// reserved for it in every request. If the old id cannot be part of a name (it holds a
// slash or a C1 control character), the name is ada/ACTION-ID.
//
// Format 1 did not store when a vote or veto was cast, so they have no castAt.
func convertAgora(from, to machine.Tx) error {
	unread, err := countAgoraKeys(from)
	if err != nil {
		return err
	}
	c := agoraConverter{from: from, to: to, unread: unread}
	for after, more := "", true; more; more = after != "" {
		var ids []string
		if ids, after, err = machine.Page(from, "p/", after, 256); err != nil {
			return err
		}
		for _, id := range ids {
			if err := c.convert(id); err != nil {
				return fmt.Errorf("agora round %q: %w", id, err)
			}
		}
	}
	for _, prefix := range agoraPrefixes {
		if n := unread[prefix]; n != 0 {
			return fmt.Errorf("agora: the keys under %q differ by %d from what the rounds account for", prefix, n)
		}
	}
	return nil
}

// agoraPrefixes begin the keys of format 1: rounds, actions, voters, vetoers, the indexes
// by status, deadline, pending vote and pending veto, and the dissent log by round and agent.
var agoraPrefixes = []string{"p/", "a/", "v/", "w/", "s/", "x/", "o/", "q/", "e/", "d/"}

func countAgoraKeys(from machine.Tx) (map[string]int, error) {
	counts := map[string]int{}
	return counts, from.Range(nil, nil, func(k, _ []byte) (bool, error) {
		prefix := string(k[:min(len(k), 2)])
		if !slices.Contains(agoraPrefixes, prefix) {
			return false, fmt.Errorf("agora: data format 1 has no key %q", k)
		}
		counts[prefix]++
		return true, nil
	})
}

// The records of format 1.
type (
	agoraRound1 struct {
		Proposer   string `json:"proposer_id"`
		Created    int64  `json:"created_at_ms"`
		ActionID   string `json:"action_id"`
		ActionHash string `json:"action_hash"`
		Auto       bool   `json:"auto_evaluate"`
		Ballot     struct {
			Quorum     json.RawMessage `json:"quorum"`
			Deadline   *int64          `json:"deadline_ms"`
			Resolution *struct {
				Outcome    string `json:"outcome"`
				ResolvedAt int64  `json:"resolved_at_ms"`
			} `json:"resolution"`
		} `json:"ballot"`
	}
	agoraVoter1 struct {
		Weight uint64 `json:"weight"`
		Choice string `json:"choice"`
		Reason string `json:"reason"`
	}
	agoraVetoer1 struct {
		N      uint64 `json:"n"` // the veto's place among the vetoes; 0: none yet
		Reason string `json:"reason"`
	}
)

// The records of format 2, with their fields in the order in which the machine writes them.
type (
	agoraRound2 struct {
		Proposal struct {
			ID         string          `json:"id"`
			ProposerID string          `json:"proposerId"`
			Voters     []string        `json:"voters"` // null: they have their own keys
			Quorum     json.RawMessage `json:"quorum"`
			TimeoutMS  *int64          `json:"timeoutMs,omitzero"`
			CreatedAt  int64           `json:"createdAt,omitzero"`
		} `json:"proposal"`
		AutoEvaluate  bool              `json:"autoEvaluate,omitempty"`
		ActionHash    string            `json:"actionHash"`
		Tally         agoraTally2       `json:"tally"`
		Veto          *agoraSaid2       `json:"veto,omitempty"`
		Resolution    *agoraResolution2 `json:"resolution,omitempty"`
		FreeID        string            `json:"freeId,omitempty"`
		DeadlineFirst bool              `json:"deadlineFirst,omitempty"`
	}
	agoraTally2 struct {
		Yes        float64 `json:"yesWeight"`
		No         float64 `json:"noWeight"`
		Abstain    float64 `json:"abstainWeight"`
		Cast       uint64  `json:"votesCast"`
		Registered uint64  `json:"votersRegistered"`
	}
	agoraResolution2 struct {
		Outcome    string       `json:"outcome"`
		Tally      *agoraTally2 `json:"tally,omitempty"`
		Veto       *agoraSaid2  `json:"veto,omitempty"`
		ResolvedAt int64        `json:"resolvedAt"`
	}
	agoraSaid2 struct { // a vote, or without a choice a veto
		AgentID string `json:"agentId"`
		Choice  string `json:"choice,omitempty"`
		Reason  string `json:"reason,omitempty"`
	}
	agoraVoter2 struct {
		Weight float64     `json:"weight"`
		Vote   *agoraSaid2 `json:"vote,omitempty"`
	}
	agoraVetoer2 struct {
		Veto *agoraSaid2 `json:"veto,omitempty"`
	}
	agoraDissent2 struct {
		RoundID    string `json:"roundId"`
		AgentID    string `json:"agentId"`
		Kind       string `json:"kind"`
		Reason     string `json:"reason,omitempty"`
		Outcome    string `json:"outcome"`
		ResolvedAt int64  `json:"resolvedAt"`
	}
)

type agoraConverter struct {
	from, to machine.Tx
	unread   map[string]int // keys of format 1 that no round has accounted for, by prefix
}

// agoraConversion is one round on its way. Its keys are written at the end, because
// a store may not be written while it is being ranged over.
type agoraConversion struct {
	*agoraConverter
	id, name string
	old      agoraRound1
	round    agoraRound2
	dissent  []agoraSaid2   // the vetoes, then who voted no or abstained, each by agent
	records  []agoraRecord2 // to write
}

type agoraRecord2 struct {
	key   string
	value any // []byte as it is, anything else as JSON
}

func (c *agoraConversion) put(key string, value any) {
	c.records = append(c.records, agoraRecord2{key, value})
}

func (c *agoraConversion) mark(key string) { c.put(key, []byte{1}) }

func (c *agoraConversion) pending() bool { return c.old.Ballot.Resolution == nil }

func (a *agoraConverter) convert(id string) error {
	c := &agoraConversion{agoraConverter: a, id: id}
	for _, step := range []func() error{c.readRound, c.chooseName, c.proposal, c.vetoers, c.voters, c.standing} {
		if err := step(); err != nil {
			return err
		}
	}
	c.put("p/"+c.name, c.round)
	for _, r := range c.records {
		var err error
		if raw, ok := r.value.([]byte); ok {
			err = a.to.Put([]byte(r.key), raw)
		} else {
			err = machine.Save(a.to, r.key, r.value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *agoraConversion) readRound() error {
	c.unread["p/"]--
	c.unread["s/"]--
	text, err := c.from.Get([]byte("p/" + c.id))
	if err != nil {
		return err
	}
	return json.Unmarshal(text, &c.old)
}

// chooseName names the round, and keeps its old id as a name.
func (c *agoraConversion) chooseName() error {
	id := c.id
	if !schema.Name.Match(id) {
		c.round.FreeID = c.id
		for id = c.old.ActionID; ; id += "-" { // another round may have been given that very id
			if taken, err := machine.Has(c.from, "p/"+id); err != nil {
				return err
			} else if !taken {
				break
			}
		}
	}
	c.name = c.old.Proposer + "/" + id
	c.mark("n/" + id + "\x00" + c.name)
	c.mark("n/" + c.id + "\x00" + c.name)
	c.put("f/"+c.id, []byte(c.name))
	c.put("i/", []byte{0xff}) // the index n/ has every round
	return nil
}

func (c *agoraConversion) proposal() error {
	action, err := c.from.Get([]byte("a/" + c.id))
	if err != nil || action == nil {
		return cmp.Or(err, errors.New("its action is missing"))
	}
	c.unread["a/"]--
	c.put("a/"+c.name, slices.Clone(action))
	p := &c.round.Proposal
	p.ID, p.ProposerID, p.Quorum, p.CreatedAt = c.name, c.old.Proposer, c.old.Ballot.Quorum, c.old.Created
	c.round.AutoEvaluate, c.round.ActionHash = c.old.Auto, c.old.ActionHash
	if at := c.old.Ballot.Deadline; at != nil {
		p.TimeoutMS, c.round.DeadlineFirst = new(*at-c.old.Created), true
		if c.pending() {
			c.unread["x/"]--
			c.mark(string(machine.Schedule("x/").Key(machine.Stamp(*at), c.name)))
		}
	}
	return nil
}

// vetoers converts the vetoers. A pending round reports its last veto, as format 2 has
// it; a resolved one keeps the first, which its resolution named.
func (c *agoraConversion) vetoers() error {
	var reported uint64
	return machine.EachRecord(c.from, "w/"+c.id+"\x00", "", func(agent string, old *agoraVetoer1) (bool, error) {
		c.unread["w/"]--
		var seat agoraVetoer2
		switch {
		case old.N != 0:
			seat.Veto = &agoraSaid2{AgentID: agent, Reason: old.Reason}
			c.dissent = append(c.dissent, *seat.Veto)
			if c.pending() && old.N > reported || !c.pending() && old.N == 1 {
				c.round.Veto, reported = seat.Veto, old.N
			}
		case c.pending():
			c.unread["q/"]--
			c.mark("q/" + agent + "\x00" + c.name)
		}
		c.put("w/"+c.name+"\x00"+agent, seat)
		return true, nil
	})
}

func (c *agoraConversion) voters() error {
	t := &c.round.Tally
	sums := map[string]*float64{"yes": &t.Yes, "no": &t.No, "abstain": &t.Abstain}
	return machine.EachRecord(c.from, "v/"+c.id+"\x00", "", func(agent string, old *agoraVoter1) (bool, error) {
		c.unread["v/"]--
		t.Registered++
		seat := agoraVoter2{Weight: float64(old.Weight)}
		switch sum := sums[old.Choice]; {
		case sum != nil:
			seat.Vote = &agoraSaid2{AgentID: agent, Choice: old.Choice, Reason: old.Reason}
			*sum += seat.Weight
			t.Cast++
			if old.Choice != "yes" {
				c.dissent = append(c.dissent, *seat.Vote)
			}
		case old.Choice != "":
			return false, fmt.Errorf("%s has the choice %q", agent, old.Choice)
		case c.pending():
			c.unread["o/"]--
			c.mark("o/" + agent + "\x00" + c.name)
		}
		c.put("v/"+c.name+"\x00"+agent, seat)
		return true, nil
	})
}

// standing adds the resolution, the indexes by status, and the dissent log.
func (c *agoraConversion) standing() error {
	if c.pending() {
		c.mark("s/pending\x00" + c.name)
		quorum, err := agora.ParseQuorum(c.old.Ballot.Quorum)
		if c.round.Veto != nil || quorum.Met(c.round.Tally.Cast, c.round.Tally.Registered) {
			c.mark("r/" + c.old.Proposer + "\x00" + c.name)
		}
		return err
	}
	old := c.old.Ballot.Resolution
	end := &agoraResolution2{Outcome: strings.ReplaceAll(old.Outcome, "_", "-"), Veto: c.round.Veto, ResolvedAt: old.ResolvedAt}
	if end.Veto == nil {
		end.Tally = &c.round.Tally
	}
	c.round.Resolution = end
	c.mark("s/resolved\x00" + c.name)
	c.mark("s/" + end.Outcome + "\x00" + c.name)
	at := string(binary.BigEndian.AppendUint64(nil, uint64(end.ResolvedAt)))
	for i, said := range c.dissent {
		c.unread["e/"]--
		c.unread["d/"]--
		d := agoraDissent2{RoundID: c.name, AgentID: said.AgentID, Kind: cmp.Or(said.Choice, "veto"), Reason: said.Reason, Outcome: end.Outcome, ResolvedAt: end.ResolvedAt}
		place := c.name + "\x00" + string(binary.BigEndian.AppendUint32(nil, uint32(i)))
		c.put("e/"+place, d)
		c.put("l/"+at+place, d)
		c.put("d/"+d.AgentID+"\x00"+at+c.name+"\x00"+d.Kind, d)
	}
	return nil
}
