package attest

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// DefaultResend is how many ticks pass between repetitions.
const DefaultResend = 10

// kept is how many statements of each voter are remembered.
const kept = 128

// Entry is the end of one log entry.
type Entry struct {
	Seq  uint64 // the entry's number, from 1; 0: the genesis
	Head Head
	Last bool // it changes the voters: these sign no later one
}

// Log answers for this node's decision log as of the last [Engine.Applied].
type Log interface {
	// Root is the log's root when it had size leaves; ok is false beyond its end.
	Root(size uint64) (root pbft.Digest, ok bool)
	// Consistency is the RFC 6962 proof that the log of larger leaves extends
	// that of smaller, 0 < smaller < larger; ok is false beyond the log's end.
	Consistency(smaller, larger uint64) (proof []pbft.Digest, ok bool)
}

// Config says what an [Engine] attests and with whom.
type Config struct {
	View   View
	Voters *Voters // of View.Epoch
	Self   int     // this node's place among them, or [pbft.Observer]
	Base   Entry   // what the view begins with: the entry before its first
	Log    Log
	Resend int // ticks between repetitions; [DefaultResend] when 0
	Restored
}

// Restored is what the journal of this key holds for the view.
type Restored struct {
	Seen  *Signed  // the last one signed; nil: none
	Final *Signed  // the last one signed; nil: none
	Proof []Signed // what was stored with Final
	Muted bool
}

// Everybody is the address of all other voters.
const Everybody = -1

// Parcel is a message and the voter who gets it.
type Parcel struct {
	To int
	Message
}

// Ready is what the caller must do now; the package's documentation has the order.
type Ready struct {
	// Sign are statements to be signed and stored before anybody sees them.
	Sign []Statement
	// Proof must be stored together with them.
	Proof []Signed
	// Send needs no disk.
	Send []Parcel
	// Attested is the highest attested head, when it is a new one.
	Attested *Certificate
	// Contradicted is set once, when a quorum has signed another log than this
	// node's. The node must stop serving: its state is wrong, or more than f voters lie.
	Contradicted *Certificate
	// Diverged are the first statements of voters whose log is not this one.
	Diverged []Signed
	// Guilt are proofs against voters, each voter at most once.
	Guilt []Guilt
	// Muted is set once, when this key turns out to have signed what its
	// journal lacks. The caller stores that: the key signs nothing more.
	Muted bool
}

// Engine is one node's part in attesting one view. It is not safe for
// concurrent use, starts nothing and knows no clock.
type Engine struct {
	cfg Config
	q   int
	now uint64 // ticks since start
	due uint64 // tick of the next repetition
	// pause is how many ticks are between that and the one after it.
	pause uint64
	last  Entry  // the last one applied
	at    uint64 // tick of last
	// newest[k] is the last applied entry whose number is divisible by 2^k.
	newest [64]Entry
	polled int // the voter that a node which does not sign has asked last

	seen, final Signed // the last ones that this voter signed and stored
	sizes       int    // heads signed as seen since the last certificate
	signedAt    uint64 // tick of the last of them
	took        uint64 // ticks between signing and certificate, lately
	handed      []Statement

	votes    map[Statement][]Vote // ascending by voter
	voters   []voter
	top      *Certificate // the highest of Seen
	attested *Certificate // the highest of Final

	heard        int // voters that said what they hold of this one, itself included
	grounded     bool
	muted        bool
	contradicted bool
	ready        Ready
}

// voter is what is known of one voter.
type voter struct {
	held   []Signed // ascending by size
	ahead  []Signed // of these, about heads that this log has not reached
	here   *Signed  // the largest head it signed that is in this log, held or not: it may sign any number of others
	off    *Signed  // the smallest head it signed that is not in this log
	guilty bool
	told   bool // what it holds of this voter
}

// New starts a node's part, fresh or where Config.Restored left it.
func New(cfg Config) (*Engine, error) {
	switch {
	case cfg.Voters == nil || cfg.Voters.Epoch() != cfg.View.Epoch:
		return nil, machine.Refuse(pbft.CodeBadCommittee, "give the voters of the view's epoch", "no voters of epoch %d", cfg.View.Epoch)
	case cfg.Self < pbft.Observer || cfg.Self >= cfg.Voters.N():
		return nil, machine.Refuse(pbft.CodeNotMember, "", "epoch %d has no voter %d", cfg.View.Epoch, cfg.Self)
	}
	if cfg.Resend <= 0 {
		cfg.Resend = DefaultResend
	}
	e := &Engine{cfg: cfg, q: cfg.Voters.Q(), took: 1, heard: 1, muted: cfg.Muted, votes: map[Statement][]Vote{}, voters: make([]voter, cfg.Voters.N())}
	if cfg.Seen != nil {
		e.seen = *cfg.Seen
	}
	if cfg.Final != nil {
		e.final = *cfg.Final
	}
	e.rest()
	e.cfg.Base.Last = false // it closed the epoch before this one
	e.note(e.cfg.Base)
	e.resume()
	return e, nil
}

