package host

import (
	"errors"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/machine"
)

// How people come in whom nobody has invited by name ("Admission by short code
// and knock"). A short code stands for a key that admits many. Who knocks holds
// the key of an invitation that becomes one once the opener says yes.

// CodeKey is the key that a short code stands for, so that the state holds no
// code. Hyphens, spaces and case do not matter, nor O for 0, I and L for 1.
func CodeKey(cluster, code string) (sign.Key, error) {
	plain := strings.NewReplacer("-", "", " ", "", "O", "0", "I", "1", "L", "1").Replace(ucd.ToUpper(code))
	seed := canon.Hash([]byte("deliberd coalition code\x00" + cluster + "\x00" + plain))
	return sign.KeyFromSeed(seed[:])
}

// codeQuota bounds how often one code is presented.
var codeQuota = machine.Quota{Actions: 600, Bytes: 1 << 30}

// admit changes the ways in. What it does not name stays as it is.
func (s *step) admit(b Admit) (Done, error) {
	r, err := s.running(b.Coalition)
	if err != nil {
		return Done{}, err
	}
	if (b.Code != "") != (b.Seats != nil && *b.Seats > 0) {
		return Done{}, machine.Refuse(machine.CodeMalformed, "give a code with at least one seat, or 0 seats alone to stop the present one", "code and seats do not fit together")
	}
	if b.Seats != nil {
		if err := s.stopCode(r); err != nil {
			return Done{}, err
		}
	}
	if b.Code != "" {
		if err := s.openCode(r, b.Code); err != nil {
			return Done{}, err
		}
		r.Seats = *b.Seats
	}
	if b.Roles != nil {
		r.Roles = b.Roles
	}
	if b.Listed != nil {
		err = s.setListed(r.ID, *b.Listed)
	}
	return Done{}, errors.Join(err, s.saveRoom(r))
}

func (s *step) openCode(r *roomRecord, x string) error {
	for _, prefix := range []string{prefixInvitation, prefixCode} {
		if taken, err := machine.Has(s.Tx, prefix+x); err != nil {
			return err
		} else if taken {
			return machine.Refuse(machine.CodeAlreadyExists, "choose another code", "this code admits somebody already")
		}
	}
	r.Code = x
	return machine.Save(s.Tx, prefixCode+x, r.ID)
}

func (s *step) stopCode(r *roomRecord) error {
	code := r.Code
	if r.Code, r.Seats, r.Tries = "", 0, (machine.Usage{}); code == "" {
		return nil
	}
	return s.Delete([]byte(prefixCode + code))
}

// setListed lets strangers see a Coalition and knock, or no more.
func (s *step) setListed(id string, listed bool) error {
	if !listed {
		return s.Delete([]byte(prefixListed + id))
	}
	return s.Put([]byte(prefixListed+id), []byte{})
}

// byCode issues the invitation that a short code is good for. The code admits
// nobody when it is unknown or stopped, every seat is taken, or nobody could join
// any more; the refusal does not tell which. It counts against the code.
func (s *step) byCode(x string) (*invitationRecord, error) {
	id, err := machine.Load[string](s.Tx, prefixCode+x)
	if err != nil {
		return nil, err
	}
	if id == nil {
		return nil, admitsNobody()
	}
	r, err := s.room(*id)
	if err != nil {
		return nil, err
	}
	if wait := r.Tries.Charge(codeQuota, 1, s.Now); wait > 0 {
		return nil, machine.Refuse(machine.CodeOverQuota, "present it again after data.wait_ms", "this code is presented too often").With("wait_ms", wait).Passing()
	}
	open, err := s.takesGuests(r)
	if err != nil {
		return nil, err
	}
	if !open || r.Seats == 0 {
		if err := s.saveRoom(r); err != nil {
			return nil, err
		}
		return nil, admitsNobody().Keep()
	}
	r.Seats--
	return &invitationRecord{Coalition: r.ID, Participant: r.nextGuest(), Roles: r.Roles}, s.saveRoom(r)
}

func (r *roomRecord) nextGuest() string {
	r.Guests++
	return fmt.Sprint(guest, r.Guests)
}

// takesGuests reports whether somebody who came in now could still join.
func (s *step) takesGuests(r *roomRecord) (bool, error) {
	view, err := s.life(r.ID).View(s.Now)
	if err != nil || r.Ended {
		return false, err
	}
	stage := view.Stage()
	return view.Ending() == "" && (r.LateGuests || stage == lifecycle.StageGerminate || stage == lifecycle.StageGather), nil
}

