package deliberatic

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Reform is how dissents that were right lead to amendments (§4.2): vindicated ones
// are counted, the constitution's trigger opens a vote, and a cooldown follows.
type Reform struct {
	Number     int         `json:"number"`     // amendments so far: tells whose dissents count
	Vindicated int         `json:"vindicated"` // dissents since the last one
	Fresh      int         `json:"fresh"`      // … since the last vote: the same ones open no second vote
	Vote       *ReformVote `json:"vote,omitempty"`
	Until      Stamp       `json:"until_ms,omitempty"` // end of the vote or, without one, of the cooldown; 0: neither
	armed      Stamp       // the deadline that the index holds
}

// ReformVote is a vote on the next version, under the rules of the one in force.
type ReformVote struct {
	Version    int    `json:"version"` // that it would make
	Process    string `json:"process"`
	OpenedAt   Stamp  `json:"opened_ms"`
	CooldownMS int64  `json:"cooldown_ms"`
}

// reforming is what the index of deadlines calls the vote and the cooldown.
const reforming = "reform"

func (s *step) loadReform() (*Reform, error) {
	r := &Reform{}
	_, err := s.load(key('A'), r)
	r.armed = r.Until
	return r, err
}

func (s *step) saveReform(r *Reform) error {
	if r.armed != r.Until && r.armed != 0 {
		if err := s.Delete(deadlines.Key(r.armed, reforming)); err != nil {
			return err
		}
	}
	if r.armed != r.Until && r.Until != 0 {
		if err := s.Put(deadlines.Key(r.Until, reforming), []byte{1}); err != nil {
			return err
		}
	}
	r.armed = r.Until
	return s.save(key('A'), r)
}

// reform is where votes and cooldown stand now: one that is over ends first.
func (s *step) reform() (*Reform, error) {
	r, err := s.loadReform()
	if err != nil || r.Until == 0 || r.Until > s.Now {
		return r, err
	}
	if err := s.byTime((*step).turnReform); err != nil {
		return nil, err
	}
	return s.loadReform()
}

// turnReform ends a vote or a cooldown whose time is over. Dissents that were
// vindicated during the cooldown may open the next vote at its end.
func (s *step) turnReform() error {
	r, err := s.loadReform()
	if err != nil {
		return err
	}
	if r.Vote == nil {
		r.Until = 0
		if err := s.openVote(r); err != nil {
			return err
		}
		return s.saveReform(r)
	}
	ballot, err := s.ballot(r)
	if err != nil {
		return err
	}
	return s.closeVote(r, ballot)
}

// countVindicated counts dissents that have just been found right, and opens a vote
// if the constitution's trigger holds now.
func (s *step) countVindicated(agents []string) error {
	now, err := machine.Load[Charter](s.Tx, key('k'))
	if err != nil || now == nil || len(agents) == 0 {
		return err
	}
	r, err := s.reform()
	if err != nil {
		return err
	}
	if err := s.addPrecedents(r, agents); err != nil {
		return err
	}
	r.Vindicated += len(agents)
	r.Fresh += len(agents)
	for _, id := range agents {
		if err := s.save(key('W', id), r.Number); err != nil {
			return err
		}
	}
	if err := s.openVote(r); err != nil {
		return err
	}
	return s.saveReform(r)
}

// VoteOpened is the data of deliberatic.vote_opened.
type VoteOpened struct {
	Version    int    `json:"version"`
	Process    string `json:"process"`
	Vindicated int    `json:"vindicated_dissents"`
	Deadline   Stamp  `json:"deadline_ms"`
}

// openVote opens a vote if the trigger holds and neither a vote nor a cooldown goes on.
func (s *step) openVote(r *Reform) error {
	if r.Until != 0 || r.Fresh == 0 {
		return nil
	}
	now, err := machine.Load[Charter](s.Tx, key('k'))
	if err != nil {
		return err
	}
	c, err := s.charter(now)
	if err != nil || !c.AmendmentDue(r.Vindicated) {
		return err
	}
	r.Vote = &ReformVote{Version: now.Version + 1, Process: c.Amendment.Process, OpenedAt: s.Now, CooldownMS: c.Amendment.CooldownMS}
	r.Until = s.Now + Stamp(c.Amendment.DeadlineMS)
	s.Emit("deliberatic.vote_opened", fmt.Sprint(r.Vote.Version), VoteOpened{r.Vote.Version, r.Vote.Process, r.Vindicated, r.Until})
	return nil
}