// View is the view that the engine attests.
func (e *Engine) View() View { return e.cfg.View }

// Attested is the highest attested head of this view in this log, or nil.
func (e *Engine) Attested() *Certificate { return e.attested }

// Certified is the highest certificate of this view for a head in this log, or nil.
func (e *Engine) Certified() *Certificate { return e.top }

// Known is the size of the highest head for which a certificate is known, also
// where this log has not come to it.
func (e *Engine) Known() uint64 {
	size := max(e.size(e.top), e.size(e.attested))
	for _, v := range e.voters {
		for _, s := range v.ahead {
			if len(e.votes[s.Statement]) >= e.q {
				size = max(size, s.Head.Size)
			}
		}
	}
	return size
}

// Size is how many leaves this log has, as of the last entry applied.
func (e *Engine) Size() uint64 { return e.last.Head.Size }

// Idle reports whether ticks change nothing until something is applied or heard.
// A voter is not idle before a quorum has answered it, because it cannot sign until then.
func (e *Engine) Idle() bool {
	return e.size(e.attested) >= e.last.Head.Size && (e.heard >= e.q || e.mute())
}

// Applied takes the end of the next entry of this node's log.
func (e *Engine) Applied(entry Entry) {
	if e.last.Last || entry.Head.Size <= e.last.Head.Size {
		return
	}
	if e.Idle() || e.due > e.now+uint64(e.cfg.Resend) {
		e.rest()
	}
	e.note(entry)
	e.reach()
	e.advance()
}

func (e *Engine) note(entry Entry) {
	e.last, e.at = entry, e.now
	for k := 0; k <= min(bits.TrailingZeros64(entry.Seq), len(e.newest)-1); k++ {
		e.newest[k] = entry
	}
}

// reach judges the statements whose heads this log has come to.
func (e *Engine) reach() {
	for i := range e.voters {
		ahead := e.voters[i].ahead
		e.voters[i].ahead = nil
		for _, s := range ahead {
			e.judge(s)
		}
	}
}

// Tick tells that time has passed.
func (e *Engine) Tick() {
	if e.now++; e.now >= e.due {
		e.repeat()
		e.due, e.pause = e.now+e.pause, min(2*e.pause, maxPause*uint64(e.cfg.Resend))
	}
	e.advance()
}

// maxPause is how many times [Config].Resend repetitions are apart at most,
// when nothing comes of them.
const maxPause = 64

// rest begins repetitions anew, an interval from now.
func (e *Engine) rest() {
	e.pause = uint64(e.cfg.Resend)
	e.due = e.now + e.pause
}

// repeat sends again what has had no effect yet, and asks for what is missing.
// Who signs nothing asks one voter after the other.
func (e *Engine) repeat() {
	if e.Idle() {
		return
	}
	if e.mute() {
		e.polled = (e.polled + 1) % len(e.voters)
		e.send(e.polled, Message{Ask: true})
		return
	}
	m := Message{Ask: true}
	if slices.ContainsFunc(e.voters, voter.foreign) {
		m.Statements = e.evidence()
	}
	if e.seen.Head.Size > e.size(e.top) {
		m.Statements = append(m.Statements, e.seen)
	}
	if e.final.Head.Size > e.size(e.attested) {
		m.Statements = append(m.Statements, e.final)
	}
	e.send(Everybody, m)
}

func (e *Engine) size(c *Certificate) uint64 {
	if c == nil {
		return 0
	}
	return c.Head.Size
}

func (e *Engine) send(to int, m Message) {
	if m.View = e.cfg.View; len(e.voters) > 1 || e.cfg.Self == pbft.Observer {
		e.ready.Send = append(e.ready.Send, Parcel{to, m})
	}
}

// errRepeated is made once: a voter that helps others repeats a lot.
var errRepeated = machine.Refuse(pbft.CodeDuplicate, "", "the voter has said this before")

// Step takes what a voter said. Statements may come from anybody. It refuses
// another view (other_domain) and repetitions (duplicate).
func (e *Engine) Step(v Verified) error {
	s := v.signed
	if s.View != e.cfg.View || s.Kind == Dump {
		return machine.Refuse(pbft.CodeOtherDomain, "", "a %s of %s, this is %s", s.Kind, s.View, e.cfg.View)
	}
	if s.Voter == e.cfg.Self {
		e.remind(s)
		return nil
	}
	if !e.file(s) {
		return errRepeated
	}
	e.judge(s)
	e.advance()
	return nil
}

