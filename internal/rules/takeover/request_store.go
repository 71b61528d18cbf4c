package takeover

import (
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// The keys, each followed by the gate, a NUL and the request's id.
const (
	byRequest  = "q" // the requestRecord
	unfinished = "u" // pendingMark, or else decidedMark and the tool
)

const (
	pendingMark = "p"
	decidedMark = "d"
	maxScanned  = 10_000 // unfinished requests for one page
)

// requestRecord is a [Request] as it is stored.
type requestRecord struct {
	Request
	Gate       string `json:"gate"`
	Seq        uint64 `json:"seq"` // the entry that has last asked it
	Restricted bool   `json:"restricted,omitempty"`
	Why        string `json:"why,omitempty"` // the message that goes with Lapsed
}

func (r *requestRecord) key() string { return byRequest + name(r.Gate, r.ID) }

// RequestParams are the parameters of gate.request.
type RequestParams struct {
	ID string `json:"id" is:"line" minLength:"1" maxLength:"200"`
}

// RequestsParams are the parameters of gate.requests.
type RequestsParams struct {
	Tools []string `json:"tools,omitempty" maxItems:"256" doc:"Show only the requests for these tools."`
	After string   `json:"after,omitempty" is:"line" maxLength:"200" doc:"Pagination cursor: the next field of the previous page."`
}

// RequestList is the response of gate.requests.
type RequestList struct {
	Requests []Request `json:"requests"`
	Next     string    `json:"next,omitempty"`
}

// request is nil if there is none. It refuses with busy while the request is being voided.
func (s *step) request(gate, id string) (*requestRecord, error) {
	r, err := machine.Load[requestRecord](s, byRequest+name(gate, id))
	if r == nil {
		return nil, err
	}
	if err := s.checkSwept(r); err != nil {
		return nil, err
	}
	r.Restored, err = beforeVoid(s.Tx, r.Seq)
	return r, err
}

// requestOf is the request that an Agora round decides, or nil if there is none or it has been asked again.
func (s *step) requestOf(subject string) (*requestRecord, error) {
	p, err := machine.Load[proposal](s, reportKey(subject, "agora"))
	if p == nil || p.Request == "" {
		return nil, err
	}
	r, err := s.request(p.Gate, p.Request)
	if r == nil || r.Subject != subject {
		return nil, err
	}
	return r, nil
}

// ownRequest refuses with not_found.
func (s *step) ownRequest(id string) (*requestRecord, error) {
	r, err := s.request(s.Actor, id)
	if r == nil && err == nil {
		err = machine.Refuse(machine.CodeNotFound, "check the id, and use the identity that made the request",
			"%s has no request %q", s.Actor, id)
	}
	return r, err
}

// requestFor refuses with not_found or other_call.
func (s *step) requestFor(b RequestBody) (*requestRecord, error) {
	r, err := s.ownRequest(b.ID)
	if err == nil && r.CallSHA256 != b.CallSHA256 {
		err = r.refuse(approval.CodeOtherCall, "read the request again", "is now about another call")
	}
	return r, err
}

func (s *step) saveRequest(r *requestRecord) error {
	id := name(r.Gate, r.ID)
	var err error
	switch {
	case r.Finished:
		err = s.Delete([]byte(unfinished + id))
	case r.Status == Pending:
		err = s.Put([]byte(unfinished+id), []byte(pendingMark))
	default:
		err = s.Put([]byte(unfinished+id), []byte(decidedMark+r.Tool))
	}
	if r.Finished || !r.Permits() {
		err = errors.Join(err, s.dropPermit(r.key()))
	}
	return errors.Join(err, machine.Save(s, r.key(), r))
}

func (s *step) showRequest(p RequestParams) (Request, error) {
	r, err := s.ownRequest(p.ID)
	if err != nil {
		return Request{}, err
	}
	return r.Request, nil
}

// listRequests lists the actor's requests that are decided and not finished.
func (s *step) listRequests(p RequestsParams) (RequestList, error) {
	list, scanned := RequestList{Requests: []Request{}}, 0
	err := machine.Each(s.Tx, unfinished+name(s.Actor, ""), p.After, func(id string, mark []byte) (bool, error) {
		tool, decided := strings.CutPrefix(string(mark), decidedMark)
		if decided && (len(p.Tools) == 0 || slices.Contains(p.Tools, tool)) {
			r, err := s.ownRequest(id)
			if err != nil {
				return false, err
			}
			list.Requests = append(list.Requests, r.Request)
		}
		if scanned++; scanned == maxScanned || len(list.Requests) == pageSize {
			list.Next = id
		}
		return list.Next == "", nil
	})
	return list, err
}
