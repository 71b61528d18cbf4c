package deliberatic

import (
	"encoding/hex"
	"fmt"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// RatifyBody asks for a constitution (§4). It is in force once more than half of
// all operators have asked for the same text.
type RatifyBody struct {
	Text string `json:"text" minLength:"1" maxBytes:"32768" doc:"The YAML file, to the byte (deliberd help reference/constitution)."`
}

// CheckAtDoor implements machine.DoorChecker.
func (b RatifyBody) CheckAtDoor() error {
	_, err := constitution.Parse([]byte(b.Text))
	return err
}

// Charter names one version of the constitution.
type Charter struct {
	Version int    `json:"version"`
	Hash    string `json:"hash"` // SHA-256 of its text, hex
}

// Ratified is the answer of deliberatic.ratify and the data of its event.
type Ratified struct {
	Charter
	Name      string   `json:"name"`
	InForce   bool     `json:"in_force" doc:"False while more operators must ratify the same text."`
	Approvals []string `json:"approvals" doc:"Operators that have ratified the text."`
	Needed    int      `json:"needed"`
	At        Stamp    `json:"at_ms"`

	Vindicated int         `json:"vindicated_dissents,omitempty" doc:"Dissents vindicated while the previous version was in force."`
	Precedents []Precedent `json:"precedents,omitempty" doc:"Up to 20 of those dissents, the oldest first."`
}

// Enactment is a constitution with its text: one that is or was in force, or
// what an operator asks for.
type Enactment struct {
	Ratified
	Text string `json:"text,omitempty"`
}

// ratify counts an operator for a text. He stands for one at a time, so that
// nobody can undo what others ask for.
func (s *step) ratify(b RatifyBody) (Ratified, error) {
	r, err := s.reform() // a vote that is over may put another version into force
	if err != nil {
		return Ratified{}, err
	}
	e, err := s.draft(b.Text)
	if err != nil {
		return Ratified{}, err
	}
	if err := s.endorse(e, r); err != nil {
		return Ratified{}, err
	}
	s.Emit("deliberatic.ratified", fmt.Sprint(e.Version), e.Ratified)
	return e.Ratified, nil
}

// draft reads a text that would follow the constitution in force.
func (s *step) draft(text string) (*Enactment, error) {
	if err := s.Work.Busy(); err != nil {
		return nil, err
	}
	s.Work.Spend(100 + 3*len(text))
	c, err := constitution.ParseAt(s.Version, []byte(text))
	if err != nil {
		return nil, err
	}
	now, err := machine.Load[Charter](s.Tx, key('k'))
	if err != nil {
		return nil, err
	}
	if now != nil && c.Version != now.Version+1 {
		return nil, machine.Refuse(CodeWrongVersion, fmt.Sprintf("make it version %d", now.Version+1), "version %d does not follow version %d, which is in force", c.Version, now.Version).With("in_force", now.Version)
	}
	sum := canon.Hash([]byte(text))
	return &Enactment{Ratified{Charter: Charter{c.Version, hex.EncodeToString(sum[:])}, Name: c.Name, At: s.Now}, text}, nil
}

// endorse stores what an operator asks for, and puts it into force when he is
// the last who was needed: more than half, or in the cooldown after a vote all.
func (s *step) endorse(e *Enactment, r *Reform) error {
	operators, err := s.World.Operators()
	if err != nil {
		return err
	}
	others, err := s.enactments(key('p'))
	if err != nil {
		return err
	}
	e.Approvals = []string{s.Actor}
	for _, o := range others {
		if o.Hash == e.Hash && o.Approvals[0] != s.Actor {
			e.Approvals = append(e.Approvals, o.Approvals[0])
		}
	}
	slices.Sort(e.Approvals)
	if e.Needed = MajorityOf(operators); r.Vote == nil && r.Until != 0 {
		e.Needed = operators
	}
	if len(e.Approvals) < e.Needed {
		own := *e
		own.Approvals = []string{s.Actor}
		return s.save(key('p', s.Actor), own)
	}
	return s.enact(e)
}

// enact puts a constitution into force.
func (s *step) enact(e *Enactment) error {
	e.InForce = true
	if err := s.recordPrecedents(e); err != nil {
		return err
	}
	others, err := s.enactments(key('p'))
	if err != nil {
		return err
	}
	for _, o := range others {
		if err := s.Delete(key('p', o.Approvals[0])); err != nil {
			return err
		}
	}
	if err := s.save(key('k'), e.Charter); err != nil {
		return err
	}
	if err := s.save(key('l', versionKey(e.Version)), e); err != nil {
		return err
	}
	return s.amended()
}

func versionKey(n int) string { return fmt.Sprintf("%010d", n) }

// enactments lists those in force once, ascending by version, or what operators
// ask for, each alone and ascending by operator.
func (s *step) enactments(prefix []byte) (out []*Enactment, err error) {
	err = machine.EachRecord(s.Tx, prefix, "", func(_ string, e *Enactment) (bool, error) { out = append(out, e); return true, nil })
	return out, err
}

// ConstitutionParams chooses a version, or a text in the vote; by default what is in force.
type ConstitutionParams struct {
	Author  string `json:"author,omitempty" is:"principal" doc:"Show the amendment text that this principal submitted."`
	Version int    `json:"version,omitempty" minimum:"1" maximum:"2147483647" doc:"Show this version, which may be current, earlier or pending ratification."`

	_ struct{} `atMostOne:"author,version"`
}

// ConstitutionView is a constitution as readers see it.
type ConstitutionView struct {
	Shown   *Enactment `json:"constitution"` // null: none is in force
	History []Ratified `json:"history"`      // ascending; the last is in force
	Waiting []Ratified `json:"waiting"`      // what operators ask for, the most wanted first
	// Vindicated dissents since the last amendment open a vote: null while none goes on.
	Vindicated int     `json:"vindicated_dissents"`
	Vote       *Ballot `json:"vote"`
	Cooldown   Stamp   `json:"cooldown_until_ms,omitempty"` // no vote begins before

	Precedents []Precedent `json:"precedents,omitempty" doc:"Up to 20 of the dissents vindicated since the last amendment, the oldest first."`
}

func (s *step) constitution(p ConstitutionParams) (ConstitutionView, error) {
	v, err := s.versions(p)
	if err == nil {
		v.Precedents, err = s.precedents()
	}
	if err == nil {
		v.Precedents, err = s.summarized(v.Precedents)
	}
	if err == nil && v.Shown != nil {
		v.Shown.Precedents, err = s.summarized(v.Shown.Precedents)
	}
	return v, err
}

// versions lists the past and proposed versions, and shows the one that p chooses.
func (s *step) versions(p ConstitutionParams) (ConstitutionView, error) {
	v := ConstitutionView{History: []Ratified{}, Waiting: []Ratified{}}
	past, err := s.enactments(key('l'))
	if err != nil {
		return v, err
	}
	for _, e := range past {
		v.History = append(v.History, e.Ratified)
	}
	waiting, err := s.wanted()
	if err != nil {
		return v, err
	}
	r, err := s.loadReform()
	if err != nil {
		return v, err
	}
	if v.Vindicated, v.Cooldown = r.Vindicated, r.Until; r.Vote != nil {
		b, err := s.ballot(r)
		if err != nil {
			return v, err
		}
		v.Vote, v.Cooldown = b, 0
		if i := slices.IndexFunc(b.Texts, func(t Proposal) bool { return t.Author == p.Author }); i >= 0 {
			if v.Shown, err = s.suggested(&b.Texts[i], b); err != nil {
				return v, err
			}
		}
	}
	if p.Author != "" && v.Shown == nil {
		return v, machine.Refuse(machine.CodeNotFound, "deliberatic.constitution without an author lists them", "%s has handed in no text for a vote", p.Author)
	}
	for _, e := range waiting {
		v.Waiting = append(v.Waiting, e.Ratified)
	}
	if p.Version == 0 && len(past) > 0 && p.Author == "" {
		v.Shown = past[len(past)-1]
	}
	if p.Version == 0 {
		return v, nil
	}
	all := append(past, waiting...)
	i := slices.IndexFunc(all, func(e *Enactment) bool { return e.Version == p.Version })
	if i < 0 {
		return v, machine.Refuse(machine.CodeNotFound, "deliberatic.constitution without a version lists them", "there is no version %d of the constitution", p.Version)
	}
	v.Shown = all[i]
	return v, nil
}

// wanted gathers the operators who ask for the same text.
func (s *step) wanted() ([]*Enactment, error) {
	all, err := s.enactments(key('p'))
	var out []*Enactment
	for _, e := range all {
		i := slices.IndexFunc(out, func(o *Enactment) bool { return o.Hash == e.Hash })
		if i < 0 {
			out = append(out, e)
		} else {
			out[i].Approvals = append(out[i].Approvals, e.Approvals...)
		}
	}
	slices.SortStableFunc(out, func(a, b *Enactment) int { return len(b.Approvals) - len(a.Approvals) })
	return out, err
}

// library keeps the constitutions that rounds were last held to: reading one
// takes milliseconds. What it holds changes no result.
type library struct {
	mu sync.Mutex
	by map[string]*constitution.Constitution // hash of the text
}

// maxLibrary is how many constitutions are kept. More are in use only where
// rounds stay open while one amendment follows the other.
const maxLibrary = 8

// charter reads one version of the constitution.
func (s *step) charter(c *Charter) (*constitution.Constitution, error) {
	s.library.mu.Lock()
	defer s.library.mu.Unlock()
	if known := s.library.by[c.Hash]; known != nil {
		return known, nil
	}
	text, err := ConstitutionText(s.Tx, c)
	if err != nil {
		return nil, err
	}
	read, err := constitution.Parse([]byte(text))
	if err != nil {
		return nil, corrupt(err)
	}
	if s.library.by == nil || len(s.library.by) == maxLibrary {
		s.library.by = map[string]*constitution.Constitution{}
	}
	s.library.by[c.Hash] = read
	return read, nil
}