// MaxKnocks is how many may wait for one opener's answer.
const MaxKnocks = 32

type knockRecord struct {
	Name  string        `json:"name"`
	Since machine.Stamp `json:"since"`
}

// knock notes that a stranger waits for the opener. Who knocks again with the same
// key changes nothing.
func (s *step) knock(b Knock) (Done, error) {
	r, err := s.open(b.Coalition)
	if err != nil {
		return Done{}, err
	}
	if r == nil {
		return Done{}, machine.Refuse(machine.CodeNotFound, "ask its opener for an invitation", "no such Coalition is open to strangers")
	}
	key := r.knocks() + b.Key
	for _, known := range []string{key, prefixInvitation + b.Key} {
		if again, err := machine.Has(s.Tx, known); err != nil || again {
			return Done{}, err
		}
	}
	waiting, err := machine.Count(s.Tx, r.knocks(), MaxKnocks)
	if err != nil {
		return Done{}, err
	}
	if waiting == MaxKnocks {
		return Done{}, machine.Refuse(machine.CodeBusy, "knock again later", "%d others wait for an answer", MaxKnocks).With("wait_ms", 60_000).Passing()
	}
	s.emit("coalition.knocked", r.ID, struct {
		Knock string `json:"knock"`
	}{b.Key})
	s.Events[len(s.Events)-1].To = []string{r.Respondent}
	return Done{}, machine.Save(s.Tx, key, knockRecord{Name: b.Name, Since: s.Now})
}

// open is a Coalition that strangers may knock on; nil where there is none.
func (s *step) open(id string) (*roomRecord, error) {
	if listed, err := machine.Has(s.Tx, prefixListed+id); err != nil || !listed {
		return nil, err
	}
	r, err := s.room(id)
	if err != nil {
		return nil, err
	}
	if open, err := s.takesGuests(r); err != nil || !open {
		return nil, err
	}
	return r, nil
}

// respond answers a knock: with a yes, its key admits one participant, once.
func (s *step) respond(b Respond) (Done, error) {
	r, err := s.running(b.Coalition)
	if err != nil {
		return Done{}, err
	}
	key := r.knocks() + b.Knock
	if waits, err := machine.Has(s.Tx, key); err != nil {
		return Done{}, err
	} else if !waits {
		return Done{}, machine.Refuse(machine.CodeNotFound, "coalition.get shows who waits", "nobody knocks with the key %s", b.Knock)
	}
	if b.Yes {
		err = s.invitation(r, Invited{Participant: r.nextGuest(), Key: b.Knock, Roles: r.Roles})
	}
	return Done{}, errors.Join(err, s.Delete([]byte(key)), s.saveRoom(r))
}

// maxAsks is the most asks that a principal is shown at once.
const maxAsks = 500

// Asks implements machine.Machine: openers are asked about those who knock. A node
// has no inbox; its operator is asked.
func (*Machine) Asks(tx machine.Tx, ctx machine.Ctx, principal string) (asks []machine.Ask, err error) {
	s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
	goals := map[string]string{} // by Coalition: looked up once
	var requests []inbox.Request
	err = machine.EachRecord(tx, owned(prefixKnock, principal), "", func(at string, k *knockRecord) (bool, error) {
		id, x, _ := strings.Cut(at, "/")
		ask := machine.Ask{Ask: "admit", Kind: string(KindRespond), From: "guest " + x, Subject: id, Context: ShownKnock{x, k.Name, k.Since}}
		name := k.Name
		requests = append(requests, inbox.Request{Ask: ask, Read: func() (_ machine.Ask, err error) {
			if _, known := goals[id]; !known {
				goals[id], err = s.goal(id)
			}
			ask.Title = ucd.Sprintf("Let %s into the Coalition %q", name, goals[id])
			return ask, err
		}})
		return true, nil
	})
	if err != nil {
		return nil, err
	}
	return inbox.Select(ctx.World, requests, maxAsks)
}

func (s *step) goal(id string) (string, error) {
	view, err := s.life(id).View(s.Now)
	if err != nil {
		return "", err
	}
	charter, err := view.Charter()
	if err != nil || charter == nil {
		return "", err
	}
	return charter.Goal, nil
}
