package seats

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// Protocol is the name under which nodes serve [Service.Serve] to each other.
const Protocol = "seat-keys"

const (
	maxRequest = 512
	// fetchTime bounds the wait for a voter that neither gives a key nor refuses.
	fetchTime = 3 * time.Second
)

// request asks for a key, or with Key asks the receiver to store it.
type request struct {
	host.SeatKey
	Key []byte `json:"key,omitempty"`
}

// Serve answers another voter. from must be authenticated. Only keys that the state names
// pass, so nobody can fill this node's disk or get the key of a Coalition that has ended.
func (s *Service) Serve(ctx context.Context, from string, text []byte) ([]byte, error) {
	var r request
	if len(text) > maxRequest || json.Unmarshal(text, &r) != nil || r.Coalition == "" {
		return nil, machine.Malformed("this is no request for a seat key")
	}
	// This node may not have seen the key recorded yet, or the sender removed.
	if err := s.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	voters, err := s.voters()
	if err != nil {
		return nil, err
	}
	if !slices.Contains(voters, from) || r.Key != nil && !slices.Contains(voters, s.cfg.Node) {
		return nil, machine.Refuse(machine.CodeNotAuthorized, "leave it to the voters", "only voters hold seat keys")
	}
	named, err := s.named(r.Coalition)
	if err != nil {
		return nil, err
	}
	if slices.Contains(named, r.SeatKey) {
		if r.Key != nil {
			return nil, s.ring.put(r.SeatKey, r.Key)
		}
		if key := s.ring.get(r.SeatKey); key != nil {
			return key, nil
		}
	}
	return nil, machine.Refuse(machine.CodeNotFound, "ask another voter", "this node has no such seat key")
}

func (s *Service) voters() (nodes []string, err error) {
	c, err := s.cfg.Voters()
	for _, m := range c.Members {
		nodes = append(nodes, m.Node)
	}
	return nodes, err
}

// CheckVoter refuses at a node that does not vote, and so cannot sign for a seat.
func (s *Service) CheckVoter() error {
	_, err := s.others()
	return err
}

// others are the other voters. It refuses at a node that does not vote.
func (s *Service) others() ([]string, error) {
	voters, err := s.voters()
	if err != nil {
		return nil, err
	}
	at := slices.Index(voters, s.cfg.Node)
	if at < 0 {
		return nil, machine.Refuse(api.CodeNotReady, "send the same request to a voter", "this node is an observer, and only voters hold the keys of hosted seats")
	}
	return slices.Delete(voters, at, at+1), nil
}

// named are the keys that the state names for a Coalition, or with "" for all.
func (s *Service) named(id string) (keys []host.SeatKey, err error) {
	err = s.cfg.Read(func(r host.Reader) error {
		keys, err = r.SeatKeys(id)
		return err
	})
	return keys, err
}

// ask sends a request to all nodes at once, and reports whether enough of the responses were accepted.
func (s *Service) ask(ctx context.Context, nodes []string, r request, enough int, accept func([]byte) error) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	text, _ := json.Marshal(r) // strings and bytes
	type response struct {
		body []byte
		err  error
	}
	responses := make(chan response, len(nodes))
	for _, node := range nodes {
		go func() {
			body, err := s.cfg.Call(ctx, node, text)
			responses <- response{body, err}
		}()
	}
	for left := len(nodes); left > 0 && enough > 0; left-- {
		if got := <-responses; got.err == nil && accept(got.body) == nil {
			enough--
		}
	}
	return enough <= 0
}

// key is a seat key, from this node's disk or else from another voter.
func (s *Service) key(ctx context.Context, name host.SeatKey) ([]byte, error) {
	if key := s.ring.get(name); key != nil {
		return key, nil
	}
	others, err := s.others()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTime)
	defer cancel()
	s.ask(ctx, others, request{SeatKey: name}, 1, func(key []byte) error { return s.ring.put(name, key) })
	if key := s.ring.get(name); key != nil {
		return key, nil
	}
	return nil, machine.Refuse(api.CodeNotReady, "try again, or use another voter", "this node does not have the key of the Coalition's hosted seats, and no voter has sent it")
}