// Ballot is a vote on an amendment as it stands, and what amend and vote answer.
type Ballot struct {
	ReformVote
	Deadline Stamp      `json:"deadline_ms"`
	Needed   int        `json:"needed"` // operators who carry a text
	Texts    []Proposal `json:"texts"`  // ascending by author
	None     []string   `json:"none"`   // operators who vote for none of them
	Result   VoteResult `json:"result,omitempty" doc:"Result of the vote; absent until it has ended."`
}

// Proposal is a text in the vote.
type Proposal struct {
	Charter
	Name   string   `json:"name"`
	Author string   `json:"author"`
	At     Stamp    `json:"at_ms"`
	Votes  []string `json:"votes"` // operators
}

// MaxTexts is how many texts the agents and humans of one operator may hand in for
// one vote, so that nobody crowds out the others. The operator may besides.
const MaxTexts = 8

// VoteResult is how a vote ended.
type VoteResult string

// The results.
const (
	VoteCarried    VoteResult = "carried"
	VoteNotCarried VoteResult = "not_carried"
	VoteSuperseded VoteResult = "superseded" // operators have ratified a version by hand meanwhile
)

// VoteClosed is the data of deliberatic.vote_closed.
type VoteClosed struct {
	Version  int        `json:"version"`
	Result   VoteResult `json:"result"`
	Hash     string     `json:"hash,omitempty"` // of the text that was carried
	Cooldown Stamp      `json:"cooldown_until_ms,omitempty"`
}

// ballot counts a vote.
func (s *step) ballot(r *Reform) (*Ballot, error) {
	operators, err := s.World.Operators()
	if err != nil {
		return nil, err
	}
	b := &Ballot{ReformVote: *r.Vote, Deadline: r.Until, Needed: TwoThirdsOf(operators), Texts: []Proposal{}, None: []string{}}
	if b.Process == "majority_vote" {
		b.Needed = MajorityOf(operators)
	}
	err = machine.EachRecord(s.Tx, key('T'), "", func(_ string, p *Proposal) (bool, error) { b.Texts = append(b.Texts, *p); return true, nil })
	if err != nil {
		return nil, err
	}
	return b, machine.EachRecord(s.Tx, key('V'), "", func(operator string, hash *string) (bool, error) {
		if i := slices.IndexFunc(b.Texts, func(p Proposal) bool { return p.Hash == *hash }); i >= 0 {
			b.Texts[i].Votes = append(b.Texts[i].Votes, operator)
		} else {
			b.None = append(b.None, operator)
		}
		return true, nil
	})
}

// winner is the text that enough operators vote for, if any.
func (b *Ballot) winner() *Proposal {
	if i := slices.IndexFunc(b.Texts, func(p Proposal) bool { return len(p.Votes) >= b.Needed }); i >= 0 {
		return &b.Texts[i]
	}
	return nil
}

// closeVote puts the text that was carried into force, if one was.
func (s *step) closeVote(r *Reform, b *Ballot) error {
	won := b.winner()
	if won == nil {
		b.Result = VoteNotCarried
		return s.endVote(r, VoteNotCarried, "")
	}
	b.Result = VoteCarried
	e, err := s.suggested(won, b)
	if err != nil {
		return err
	}
	if err := s.endVote(r, VoteCarried, won.Hash); err != nil {
		return err
	}
	if err := s.enact(e); err != nil {
		return err
	}
	s.Emit("deliberatic.ratified", fmt.Sprint(e.Version), e.Ratified)
	return nil
}

