package main

const (
	attestEngineGo      = "attest/engine.go"
	attestGuiltGo       = "attest/guilt.go"
	attestCertificateGo = "attest/certificate.go"
	attestStatementGo   = "attest/statement.go"
	attestHostGo        = "attest/sim/replica.go"
)

// attested are mistakes in package attest, whose names begin with "attest-". The
// simulation plays voters who attest the log instead of replicas of package pbft.
var attested = []Mutant{
	{
		Name: "attest-quorum-f+1", Breaks: "f+1 voters attest a head.",
		Edits: []Edit{{attestEngineGo, `q: cfg.Voters.Q(),`, `q: cfg.Voters.F() + 1,`}},
	},
	{
		Name: "attest-quorum-less-one", Breaks: "One voter less than a quorum attests a head.",
		Edits: []Edit{{attestEngineGo, `	if len(votes) < e.q {`, `	if len(votes) < max(1, e.q-1) {`}},
	},
	{
		Name: "attest-by-seen", Breaks: "A head that a quorum has signed as seen counts as attested.",
		Edits: []Edit{{attestEngineGo, `		e.top, e.sizes = c, 0
`, `		e.top, e.sizes = c, 0
		e.attested, e.ready.Attested = c, c
`}},
	},
	{
		Name: "attest-final-of-the-last-seen", Breaks: "A voter signs as final the last head that it has seen, instead of one that a quorum has seen.",
		Edits: []Edit{{attestEngineGo, `Kind: Final, Head: e.top.Head}`, `Kind: Final, Head: e.last.Head}`}},
	},
	{
		Name: "attest-seen-again", Breaks: "A voter signs heads that are not larger than its last.",
		Edits: []Edit{{attestEngineGo, `next.Head.Size > e.seen.Head.Size {`, `next.Head != e.seen.Head {`}},
	},
	{
		Name: "attest-votes-counted-again", Breaks: "A voter's repetitions count as votes.",
		Edits: []Edit{{attestEngineGo, `	if had {
		return false
	}
	e.votes`, `	if had && len(votes) > len(e.voters) {
		return false
	}
	e.votes`}},
	},
	{
		Name: "attest-last-entry-unsigned", Breaks: "Only entries with round numbers are signed, never the last one.",
		Edits: []Edit{{attestEngineGo, `e.last.Last || e.now-e.at >= 2*e.took:`, `e.last.Last:`}},
	},
	{
		Name: "attest-sizes-never-grow", Breaks: "Every voter signs its newest head, even while an earlier one still waits for a certificate.",
		Edits: []Edit{{attestEngineGo, `			e.sizes++
`, ``}},
		Unseen: "schedules end, and then all sign the last entry",
	},
	{
		Name: "attest-past-the-closing-entry", Breaks: "The old voters sign entries of the next epoch.",
		Edits: []Edit{{attestEngineGo, `	if e.last.Last || entry`, `	if entry`}},
	},
	{
		Name: "attest-closed-from-the-start", Breaks: "The entry that closed the previous epoch also closes the new one.",
		Edits: []Edit{{attestEngineGo, `	e.cfg.Base.Last = false // it closed the epoch before this one
`, ``}},
	},
	{
		Name: "attest-journal-without-seen", Breaks: "After a restart a voter does not know what it has seen last.",
		Edits: []Edit{{attestEngineGo, `		e.seen = *cfg.Seen
`, ``}},
	},
	{
		Name: "attest-journal-without-final", Breaks: "After a restart a voter does not know what it has signed as final.",
		Edits: []Edit{{attestEngineGo, `		e.final = *cfg.Final
`, ``}},
	},
	{
		Name: "attest-restored-votes-lost", Breaks: "After a restart a voter does not count its own votes.",
		Edits: []Edit{{attestEngineGo, `		if s.Head.Size > 0 && e.file(s) {
			e.judge(s)
		}
`, `		_ = s
`}},
	},
	{
		Name: "attest-speaks-again-after-restart", Breaks: "A disabled key signs again after a restart.",
		Edits: []Edit{{attestEngineGo, ` muted: cfg.Muted,`, ``}},
	},
	{
		Name: "attest-signs-unasked", Breaks: "A starting voter signs without asking the others which of its statements they hold.",
		Edits: []Edit{{attestEngineGo, `took: 1, heard: 1,`, `took: 1, heard: cfg.Voters.Q(),`}},
	},
	{
		Name: "attest-one-answer-counts-often", Breaks: "One voter's answers count as those of a quorum.",
		Edits: []Edit{{attestEngineGo, `		e.voters[from].told = true
`, ``}},
	},
	{
		Name: "attest-tells-nothing", Breaks: "A voter does not tell a starting voter which of that voter's statements it holds.",
		Edits: []Edit{{attestEngineGo, `			out = append(out, *last)
`, `			_ = last
`}},
	},
	{
		Name: "attest-reminders-ignored", Breaks: "A voter continues to sign after it is shown a statement that its journal lacks.",
		Edits: []Edit{{attestEngineGo, `		e.remind(s)
`, ``}},
	},
	{
		Name: "attest-muted-by-old-statements", Breaks: "A voter stops signing when it is shown one of its earlier statements.",
		Edits: []Edit{{attestEngineGo, `	if s.Head.Size > last.Head.Size || s.Head.Size == last.Head.Size && s.Head.Root != last.Head.Root ||`, `	if s.Head != last.Head ||`}},
	},
	{
		Name: "attest-reminded-of-the-wrong-kind", Breaks: "What a voter signed as final is compared with what it has seen.",
		Edits: []Edit{{attestEngineGo, `	if s.Kind == Final {
		last = e.final
	}
	root`, `	root`}},
	},
	{
		Name: "attest-log-behind-the-journal", Breaks: "A starting voter signs before its log has reached the last head that it signed.",
		Edits: []Edit{{attestEngineGo, `			e.grounded = false
`, ``}},
		Unseen: "no log loses what was signed",
	},
	{
		Name: "attest-contradicted-signs-on", Breaks: "A voter continues to sign after a quorum has contradicted its log.",
		Edits: []Edit{{attestEngineGo, `	if e.mute() || e.contradicted || e.heard`, `	if e.mute() || e.heard`}},
	},
	{
		Name: "attest-contradicted-signs-once-more", Breaks: "A pending head is signed although a quorum contradicts it.",
		Edits:  []Edit{{attestEngineGo, `e.contradicted, e.ready.Contradicted, e.ready.Sign, e.ready.Proof = true, c, nil, nil`, `e.contradicted, e.ready.Contradicted = true, c`}},
		Unseen: "few drivers process both at once",
	},
	{
		Name: "attest-contradiction-unseen", Breaks: "A quorum's signatures on another log are ignored.",
		Edits: []Edit{{attestEngineGo, `		if !e.contradicted {`, `		if false {`}},
	},
	{
		Name: "attest-another-log", Breaks: "A quorum's signatures count even if they do not match this node's log.",
		Edits: []Edit{{attestEngineGo, `	case root != s.Head.Root:
		if`, `	case s.Kind == Dump:
		if`}},
	},
	{
		Name: "attest-signs-while-storing", Breaks: "A voter signs again before its previous statement is stored.",
		Edits: []Edit{{attestEngineGo, `	if len(e.handed) > 0 || len(e.ready.Sign)`, `	if len(e.ready.Sign)`}},
	},
	{
		Name: "attest-own-votes-uncounted", Breaks: "A voter does not count what it signs.",
		Edits: []Edit{{attestEngineGo, `		e.file(s)
		e.judge(s)
	}
	e.advance()
	return nil`, `	}
	e.advance()
	return nil`}},
	},
	{
		Name: "attest-early-votes-lost", Breaks: "Statements about heads that this log has not reached are forgotten.",
		Edits: []Edit{{attestEngineGo, `		v.ahead = append(v.ahead, s) // one of those held, so they are as few
`, `		_ = v
`}},
	},
	{
		Name: "attest-early-votes-unbounded", Breaks: "The number of statements kept about future heads is unbounded.",
		Edits: []Edit{{attestEngineGo, `	v.ahead = slices.DeleteFunc(v.ahead, func(o Signed) bool { return o.Statement == s.Statement })
`, `	_ = v
`}},
	},
	{
		Name: "attest-votes-unbounded", Breaks: "The number of statements kept is unbounded.",
		Edits: []Edit{{attestEngineGo, `	if len(v.held) == kept {`, `	if false {`}},
	},
	{
		Name: "attest-votes-never-forgotten", Breaks: "Votes stay when their statements are forgotten.",
		Edits: []Edit{{attestEngineGo, `		e.drop(v.held[0])
`, ``}},
	},
	{
		Name: "attest-old-votes-refused", Breaks: "Once a Byzantine voter has signed large heads, its vote on a smaller one no longer counts where others need it.",
		Edits: []Edit{{attestEngineGo, `	if had {
		return false
	}
	e.votes`, `	if held := e.voters[s.Voter].held; had || len(held) == kept && s.Head.Size < held[0].Head.Size {
		return false
	}
	e.votes`}},
		Unseen: "few schedules have a node that only this vote helps",
	},
	{
		Name: "attest-nothing-repeated", Breaks: "Nothing is resent.",
		Edits: []Edit{{attestEngineGo, `		e.repeat()
`, ``}},
	},
	{
		Name: "attest-final-not-repeated", Breaks: "A final statement is sent only once.",
		Edits: []Edit{{attestEngineGo, `		m.Statements = append(m.Statements, e.final)
`, ``}},
	},
	{
		Name: "attest-seen-not-repeated", Breaks: "A seen statement is sent only once.",
		Edits: []Edit{{attestEngineGo, `		m.Statements = append(m.Statements, e.seen)
`, ``}},
	},
	{
		Name: "attest-certificates-kept", Breaks: "A node does not send the certificate of its attested head on request.",
		Edits: []Edit{{attestEngineGo, `		out = append(out, e.attested.Statements()...)
`, ``}},
	},
	{
		Name: "attest-answers-answered", Breaks: "Every repeated statement gets a response, even one that is itself in a response.",
		Edits: []Edit{{attestEngineGo, `		return errRepeated
`, `		e.Asked(s.Voter)
		return errRepeated
`}},
	},
	{
		Name: "attest-evidence-not-shown", Breaks: "Nodes with different logs do not tell each other who signed theirs.",
		Edits: []Edit{{attestGuiltGo, `			out = append(out, *v.here)
`, `			_ = v.here
`}},
	},
	{
		Name: "attest-evidence-of-any-log", Breaks: "Nodes with different logs exchange a voter's largest head, whichever log it belongs to.",
		Edits: []Edit{{attestGuiltGo, `		if v.here != nil {
			out = append(out, *v.here)
`, `		if len(v.held) > 0 {
			out = append(out, v.held[len(v.held)-1])
`}},
	},
	{
		Name: "attest-shorter-logs-not-told", Breaks: "A node shows evidence only where its own log proves that the other's differs.",
		Edits:  []Edit{{attestGuiltGo, `v.off != nil || len(v.ahead) > 0`, `v.off != nil`}},
		Unseen: "mostly the longer log's node has signed a head that shows it",
	},
	{
		Name: "attest-guilt-once-more", Breaks: "A voter's equivocation is reported repeatedly.",
		Edits: []Edit{{attestGuiltGo, `		v.guilty = true
`, ``}},
	},
	{
		Name: "attest-guilt-by-order", Breaks: "Only a voter that signs this log after the other is reported as equivocating.",
		Edits: []Edit{{attestGuiltGo, `	if v.here != nil {
		e.accuse(v, *v.here)
	}
`, ``}},
	},
	{
		Name: "attest-guilt-of-one-log", Breaks: "Two heads of one log prove that a voter equivocated.",
		Edits: []Edit{{attestGuiltGo, ` || a.Head.Root == g.Root {`, ` {`}},
	},
	{
		Name: "attest-guilt-unproven", Breaks: "The verifier does not check that the larger log had the root that an equivocation proof names.",
		Edits: []Edit{{attestGuiltGo, `	if err := Extends(b.Head, Head{a.Head.Size, g.Root}, g.Proof); err != nil {`, `	if err := Extends(b.Head, Head{a.Head.Size, g.Root}, g.Proof); err != nil && a.Head.Size == 0 {`}},
	},
	{
		Name: "attest-guilt-of-two", Breaks: "Statements of two voters prove that one of them equivocated.",
		Edits: []Edit{{attestGuiltGo, `	if a.Voter != b.Voter || a.View`, `	if a.View`}},
	},
	{
		Name: "attest-certificate-too-small", Breaks: "Verifiers accept a proof with fewer signatures than a quorum.",
		Edits: []Edit{{attestCertificateGo, `	if len(c.Votes) != v.Q() {`, `	if len(c.Votes) <= v.F() {`}},
	},
	{
		Name: "attest-certificate-of-one", Breaks: "Verifiers count one signature several times.",
		Edits: []Edit{{attestCertificateGo, `c.Votes[i-1].Voter >= s.Voter {`, `c.Votes[i-1].Voter > s.Voter {`}},
	},
	{
		Name: "attest-signature-without-kind", Breaks: "A signature does not cover the statement's kind, so a seen statement serves as a final one.",
		Edits: []Edit{{attestStatementGo, `	return append(b, byte(s.Kind))`, `	return b`}},
	},
	{
		Name: "attest-signature-without-generation", Breaks: "A signature does not cover the generation.",
		Edits: []Edit{{attestStatementGo, `	b = binary.BigEndian.AppendUint64(b, s.View.Generation)
`, ``}},
		Unseen: "no schedule has a second generation",
	},
	{
		Name: "attest-signature-without-root", Breaks: "A signature does not cover the root.",
		Edits: []Edit{{attestStatementGo, `	b = append(b, s.Head.Root[:]...)
`, ``}},
	},
	{
		Name: "attest-host-sends-before-storing", Breaks: "Statements are sent before they are stored, and the node crashes in between.",
		Edits: []Edit{{attestHostGo, `	v.journal.store(m, v.proof)
`, `	if c == nil || c.Stage == 0 {
		v.journal.store(m, v.proof)
	}
`}},
	},
	{
		Name: "attest-host-follows-any-leader", Breaks: "After a crash, a Byzantine leader may replace entries whose heads were signed.",
		Edits: []Edit{{attestHostGo, `other.has(floor) && r.Now < r.settle {`, `r.Now < r.settle {`}},
	},
}