// sharedKey is a key for a new seat, which a quorum of voters has on disk.
func (s *Service) sharedKey(ctx context.Context, id string) (host.SeatKey, []byte, error) {
	others, err := s.others()
	if err != nil {
		return host.SeatKey{}, nil, err
	}
	name, key, err := s.anyKey(ctx, id)
	if err != nil {
		return name, nil, err
	}
	if !s.ask(ctx, others, request{name, key}, quorum.Q(len(others)+1)-1, func([]byte) error { return nil }) {
		return name, nil, machine.Refuse(api.CodeNotReady, "try again: the invitation is still valid", "too few voters have stored the key of the Coalition's hosted seats")
	}
	return name, key, nil
}

// anyKey is a key that the state names for a Coalition. This node makes one if it can get none.
func (s *Service) anyKey(ctx context.Context, id string) (host.SeatKey, []byte, error) {
	if err := s.cfg.CatchUp(ctx); err != nil {
		return host.SeatKey{}, nil, err
	}
	named, err := s.named(id)
	if err != nil {
		return host.SeatKey{}, nil, err
	}
	if i := slices.IndexFunc(named, func(name host.SeatKey) bool { return s.ring.get(name) != nil }); i >= 0 {
		return named[i], s.ring.get(named[i]), nil
	}
	for _, name := range named {
		if key, err := s.key(ctx, name); err == nil {
			return name, key, nil
		}
	}
	name, key, err := s.ownKey(id)
	if err == nil {
		err = s.act(ctx, string(host.KindSeatKey), name)
	}
	return name, key, err
}

// ownKey makes a key, unless an interrupted or concurrent attempt has left one.
func (s *Service) ownKey(id string) (host.SeatKey, []byte, error) {
	s.making.Lock()
	defer s.making.Unlock()
	for _, name := range s.ring.names() {
		if name.Coalition == id {
			return name, s.ring.get(name), nil
		}
	}
	key := make([]byte, keySize)
	_, _ = rand.Read(key) // never fails
	name := s.ring.name(id, key)
	return name, key, s.ring.put(name, key)
}

// Fetch gets the keys that this voter lacks. Call it every second or so.
func (s *Service) Fetch(ctx context.Context) error {
	if _, err := s.others(); err != nil {
		return nil // an observer holds none
	}
	named, err := s.named("")
	named = slices.DeleteFunc(named, func(name host.SeatKey) bool { return s.ring.get(name) != nil })
	if err != nil || len(named) == 0 {
		return err
	}
	// Begin anywhere, so that keys that nobody sends do not starve the rest.
	start := int(time.Now().UnixMicro() % int64(len(named)))
	for _, name := range slices.Concat(named[start:], named[:start]) {
		if _, err := s.key(ctx, name); err != nil {
			s.cfg.Log.Debug("a seat key is still missing", "coalition", name.Coalition, "err", err)
		}
		if ctx.Err() != nil {
			break
		}
	}
	return nil
}

// Erase deletes the keys of Coalitions whose end is attested. Call it every second or so.
func (s *Service) Erase(ctx context.Context) error {
	ended, unknown, err := s.over(s.ring.names())
	if err == nil && len(unknown) > 0 { // the state may be behind, as after a repair, or may have erased them
		if err = s.cfg.CatchUp(ctx); err == nil {
			_, unknown, err = s.over(unknown)
		}
		if err != nil {
			unknown, err = nil, nil
		}
	}
	if ended = append(ended, unknown...); err != nil || len(ended) == 0 {
		return err
	}
	if err := s.cfg.Settled(ctx); err != nil {
		return err
	}
	for _, name := range ended {
		err = errors.Join(err, s.ring.remove(name))
	}
	return err
}

// over picks the keys whose Coalitions have ended, and those whose Coalitions the state lacks.
func (s *Service) over(names []host.SeatKey) (ended, unknown []host.SeatKey, err error) {
	if len(names) == 0 {
		return nil, nil, nil
	}
	err = s.cfg.Read(func(r host.Reader) error {
		for _, name := range names {
			switch head, err := r.Head(name.Coalition); {
			case err != nil:
				return err
			case head == nil:
				unknown = append(unknown, name)
			case head.Ended:
				ended = append(ended, name)
			}
		}
		return nil
	})
	return ended, unknown, err
}