// suggested is a text of the vote as it would be in force now.
func (s *step) suggested(p *Proposal, b *Ballot) (*Enactment, error) {
	text, err := s.text(key('U', p.Author))
	return &Enactment{Ratified{Charter: p.Charter, Name: p.Name, Approvals: p.Votes, Needed: b.Needed, At: s.Now}, text}, err
}

// endVote begins the cooldown.
func (s *step) endVote(r *Reform, result VoteResult, hash string) error {
	for _, prefix := range []byte{'T', 'U', 'V'} {
		var ids []string
		if err := machine.Each(s.Tx, key(prefix), "", func(id string, _ []byte) (bool, error) { ids = append(ids, id); return true, nil }); err != nil {
			return err
		}
		for _, id := range ids {
			if err := s.Delete(key(prefix, id)); err != nil {
				return err
			}
		}
	}
	closed := VoteClosed{Version: r.Vote.Version, Result: result, Hash: hash}
	if r.Vote.CooldownMS > 0 {
		closed.Cooldown = s.Now + Stamp(r.Vote.CooldownMS)
	}
	r.Vote, r.Fresh, r.Until = nil, 0, closed.Cooldown
	s.Emit("deliberatic.vote_closed", fmt.Sprint(closed.Version), closed)
	return s.saveReform(r)
}

// amended begins the count anew, and ends a vote on the version that is there now.
func (s *step) amended() error {
	r, err := s.loadReform()
	if err == nil && r.Vote != nil {
		err = s.endVote(r, VoteSuperseded, "")
	}
	if err != nil {
		return err
	}
	r.Number, r.Vindicated, r.Fresh = r.Number+1, 0, 0
	return s.saveReform(r)
}

// voting is the vote that goes on; a refusal says what is in the way.
func (s *step) voting() (*Reform, error) {
	r, err := s.reform()
	switch {
	case err != nil || r.Vote != nil:
		return r, err
	case r.Until != 0:
		return nil, machine.Refuse(CodeCooldown, "wait, or have all operators ratify it", "the last vote on the constitution has just ended").With("wait_ms", int64(r.Until-s.Now))
	}
	return nil, machine.Refuse(CodeNoVote, "operators may ratify an amendment by hand: deliberatic.ratify", "no vote on the constitution goes on; %d dissents have been vindicated since the last amendment", r.Vindicated).With("vindicated_dissents", r.Vindicated)
}

// maySuggest reports whether somebody may hand in a text: operators, and whose
// vindicated dissent has counted.
func (s *step) maySuggest(r *Reform, id string) (bool, error) {
	p, _, err := s.World.Principal(id)
	if err != nil || p.Kind == machine.Operator {
		return err == nil, err
	}
	last, err := machine.Load[int](s.Tx, key('W', id))
	return last != nil && *last == r.Number, err
}

// suggest hands in a text for the vote, one each.
func (s *step) suggest(body RatifyBody) (Ballot, error) {
	r, err := s.voting()
	if err != nil {
		return Ballot{}, err
	}
	if may, err := s.maySuggest(r, s.Actor); err != nil || !may {
		if err != nil {
			return Ballot{}, err
		}
		return Ballot{}, machine.Refuse(machine.CodeNotAuthorized, "ask one of them, or an operator", "those suggest amendments whose dissents were vindicated, and %s is none", s.Actor)
	}
	e, err := s.draft(body.Text)
	if err != nil {
		return Ballot{}, err
	}
	b, err := s.ballot(r)
	if err != nil {
		return Ballot{}, err
	}
	if err := s.roomFor(e, b); err != nil {
		return Ballot{}, err
	}
	p := Proposal{Charter: e.Charter, Name: e.Name, Author: s.Actor, At: s.Now, Votes: []string{}}
	if err := s.save(key('T', s.Actor), p); err != nil {
		return Ballot{}, err
	}
	if err := s.Put(key('U', s.Actor), []byte(e.Text)); err != nil {
		return Ballot{}, err
	}
	b.Texts = append(b.Texts, p)
	slices.SortFunc(b.Texts, func(a, b Proposal) int { return cmp.Compare(a.Author, b.Author) })
	s.Emit("deliberatic.amendment_suggested", fmt.Sprint(e.Version), p)
	return *b, nil
}