// file counts a statement; false: it was counted before. Of each voter the largest
// heads are kept, whoever repeats what it signed first; and the last one to come,
// since a liar that signs the largest may be needed for a certificate.
func (e *Engine) file(s Signed) bool {
	votes := e.votes[s.Statement]
	at, had := slices.BinarySearchFunc(votes, s.Voter, func(v Vote, voter int) int { return v.Voter - voter })
	if had {
		return false
	}
	e.votes[s.Statement] = slices.Insert(slices.Clip(votes), at, Vote{s.Voter, s.Signature})
	v := &e.voters[s.Voter]
	if len(v.held) == kept {
		e.drop(v.held[0])
		v.held = slices.Delete(v.held, 0, 1)
	}
	at, _ = slices.BinarySearchFunc(v.held, s.Head.Size, func(s Signed, size uint64) int { return cmp.Compare(s.Head.Size, size) })
	v.held = slices.Insert(v.held, at, s)
	return true
}

// drop forgets a statement.
func (e *Engine) drop(s Signed) {
	v := &e.voters[s.Voter]
	v.ahead = slices.DeleteFunc(v.ahead, func(o Signed) bool { return o.Statement == s.Statement })
	votes := slices.DeleteFunc(slices.Clone(e.votes[s.Statement]), func(v Vote) bool { return v.Voter == s.Voter })
	if len(votes) == 0 {
		delete(e.votes, s.Statement)
		return
	}
	e.votes[s.Statement] = votes
}

// judge compares a statement with this log, once the log is as long.
func (e *Engine) judge(s Signed) {
	root, ok := pbft.Digest{}, s.Head.Size <= e.last.Head.Size
	if ok { // a root may cost reads from disk, and what is ahead is judged again with every entry
		root, ok = e.cfg.Log.Root(s.Head.Size)
	}
	switch {
	case !ok:
		v := &e.voters[s.Voter]
		v.ahead = append(v.ahead, s) // one of those held, so they are as few
		return
	case root != s.Head.Root:
		e.differs(s)
	default:
		v := &e.voters[s.Voter]
		if v.here == nil || s.Head.Size > v.here.Head.Size {
			v.here = &s
		}
		e.accuse(v, s)
	}
	e.weigh(s.Statement, root)
}

// weigh acts on what a quorum has signed.
func (e *Engine) weigh(s Statement, root pbft.Digest) {
	votes := e.votes[s]
	if len(votes) < e.q {
		return
	}
	c := &Certificate{s, slices.Clone(votes[:e.q])}
	switch {
	case root != s.Head.Root:
		if !e.contradicted {
			e.contradicted, e.ready.Contradicted, e.ready.Sign, e.ready.Proof = true, c, nil, nil
		}
	case s.Kind == Seen && s.Head.Size > e.size(e.top):
		e.top, e.sizes = c, 0
		e.rest()
		if e.seen.Head.Size > 0 {
			e.took = max(1, min(e.now-e.signedAt, uint64(e.cfg.Resend)))
		}
	case s.Kind == Final && s.Head.Size > e.size(e.attested):
		e.attested, e.ready.Attested = c, c
		e.rest()
	}
}

// advance decides what to sign next.
func (e *Engine) advance() {
	if len(e.handed) > 0 || len(e.ready.Sign) > 0 || !e.maySign() {
		return
	}
	if e.top != nil && e.top.Head.Size > e.final.Head.Size {
		e.ready.Sign = append(e.ready.Sign, Statement{View: e.cfg.View, Kind: Final, Head: e.top.Head})
		e.ready.Proof = e.top.Statements()
	}
	if next := e.next(); next.Head.Size > e.seen.Head.Size {
		e.ready.Sign = append(e.ready.Sign, Statement{View: e.cfg.View, Kind: Seen, Head: next.Head})
	}
}

// eager is how many times after a certificate a voter signs its last entry, whatever its number.
// A leader has that many entries under way on a slow network, and voters then sign each at once.
const eager = 2

// next is the entry whose head this voter would sign now. All voters choose
// alike: the more heads wait for a certificate, the rounder their numbers.
func (e *Engine) next() Entry {
	switch {
	case e.seen.Head.Size == 0:
		return e.cfg.Base
	case e.last.Last || e.now-e.at >= 2*e.took:
		return e.last
	}
	return e.newest[min(max(0, e.sizes+1-eager), len(e.newest)-1)]
}

func (e *Engine) maySign() bool {
	if e.mute() || e.contradicted || e.heard < e.q {
		return false
	}
	if !e.grounded { // after a restart the log may be behind what was signed
		e.ground()
	}
	return e.grounded && !e.muted
}

