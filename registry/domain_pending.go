package registry

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/machine"
)

// Keys of what is pending in domains. An item is the key of a change or of a reset.
//
//	change/<sha256>          pendingChange
//	draft/<sha256>           the record that it proposes
//	reset/<claim>            pendingReset
//	asked/<id>\0<item>       empty: the item concerns this principal
//	due/<stamp><item>        empty: when a change expires or a reset happens
const (
	prefixChange = "change/"
	prefixDraft  = "draft/"
	prefixReset  = "reset/"
	prefixAsked  = "asked/"

	domainDeadlines machine.Schedule = "due/"
)

// domainWork is the cost of ending a change or of making a reset, in microseconds.
const domainWork = 5000

// maxDomainAsks bounds the registry's rows in an inbox.
const maxDomainAsks = 50

// DomainRequest is the context of an inbox row that asks for registry.set_domain. [NewSetDomain]
// makes the body that agrees.
type DomainRequest struct {
	DomainChange
	Record   DomainRecord  `json:"record"`
	Previous uint64        `json:"previous,omitempty"`
	Current  *DomainRecord `json:"current,omitempty" doc:"The record that applies now, which may have a wider pattern."`
	Owners   []string      `json:"owners" doc:"The owners now."`
}

func askedKey(id, item string) []byte { return []byte(prefixAsked + id + "\x00" + item) }

// post schedules an item, and puts it into these principals' inboxes.
func (s state) post(item string, due machine.Stamp, ids []string) error {
	err := s.tx.Put(domainDeadlines.Key(due, item), []byte{})
	for i := 0; err == nil && i < len(ids); i++ {
		err = s.tx.Put(askedKey(ids[i], item), []byte{})
	}
	return err
}

// unpost undoes post.
func (s state) unpost(item string, due machine.Stamp, ids []string) error {
	err := s.tx.Delete(domainDeadlines.Key(due, item))
	for i := 0; err == nil && i < len(ids); i++ {
		err = s.tx.Delete(askedKey(ids[i], item))
	}
	return err
}

// item loads what an index names. One of the results is nil.
func (s state) item(item string) (c *pendingChange, r *pendingReset, err error) {
	if claim, isReset := strings.CutPrefix(item, prefixReset); isReset {
		r, err = s.pendingReset(claim)
	} else {
		c, err = s.pendingChange(strings.TrimPrefix(item, prefixChange))
	}
	if err == nil && c == nil && r == nil {
		err = fmt.Errorf("registry: %s is missing", item)
	}
	return c, r, err
}

// settleDomains ends the expired changes and makes the resets that are due. It takes them one by
// one, because a reset also ends changes.
func (s *step) settleDomains() error {
	for !s.Work.Over() {
		var item string
		err := s.tx.Range([]byte(domainDeadlines), domainDeadlines.Key(s.Now+1, ""), func(k, _ []byte) (bool, error) {
			item = string(k[len(domainDeadlines.Key(0, "")):])
			return false, nil
		})
		if err != nil || item == "" {
			return err
		}
		s.Work.Spend(domainWork)
		c, r, err := s.item(item)
		if err == nil && r != nil {
			err = s.reset(r)
		} else if err == nil {
			err = s.endChange(c, endedExpired)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Asks implements [machine.Machine]: the changes of records that wait for a principal, and the
// resets that concern it.
func (Machine) Asks(tx machine.Tx, ctx machine.Ctx, principal string) ([]machine.Ask, error) {
	s := &step{state: state{tx}, Step: &machine.Step{Tx: tx, Ctx: ctx}}
	var notices []machine.Ask // apart from the requests, which must not crowd them out
	var requests []inbox.Request
	err := machine.Each(tx, askedKey(principal, ""), "", func(item string, _ []byte) (bool, error) {
		c, r, err := s.item(item)
		if err != nil {
			return false, err
		}
		if r != nil {
			shown, err := s.shownReset(r)
			if err != nil {
				return false, err
			}
			notices = append(notices, machine.Ask{Ask: "notice", Kind: string(KindWithdrawDomain), From: cmp.Or(r.By...), Subject: r.Claim,
				Title: "a new claim resets the records of " + r.Claim, Deadline: r.At, Context: *shown})
			return true, nil
		}
		standing, _, err := s.standing(c)
		if c.Expires > s.Now && slices.Contains(standing.Awaits, principal) {
			requests = append(requests, s.request(standing))
		}
		return err == nil, err
	})
	if err != nil {
		return nil, err
	}
	asks, err := inbox.Select(ctx.World, requests, maxDomainAsks)
	asks = append(notices, asks...)
	slices.SortStableFunc(asks, func(a, b machine.Ask) int { return machine.CompareDeadlines(a.Deadline, b.Deadline) })
	return asks, err
}

func (s *step) request(c DomainChange) inbox.Request {
	ask := machine.Ask{Ask: "review", Kind: string(KindSetDomain), From: c.By, Subject: c.SHA256,
		Title: "change the record of " + c.Domain, Deadline: c.Expires}
	return inbox.Request{Ask: ask, Read: func() (machine.Ask, error) {
		request, err := s.compared(c)
		ask.Context = request
		return ask, err
	}}
}

// compared adds the proposed record and the current one to a change.
func (s *step) compared(c DomainChange) (DomainRequest, error) {
	request := DomainRequest{DomainChange: c}
	_, err1 := machine.Read(s.tx, prefixDraft+c.SHA256, &request.Record)
	o, err2 := owning(s.state, c.Domain)
	if err := errors.Join(err1, err2); err != nil {
		return request, err
	}
	current, err := s.wholeRecord(o)
	request.Current, request.Owners = current.Record, o.Owners
	if o.Pattern == c.Domain {
		request.Previous = current.current()
	}
	return request, err
}