// roomFor refuses a second text of somebody, the same one again, and more than an
// operator's share.
func (s *step) roomFor(e *Enactment, b *Ballot) error {
	me, _, err := s.World.Principal(s.Actor)
	if err != nil {
		return err
	}
	theirs := 0
	for _, p := range b.Texts {
		if p.Author == s.Actor || p.Hash == e.Hash {
			return machine.Refuse(machine.CodeAlreadyExists, "operators vote for what is there", "%s has handed in a text, and that is one each", p.Author).With("hash", p.Hash)
		}
		author, _, err := s.World.Principal(p.Author)
		if err != nil {
			return err
		}
		if author.Operator == me.Operator && author.Kind != machine.Operator {
			theirs++
		}
	}
	if theirs >= MaxTexts && me.Kind != machine.Operator {
		return machine.Refuse(CodeTooMany, "agree on one of them", "%d texts are there of those for whom %s answers", theirs, me.Operator).With("limit", MaxTexts)
	}
	return nil
}

// VoteBody is an operator's vote on an amendment. The last one counts.
type VoteBody struct {
	Version int    `json:"version" minimum:"1" maximum:"2147483647" doc:"That the vote would make."`
	Hash    string `json:"hash,omitempty" is:"sha256" doc:"SHA-256 of the chosen text. Omit it to vote for none."`
}

// VoteCast is the data of deliberatic.vote_cast.
type VoteCast struct {
	VoteBody
	Operator string `json:"operator"`
}

func (s *step) vote(body VoteBody) (Ballot, error) {
	r, err := s.voting()
	if err != nil {
		return Ballot{}, err
	}
	if body.Version != r.Vote.Version {
		return Ballot{}, machine.Refuse(CodeNoVote, "deliberatic.constitution shows the vote", "the vote is on version %d", r.Vote.Version).With("version", r.Vote.Version)
	}
	if err := s.save(key('V', s.Actor), body.Hash); err != nil {
		return Ballot{}, err
	}
	b, err := s.ballot(r)
	if err != nil {
		return Ballot{}, err
	}
	if body.Hash != "" && slices.Contains(b.None, s.Actor) {
		return Ballot{}, machine.Refuse(machine.CodeNotFound, "deliberatic.constitution lists the texts", "no text in the vote has the hash %s", body.Hash)
	}
	s.Emit("deliberatic.vote_cast", fmt.Sprint(body.Version), VoteCast{body, s.Actor})
	operators, err := s.World.Operators()
	if err != nil {
		return Ballot{}, err
	}
	if b.winner() != nil || len(b.None) == operators {
		err = s.closeVote(r, b)
	}
	return *b, err
}

// reformAsks asks who may act in the vote: for a text while there is none of his (an
// operator's is needed only while there is none at all), then for operators' votes.
func (s *step) reformAsks() ([]machine.Ask, error) {
	r, err := s.loadReform()
	if err != nil || r.Vote == nil {
		return nil, err
	}
	p, _, err := s.World.Principal(s.Actor)
	if err != nil {
		return nil, err
	}
	may, err := s.maySuggest(r, s.Actor)
	if err != nil || !may {
		return nil, err
	}
	b, err := s.ballot(r)
	if err != nil {
		return nil, err
	}
	ask := machine.Ask{Ask: "amend", Kind: string(KindAmend), From: "the cluster", Subject: fmt.Sprint(r.Vote.Version),
		Title: "Amend the constitution", Deadline: r.Until}
	done := slices.ContainsFunc(b.Texts, func(p Proposal) bool { return p.Author == s.Actor })
	if p.Kind == machine.Operator && len(b.Texts) > 0 {
		ask.Ask, ask.Kind = "vote", string(KindVote)
		done, err = machine.Has(s.Tx, key('V', s.Actor))
	}
	if done || err != nil {
		return nil, err
	}
	ask.Context, err = s.amendmentContext(r, b)
	return []machine.Ask{ask}, err
}