// mute reports whether this node signs nothing in this view.
func (e *Engine) mute() bool { return e.muted || e.cfg.Self == pbft.Observer }

// ground checks that this log extends what this voter signed before.
func (e *Engine) ground() {
	e.grounded = true
	for _, s := range []Signed{e.seen, e.final} {
		if s.Head.Size == 0 {
			continue
		}
		root, ok := e.cfg.Log.Root(s.Head.Size)
		if !ok || s.Head.Size > e.last.Head.Size { // not there yet, or not readable now
			e.grounded = false
		} else if root != s.Head.Root {
			e.silence()
		}
	}
}

// silence ends this key's part for good.
func (e *Engine) silence() {
	if !e.muted {
		e.muted, e.ready.Muted, e.ready.Sign, e.ready.Proof = true, true, nil, nil
	}
}

// resume begins to sign when enough voters have been heard.
func (e *Engine) resume() {
	if e.heard < e.q && !e.mute() {
		e.send(Everybody, Message{Ask: true})
	}
	for _, s := range append(slices.Clone(e.cfg.Proof), e.seen, e.final) {
		if s.Head.Size > 0 && e.file(s) {
			e.judge(s)
		}
	}
	e.cfg.Restored = Restored{}
	e.advance()
}

// Asked answers a voter with what it may lack: the last statements that are held
// of it, the highest certificates, and evidence if its log may be another one.
func (e *Engine) Asked(voter int) {
	out := make([]Signed, 0, len(e.voters)+2*e.q+2)
	if e.voters[voter].foreign() {
		out = append(out, e.evidence()...)
	}
	for _, kind := range []Kind{Seen, Final} {
		if last := e.highest(voter, kind); last != nil {
			out = append(out, *last)
		}
	}
	if e.attested != nil {
		out = append(out, e.attested.Statements()...)
	}
	if e.size(e.top) > e.size(e.attested) {
		out = append(out, e.top.Statements()...)
	}
	e.send(voter, Message{Told: true, Statements: out})
}

// highest is the statement of this kind about the largest head that is held of a voter.
func (e *Engine) highest(voter int, kind Kind) *Signed {
	for _, s := range slices.Backward(e.voters[voter].held) {
		if s.Kind == kind {
			return &s
		}
	}
	return nil
}

// Held is how many statements are kept. It is bounded, whatever others send.
func (e *Engine) Held() int {
	count := len(e.votes)
	for _, v := range e.voters {
		count += len(v.held) + len(v.ahead)
	}
	return count
}

// Told tells that a voter has answered, and that [Engine.Step] has taken its
// statements. A voter signs once a quorum, itself included, has answered.
func (e *Engine) Told(from int) {
	if from != e.cfg.Self && !e.voters[from].told {
		e.voters[from].told = true
		e.heard++
	}
	e.advance()
}

// remind compares this voter's own statement, as another shows it, with what it
// has stored. What is missing was signed by another copy of the key.
func (e *Engine) remind(s Signed) {
	last := e.seen
	if s.Kind == Final {
		last = e.final
	}
	root, reached := e.cfg.Log.Root(s.Head.Size)
	if s.Head.Size > last.Head.Size || s.Head.Size == last.Head.Size && s.Head.Root != last.Head.Root || reached && root != s.Head.Root {
		e.silence()
	}
}

// HasReady reports whether there is something to do.
func (e *Engine) HasReady() bool {
	r := &e.ready
	return len(r.Sign)+len(r.Send)+len(r.Diverged)+len(r.Guilt) > 0 || r.Attested != nil || r.Contradicted != nil || r.Muted
}

// Ready hands out what to do now. Statements to sign are followed by
// [Engine.Advance] once they are stored; until then it hands out no others.
func (e *Engine) Ready() Ready {
	r := e.ready
	e.ready = Ready{}
	e.handed = append(e.handed, r.Sign...)
	return r
}

// Advance takes the signed statements that were handed out, now stored. It errs
// with corrupt when they are others.
func (e *Engine) Advance(stored ...Verified) error {
	if len(stored) != len(e.handed) {
		return machine.Refuse(pbft.CodeCorrupt, "store and return every statement of Ready", "%d statements were handed out, %d are stored", len(e.handed), len(stored))
	}
	for i, v := range stored {
		if v.signed.Statement != e.handed[i] || v.signed.Voter != e.cfg.Self {
			return machine.Refuse(pbft.CodeCorrupt, "store and return every statement of Ready", "a stored statement is not the one handed out")
		}
	}
	e.handed = nil
	for _, v := range stored {
		s := v.signed
		if s.Kind == Seen {
			e.seen, e.signedAt = s, e.now
			e.sizes++
		} else {
			e.final = s
		}
		e.file(s)
		e.judge(s)
	}
	e.advance()
	return nil
}
