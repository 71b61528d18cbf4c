// Package rehearsal runs a pack's evals and its acceptance journey. Scripted members sign real
// envelopes, and the cluster's own state machine, coalition/host, judges them in memory as
// the only voter. Everything that leaves a member or the host is searched for canaries.
package rehearsal

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/machine"
)

const (
	operator = "operator" // installs the pack and opens the Coalition
	hostURL  = "https://host.invalid"
)

var (
	cluster   = strings.Repeat("0", 64)
	everybody = coalition.Scope{Audience: coalition.Everybody}
)

// stage is a host with one Coalition.
type stage struct {
	pack    *pack.Pack
	machine *host.Machine
	state   machine.Tx
	now     machine.Stamp
	entries uint64
	key     sign.Key // signs the actions, and is the host key
	voice   host.Voice
	id      string // of the Coalition
	actors  []*actor
	refused int
	heard   transcript
}

func newStage(p *pack.Pack) *stage {
	return &stage{pack: p, machine: host.New(), state: machine.NewDraft(emptyStore{}), now: machine.Stamp(time.Now().UnixMilli()), key: newKey()}
}

// emptyStore lies under the draft that holds the state. Nothing is ever committed to it.
type emptyStore struct{ machine.Tx }

func (emptyStore) Get([]byte) ([]byte, error)                                 { return nil, nil }
func (emptyStore) Range(_, _ []byte, _ func(k, v []byte) (bool, error)) error { return nil }

// oneVoter is a cluster of one operator and one node. The host asks it nothing else.
type oneVoter struct{ machine.World }

func (oneVoter) Principal(id string) (machine.Principal, bool, error) {
	kind := machine.Node
	if id == operator {
		kind = machine.Operator
	}
	return machine.Principal{ID: id, Kind: kind, Operator: operator, Active: true}, true, nil
}

func (oneVoter) Committee(epoch uint64) (machine.Committee, bool, error) {
	return machine.Committee{Epoch: epoch, Members: []machine.Member{{Node: voterID()}}}, true, nil
}

var voterID = sync.OnceValue(func() string { return newKey().Public().PeerID() })

func newKey() sign.Key {
	key, _ := sign.NewKey(rand.Reader) // crypto/rand does not fail
	return key
}

func speaker(key sign.Key) coalition.Key {
	named, _ := coalition.NewKey(key.Seed(), key.KID()) // a thumbprint is a valid kid
	return named
}

func (s *stage) newID() string { return ulid.MustNew(uint64(s.now), rand.Reader).String() }

func (s *stage) clock() time.Time { return time.UnixMilli(int64(s.now)).UTC() }

// do applies an action as an entry of its own. A refused one changes nothing.
func do[B, R any](s *stage, by string, kind machine.ActionOf[B, R], body B) (result R, err error) {
	s.now, s.entries = s.now+10, s.entries+1
	action, err := s.key.Sign(cluster, s.newID(), string(kind), by, body)
	if err != nil {
		return result, err
	}
	text, err := action.Encode()
	if err != nil {
		return result, err
	}
	var call machine.Call
	if call.Verified, err = sign.Verify(text, s.key.Public()); err != nil {
		return result, err
	}
	kinds := s.machine.Kinds()
	if call.Body, err = kinds[slices.IndexFunc(kinds, func(k machine.Kind) bool { return k.Name == string(kind) })].Decode(action.Body); err != nil {
		return result, err
	}
	draft := machine.NewDraft(s.state)
	answer, _, err := s.machine.Apply(draft, machine.Ctx{Genesis: cluster, Epoch: 1, Seq: s.entries, Now: s.now, Version: fsm.Version, World: oneVoter{}}, call)
	if err != nil {
		return result, err
	}
	return answer.(R), draft.Commit()
}

func (s *stage) read() host.Reader { return host.Reader{Tx: s.state, Now: s.now} }

// open gives the host its key, installs the pack, and creates a Coalition with all its roles.
func (s *stage) open(charter coalition.Charter) error {
	hostCard, err := card.ForHost(hostURL+"/a2a", coalition.Version, speaker(s.key))
	if err != nil {
		return err
	}
	serve := host.Serve{Key: s.key.Public().JWK().X, CardURL: hostURL + "/card", Card: hostCard, Sealed: []host.Sealed{{Node: voterID(), Box: "kept in memory"}}}
	if _, err := do(s, voterID(), host.KindServe, serve); err != nil {
		return err
	}
	if _, err := do(s, operator, host.KindInstallPack, host.InstallPack{Pack: s.pack.Text}); err != nil {
		return err
	}
	if len(charter.Deciders) == 0 {
		return errors.New("no participant has a role that may decide")
	}
	charter.Pack, charter.Roles, charter.Rules = s.pack.Ref(), nil, []string{}
	created, err := do(s, operator, host.KindCreate, host.Create{Charter: canon.MustMarshal(charter)})
	if err != nil {
		return err
	}
	s.id, s.voice = created.Coalition, host.NewVoice(speaker(s.key), created.HostCardURL)
	_, err = s.speak()
	return err
}

// speak signs everything that the host is to say, and returns the last of it.
func (s *stage) speak() (last coalition.Message, err error) {
	for {
		next, err := s.read().Next(s.id)
		if err != nil || next == nil {
			return last, err
		}
		sig, err := s.voice.Sign(*next)
		if err != nil {
			return last, err
		}
		spoken, err := do(s, voterID(), host.KindSign, host.Sign{Coalition: s.id, Event: next.Envelope.EventID, Sig: sig})
		if err != nil {
			return last, err
		}
		if spoken.Refused != nil {
			return last, fmt.Errorf("the host's %s was refused: %w", next.Envelope.Type, spoken.Refused)
		}
		d, _, err := s.read().Event(s.id, coalition.HostParticipant, spoken.Event)
		if err != nil {
			return last, err
		}
		last = d.Message
		s.askSteward(last)
	}
}

// askSteward records what a node would send to an external Steward.
func (s *stage) askSteward(m coalition.Message) {
	if question, err := s.read().Question(m); err == nil { // it only reads what the host has just read
		s.heard.add("the Steward's input", question)
	}
}

// announce has the host say something. A nil scope leaves it to the host.
func (s *stage) announce(t coalition.Type, scope *coalition.Scope, payload any) (coalition.Message, error) {
	if _, err := do(s, operator, host.KindOriginate, host.Originate{Coalition: s.id, Type: t, Scope: scope, Payload: canon.MustMarshal(payload)}); err != nil {
		return coalition.Message{}, fmt.Errorf("the host's %s was refused: %w", t, err)
	}
	return s.speak()
}

// tasks lists the tasks by id. Those of templates keep the pack's order.
func (s *stage) tasks() (all []lifecycle.Task, err error) {
	view, err := s.read().View(s.id)
	if err != nil {
		return nil, err
	}
	err = view.Tasks("", func(t lifecycle.Task) (bool, error) {
		all = append(all, t)
		return true, nil
	})
	return all, err
}

// messages counts the events of the log and the refused submissions.
func (s *stage) messages() int {
	head, err := s.read().Head(s.id)
	if err != nil || head == nil {
		return s.refused
	}
	return int(head.Size) + s.refused
}

func rawJSON(v any) json.RawMessage {
	text, _ := json.Marshal(v) // values of this package's own making
	return text
}
