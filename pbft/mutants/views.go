package main

const (
	signingCheckpointsGo = "internal/rules/views/signing/checkpoints.go"
	signingCopiesGo      = "internal/rules/views/signing/copies.go"
	signingFreshGo       = "internal/rules/views/signing/fresh.go"
	signingJournalGo     = "internal/rules/views/signing/journal.go"
	signingMachineGo     = "internal/rules/views/signing/machine.go"
	signingReceiveGo     = "internal/rules/views/signing/receive.go"
	signingResetGo       = "internal/rules/views/signing/reset.go"
	signingStatementsGo  = "internal/rules/views/signing/statements.go"
	signingViewGo        = "internal/rules/views/signing/view.go"
	signingVoteGo        = "internal/rules/views/signing/vote.go"
	viewsCommitsGo       = "internal/rules/views/commits.go"
	viewsDeadlineGo      = "internal/rules/views/deadline.go"
	viewsResetGo         = "internal/rules/views/reset.go"
	viewsStatusGo        = "internal/rules/views/status.go"
)

// resets are mistakes in package internal/rules/views, or in how it uses package attest. Their
// names begin with "views-", and package internal/rules/views/sim plays them.
var resets = []Mutant{
	{
		Name: "views-attested-by-seen", Breaks: "A certificate of seen statements from another node counts as a checkpoint.",
		Edits: []Edit{{signingCheckpointsGo, `		case s.Kind == attest.Seen:
`, `		case s.Kind == attest.Seen:
			m.prove(certificate(signed[from : i+1]))
`}},
	},
	{
		Name: "views-store-of-certified-heads", Breaks: "A node makes its own log final as far as it is certified.",
		Edits: []Edit{{signingViewGo, `		if r.Attested != nil {
			m.attest(r.Attested, m.last)`, `		if c := higher(r.Attested, m.engine.Certified()); c != nil {
			m.attest(c, m.last)`}},
	},
	{
		Name: "views-quorum-f+1", Breaks: "f+1 signatures in a message are a certificate.",
		Edits: []Edit{{signingCheckpointsGo, `q, from := m.epoch.Voters.Q(), 0`, `q, from := m.epoch.Voters.F()+1, 0`}},
	},
	{
		Name: "views-unverified-statements-count", Breaks: "After a statement that needs no verifying, the certificates of its message count unverified.",
		Edits: []Edit{{signingReceiveGo, `	forked := m.diverged > 0
`, `	if len(a.Statements) > 0 && m.covered(a.Statements[0].Statement) {
		m.collect(a.Statements)
	}
	forked := m.diverged > 0
`}},
	},
	{
		Name: "views-start-from-f+1-reports", Breaks: "A start needs f+1 reports.",
		Edits: []Edit{{signingStatementsGo, `if len(s.Reports) != v.Q() ||`, `if len(s.Reports) <= v.F() ||`}},
	},
	{
		Name: "views-start-from-no-reports", Breaks: "A start without reports is valid.",
		Edits: []Edit{{signingStatementsGo, `	if len(s.Reports) != v.Q() || !slices.ContainsFunc(s.Reports, func(r Report) bool { return r.Highest == s.Base }) {`,
			`	if len(s.Reports) > 0 && (len(s.Reports) != v.Q() || !slices.ContainsFunc(s.Reports, func(r Report) bool { return r.Highest == s.Base })) {`}},
	},
	{
		Name: "views-start-counts-a-report-twice", Breaks: "Copies of one report are a quorum.",
		Edits: []Edit{{signingStatementsGo, `s.Reports[i-1].Voter >= r.Voter`, `s.Reports[i-1].Voter > r.Voter`}},
	},
	{
		Name: "views-start-of-unsigned-reports", Breaks: "The signatures of a start's reports are not verified.",
		Edits: []Edit{{signingStatementsGo, `		if err := r.checkSignature(v); err != nil {
			return err
		}
	}
`, `	}
`}},
	},
	{
		Name: "views-start-below-a-report", Breaks: "A start's base may be any of its reports, not only the highest.",
		Edits: []Edit{{signingStatementsGo, ` || r.Highest.Outranks(s.Base) {`, ` {`}},
	},
	{
		Name: "views-base-without-certificate", Breaks: "The certificate of a report or a base is not verified.",
		Edits: []Edit{{signingStatementsGo, `	return v.Check(c)`, `	return nil`}},
	},
	{
		Name: "views-ranks-by-size", Breaks: "A start ranks its reports by size alone.",
		Edits: []Edit{
			{signingStatementsGo, `if r.Highest.Outranks(s.Base) {`, `if r.Highest.Head.Size > s.Base.Head.Size {`},
			{signingStatementsGo, ` || r.Highest.Outranks(s.Base) {`, ` || r.Highest.Head.Size > s.Base.Head.Size {`},
		},
	},
	{
		Name: "views-certificate-not-journaled", Breaks: "After a restart a voter does not know the certificate on which its last final rests.",
		Edits: []Edit{{signingJournalGo, `	c := j.Proof
`, `	var c *attest.Certificate
`}},
	},
	{
		Name: "views-seen-not-journaled", Breaks: "The journal leaves out seen.",
		Edits: []Edit{{signingJournalGo, `	if j.Seen != nil {
		out`, `	if j.Seen != nil && false {
		out`}},
	},
	{
		Name: "views-final-not-journaled", Breaks: "The journal leaves out final.",
		Edits: []Edit{{signingJournalGo, `	if j.Final != nil {
		out`, `	if j.Final != nil && false {
		out`}},
	},
	{
		Name: "views-report-not-journaled", Breaks: "The journal leaves out the report.",
		Edits: []Edit{{signingJournalGo, `	if j.Report != nil {
		out`, `	if j.Report != nil && false {
		out`}},
	},
	{
		Name: "views-start-not-journaled", Breaks: "The journal leaves out the start.",
		Edits: []Edit{{signingJournalGo, `	if j.Start != nil {
		out`, `	if j.Start != nil && false {
		out`}},
	},
	{
		Name: "views-statement-sent-before-sync", Breaks: "Seen and final are sent before the journal is durable.",
		Edits: []Edit{{signingVoteGo, `		signed = append(signed, v)
`, `		signed = append(signed, v)
		m.broadcast(Message{Attest: &attest.Message{View: m.view, Statements: []attest.Signed{v.Signed()}}})
`}},
	},
	{
		Name: "views-report-sent-before-sync", Breaks: "A report is sent before the journal is durable.",
		Edits: []Edit{{signingResetGo, `!m.stored(Journal{Report: r})`, `r == nil`}},
	},
	{
		Name: "views-start-sent-before-sync", Breaks: "A start is sent before the journal is durable.",
		Edits: []Edit{{signingReceiveGo, `m.stored(Journal{Start: m.journal.Start}):`, `m.journal.Start != nil:`}},
	},
	{
		Name: "views-signs-after-a-report", Breaks: "A voter that has reported continues to sign in its view.",
		Edits: []Edit{{signingVoteGo, `!m.left && m.Promised() == m.view.Generation &&`, `!m.left &&`}},
	},
	{
		Name: "views-reports-the-base", Breaks: "A report names the view's base, not the highest certificate.",
		Edits: []Edit{{signingResetGo, `NewReport(m.epoch, generation, m.top)`, `NewReport(m.epoch, generation, Journal{Start: m.journal.Start}.Highest())`}},
	},
	{
		Name: "views-closes-with-the-base", Breaks: "The closing report of a recovery names the view's base.",
		Edits: []Edit{{signingJournalGo, `NewReport(e, Closed, j.Highest())`, `NewReport(e, Closed, Journal{Start: j.Start}.Highest())`}},
	},
	{
		Name: "views-adopts-an-older-generation", Breaks: "A node adopts any start of another generation.",
		Edits: []Edit{{signingResetGo, `s.View.Generation <= m.view.Generation || s.View.Generation < m.floor {`, `s.View.Generation == m.view.Generation {`}},
	},
	{
		Name: "views-leaves-its-fork", Breaks: "A voter that has dropped its fork signs the larger log in the same view.",
		Edits: []Edit{
			{signingViewGo, `	if m.engine != nil && !m.closed {
		m.leave()
`, `	if m.engine != nil && !m.closed && m.HasKey() {
		m.left = false
		m.run(attest.Config{Self: m.epoch.Self, Base: attest.Entry{Head: m.FinalHead()}, Restored: attest.Restored{Seen: m.journal.Seen}})
`},
			{attestEngineGo, `		} else if root != s.Head.Root {`, `		} else if root != s.Head.Root && false {`},
			{attestEngineGo, `|| reached && root != s.Head.Root {`, `|| reached && root != s.Head.Root && false {`},
		},
	},
	{
		Name: "views-refuses-votes-of-equivocators", Breaks: "A start is refused if an equivocating voter has signed its base's certificate.",
		Edits: []Edit{
			{signingMachineGo, `	superseded bool `, `	blamed     uint64
	superseded bool `},
			{signingViewGo, `		for _, g := range r.Guilt {
`, `		for _, g := range r.Guilt {
			m.blamed |= 1 << g.Smaller.Voter
`},
			{signingResetGo, `	for i := range s.Reports {
`, `	for i := 0; s.Certificate != nil && i < len(s.Certificate.Votes); i++ {
		if m.blamed>>s.Certificate.Votes[i].Voter&1 == 1 {
			return nil
		}
	}
	for i := range s.Reports {
`},
		},
	},
	{
		Name: "views-base-not-signed-anew", Breaks: "The voters do not sign a view's base, only what follows it.",
		Edits: []Edit{{attestEngineGo, `	case e.seen.Head.Size == 0:
		return e.cfg.Base
`, `	case e.last.Head == e.cfg.Base.Head && e.cfg.View.Generation > 0:
		return Entry{}
	case e.seen.Head.Size == 0 && e.cfg.View.Generation == 0:
		return e.cfg.Base
`}},
	},
	{
		Name: "views-epoch-opened-by-a-certificate", Breaks: "A certificate of the closing entry opens the next epoch.",
		Edits: []Edit{{signingViewGo, `		if r.Attested != nil {
`, `		if c := m.engine.Certified(); c != nil && m.last.Last && c.Head == m.last.Head {
			m.attest(c, m.last)
		}
		if r.Attested != nil {
`}},
	},
	{
		Name: "views-epoch-opened-by-the-new-voters", Breaks: "A node with a closing entry in its log takes a message of the next epoch as proof of it.",
		Edits: []Edit{{signingReceiveGo, `	case view.Epoch > m.view.Epoch:
`, `	case view.Epoch > m.view.Epoch:
		if m.last.Last && !m.closed && m.attested != nil {
			m.closed, m.ready.Attested, m.ready.Closed = true, m.attested, true
		}
`}},
	},
	{
		Name: "views-signs-past-the-closing-entry", Breaks: "The old voters sign entries of the next epoch.",
		Edits: []Edit{
			{signingViewGo, `	if !m.last.Last && entry`, `	if entry`},
			{attestEngineGo, `	if e.last.Last || entry`, `	if entry`},
		},
	},
	{
		Name: "views-restored-journal-signs-unasked", Breaks: "A starting voter signs before a quorum has reported which of its statements they hold.",
		Edits: []Edit{{signingCopiesGo, `count >= m.epoch.Voters.Q()`, `count >= 1`}},
	},
	{
		Name: "views-restored-journal-ignores-reminders", Breaks: "A voter continues to sign although a status shows a statement that its journal lacks.",
		Edits: []Edit{{signingCopiesGo, `m.HasKey() && m.journal.lacks(own.Statement) {`, `m.HasKey() && m.journal.lacks(own.Statement) && false {`}},
	},
	{
		Name: "views-restored-journal-ignores-checkpoints", Breaks: "A voter continues to sign although a fetched checkpoint has a signature that its journal lacks.",
		Edits: []Edit{{signingCheckpointsGo, `		m.checkOwnVote(c)
`, ``}},
		Unseen: "a status reminds the voter sooner",
	},
	{
		Name: "views-stop-for-one-generation", Breaks: "A stop or a promise counts for its own generation only, not for those before it.",
		Edits: []Edit{{viewsResetGo, `		t.stops[i], t.promises[i] = max(s.Stop, s.Promised), s.Promised
`, `		if stop := max(s.Stop, s.Promised); stop <= m.Promised()+1 {
			t.stops[i], t.promises[i] = stop, s.Promised
		}
`}},
	},
	{
		Name: "views-f-stops-are-joined", Breaks: "A voter joins the stops of f others, not f+1.",
		Edits: []Edit{
			{viewsResetGo, `kthHighest(t.stops, v.F()+1) <= promised {`, `kthHighest(t.stops, v.F()) <= promised {`},
			{viewsResetGo, `joined := kthHighest(t.stops, v.F()+1);`, `joined := min(promised+1, kthHighest(t.stops, v.F()));`},
		},
	},
	{
		Name: "views-waits-for-any-coordinator", Breaks: "Voters wait for a start forever.",
		Edits: []Edit{{viewsResetGo, `		m.awaiting += elapsed
`, `		m.awaiting = 0
`}},
	},
	{
		Name: "views-overload-never-backs-off", Breaks: "Resets that do not help are repeated at the same pace.",
		Edits: []Edit{{viewsDeadlineGo, `d.set(min(2*d.limit, MaxDeadline))`, `d.set(d.limit)`}},
	},
	{
		Name: "views-starved-follower-never-asks", Breaks: "An idle voter does not ask for what others have attested without it.",
		Edits: []Edit{{viewsStatusGo, `m.signer.Running() && m.Idle() {`, `m.signer.Running() && false {`}},
	},
	{
		Name: "views-waits-for-the-losing-start", Breaks: "A node that has adopted the losing one of two starts continues to fetch its base.",
		Edits:  []Edit{{signingCheckpointsGo, `return c != nil && c.View == m.view &&`, `return c != nil && false &&`}},
		Unseen: "few schedules have two starts with different bases",
	},
	{
		Name: "views-read-forgets-a-contradiction", Breaks: "A linearizable read ignores a checkpoint that contradicts this node's log.",
		Edits:  []Edit{{signingFreshGo, `higher(m.top, m.shown)`, `higher(m.top, m.proven)`}},
		Unseen: "few schedules have a read on the losing side of a fork",
	},
	{
		Name: "views-read-in-a-closed-epoch", Breaks: "Voters that have the closing entry answer linearizable reads for the old epoch.",
		Edits:  []Edit{{signingFreshGo, `m.engine == nil || m.last.Last {`, `m.engine == nil {`}},
		Unseen: "it needs a partition between a closing entry's signatures and its checkpoint",
	},
	{
		Name: "views-applies-on-append-when-elected", Breaks: "A follower of an elected leader applies on append.",
		Edits: []Edit{{viewsCommitsGo, `!fixed || last <= commit`, `last <= commit`}},
	},
	{
		Name: "views-assumed-commit-is-shown", Breaks: "A follower shows what it has applied on append as ordered.",
		Edits: []Edit{{viewsCommitsGo, `return min(index, c.told)`, `return index`}},
	},
	{
		Name: "views-assumed-commit-is-forgotten", Breaks: "A follower does not note which commit index it has assumed.",
		Edits: []Edit{{viewsCommitsGo, `c.assumed = max(c.assumed, last)`, ``}},
	},
	{
		Name: "views-append-counts-as-commit", Breaks: "A follower takes the end of an append for the leader's commit index.",
		Edits: []Edit{{viewsCommitsGo, `max(c.told, min(commit, last))`, `max(c.told, last)`}},
	},
	{
		Name: "views-commit-beyond-the-append", Breaks: "A leader's commit index counts for entries that its append has not matched.",
		Edits:  []Edit{{viewsCommitsGo, `max(c.told, min(commit, last))`, `max(c.told, commit)`}},
		Unseen: "a simulated append has the leader's whole log",
	},
	{
		Name: "views-refused-append-is-assumed", Breaks: "A refused append hides commits up to its end.",
		Edits:  []Edit{{viewsCommitsGo, `c.assumed = min(c.assumed, index)`, ``}},
		Unseen: "a simulated append has the leader's whole log",
	},
	{
		Name: "views-assumed-commit-is-announced", Breaks: "A follower that is elected announces the commit index that it has assumed.",
		Edits:  []Edit{{"internal/rules/views/sim/commits.go", `leader.commits.True(leader.commit)`, `leader.commit`}},
		Unseen: "few schedules elect a leader in a view that had a fixed one",
	},
	{
		Name: "views-applies-before-the-sync", Breaks: "A follower applies and signs entries that a crash takes from its Raft log.",
		Edits: []Edit{{"internal/rules/views/sim/raft.go", `		p.raft = tip // whatever the crash: the leader has counted this member
`, `		if p.fixed {
			r.apply(p, tip, true)
		}
		p.raft = tip
`}},
	},
}
