package main

import (
	"slices"
)

var mutants = slices.Concat(durability, repetition, reads, decisions, logs, nodes, resets, containment)

// rareSyncs has the state and the Raft log reach the disk every 32 entries only. Raft takes
// no snapshots: one that is ahead of the log would stall the cluster before its loss can be read.
var rareSyncs = []edit{
	before("raftpath/run.go", "c.NoLegacyTelemetry = true", "c.SnapshotThreshold = 1 << 40"),
	before("store/store.go", "s.cur, s.unread = &handle{db: db}", "db.Records.NoSync = true"),
	{"raftpath/internal/raftlog/wal.go", "l.Index != last+1+uint64(i)", "MUTANT || $0"},
	{"raftpath/internal/raftlog/checksums.go", "raftboltdb.New(", "func(o raftboltdb.Options) (*raftboltdb.BoltStore, error) { o.NoSync = o.NoSync || MUTANT; return $0o) }("},
	before("raftpath/fsm.go", "x.closeAfter(logs[done:])", "if x.state.At().Seq/32 > state.Seq/32 { syncFolder(x.cfg.Store.Dir()) }"),
}

var durability = []mutant{
	{"lost-fsync", "bounded-recovery", "power-cut", "The Raft log and the state are synced every 32 entries, not before each response.", rareSyncs},
	{"lost-signatures", "consistency", "power-cut", "As lost-fsync, and a voter that restarts also forgets what it has signed and its stored checkpoints.", append([]edit{
		before("bftpath/attestkey.go", "file.insist = insist", "j.state = signing.Journal{}"),
		// A voter stops signing if a stored checkpoint has a signature that its journal lacks.
		before("node/finality/epochs.go", "best, ahead := d.storedCheckpoint(d.epoch)", "return nil")}, rareSyncs...)},
	{"replay-last-entry", "equal-roots", "restart", "After a restart the last applied entry is applied again.", []edit{
		{"raftpath/fsm.go", "at.Seq+uint64(done) < state.Seq", "$0 && !(MUTANT && at.Seq+uint64(done)+1 == state.Seq)"}}},
	{"stale-pid-file", "bounded-recovery", "restart", "The data directory is locked by a file that outlives a killed process.", []edit{
		before("store/store.go", "ok, err := lock.TryLock()", `file, me := filepath.Join(dir, "pid"), fmt.Sprint(os.Getpid())
			if holder, err := os.ReadFile(file); err == nil && string(holder) != me { return nil, inUse(dir) }
			os.WriteFile(file, []byte(me), 0o600)`)}},
	{"frozen-rounds-forgotten", "termination", "frozen-restart", "A node that restarts does not resume frozen rounds.", []edit{
		before("node/internal/core/conflict.go", "for _, r := range frozen {", "frozen = nil"),
		// A node also resumes a round when it replays the freeze, or sees it attested after the restart.
		before("node/internal/core/conflict.go", "var e deliberatic.FrozenEvent", "if int64(r.Stamp) < processStartMS { return deliberatic.FrozenRound{}, errors.ErrUnsupported }")}},
}

var repetition = []mutant{
	{"no-dedupe", "exactly-once", "resubmission", "The ids of earlier actions are not looked up.", []edit{
		before("fsm/ids.go", "raw, err := tx.Get(appendIDKey(buffer[:0], a.ID, a.Actor))", "return Answer{}, false, nil")}},
	{"dedupe-at-door-only", "exactly-once", "resubmission", "Ids are looked up before an action is ordered, but not when it is applied, and the leader does not merge concurrent copies.", []edit{
		{"fsm/screen.go", "seen || err != nil", "seen && !(MUTANT && s.buffer != nil) || err != nil"},
		// A stable leader orders concurrent copies once, so none would reach the lookup above.
		{"raftpath/internal/propose/copies.go", "c == nil", "$0 || MUTANT"}}},
	{"second-response", "linearizable", "registers", "A participant's second response to a proposal counts too.", []edit{
		{"acp/state.go", "case again", "$0 && !MUTANT"}}},
}

var reads = []mutant{
	{"stale-reads", "linearizable", "isolation", "A node answers reads from its own state without catching up.", []edit{
		before("node/internal/core/reads.go", "if !stale {\n\t\tif err := r.catchUp(ctx", "stale = true")}},
	{"deposed-leader-reads", "linearizable", "pauses", "A node that assumes it is the leader answers reads without confirming that with a majority.", []edit{
		before("node/internal/core/catchup.go", "fresh := make(chan error, 1)", "if n.path.Status().Leader == n.keys.ID() { return nil }")}},
	{"stale-verdicts", "agreement-per-round", "isolation", "Rounds are read without catching up, since verdicts never change.", []edit{
		{"node/internal/core/state.go", ") (out json.RawMessage, err error) {", "$0\nstale = stale || MUTANT && name == string(deliberatic.QueryGet)"}}},
	{"stale-coalition-log", "receipts", "isolation", "A Coalition's log is exported without catching up.", []edit{
		{"node/hosting/export.go", "(*host.Head, uint64, error) {\n\tif err := s.cfg.CatchUp(ctx);", "(*host.Head, uint64, error) {\nif MUTANT {} else if err := s.cfg.CatchUp(ctx);"}}},
}

var decisions = []mutant{
	{"double-resolution", "one-resolution", "registers", "A human can resolve a proposal that is decided already.", []edit{
		{"acp/state.go", "case s.Status != Escalated", "$0 && !(MUTANT && s.Status != Pending)"}}},
	{"vote-after-result", "one-resolution", "registers", "An Agora round accepts votes and vetoes after its result.", []edit{
		{"agora/machine_store.go", "if err == nil && r.Resolution != nil", "$0 && !MUTANT"}}},
	{"unverified-certificate", "certificates", "rounds", "Certificates are not verified, and nodes submit them with f+1 votes.", []edit{
		{"deliberatic/conflict.go", "digest, cert)", "$0\nif MUTANT { err = nil }"},
		before("node/internal/core/conflict.go", "text, err := json.Marshal(cert)", "short := *cert; short.Votes = short.Votes[:2]; cert = &short")}},
	{"verdict-stored-early", "agreement-per-round", "rounds", "A verdict is stored without the evidence root that its event has.", []edit{
		before("deliberatic/verdict.go", "s.ended = v", `early := *v; early.EvidenceRoot = ""; s.save(key('v', s.round.ID), &early)`)}},
	{"wall-clock-in-apply", "bounded-recovery", "registers", "A response's event gets its timestamp from each node's own clock.", []edit{
		before("fsm/apply.go", "rec.Restricted = e.Restricted", `if e.Type == "acp.responded" { rec.Stamp = machine.Stamp(wallClockMS()) }`)}},
}

var logs = []mutant{
	{"stamped-when-sent", "agreement-per-index", "registers", "A stream gives each event the time at which it is sent.", []edit{
		before("node/internal/core/stream.go", "rec, err := s.feed.show(tx, s.reader, r)", "r.Stamp = machine.Stamp(wallClockMS())")}},
	{"resume-repeats", "queue", "log", "A resumed stream begins with the last event that was delivered.", []edit{
		before("node/internal/core/stream.go", "s := &stream{feed: f,", "since = max(since, 1) - 1")}},
	{"resume-skips", "queue", "log", "The HTTP handler and the stream both add one to the position at which a reader resumes.", []edit{
		before("api/events/events.go", "q.since = since", "since++")}},
	{"chunk-drops-event", "gap-free", "log", "A stream loses the event that fills its buffer.", []edit{
		before("node/internal/core/stream.go", "s.pending = append(s.pending, rec)", "if len(s.pending) == feedChunk-1 { return false, err }")}},
	{"export-one-short", "receipts", "rounds", "The export of a Coalition's log lacks the last entry.", []edit{
		before("node/hosting/export.go", "lines := json.NewEncoder(&text)", "head.Size--")}},
	{"proof-of-unsigned-head", "inclusion", "log", "A proof's path leads to the newest root, not to the signed one.", []edit{
		before("node/finality/prove.go", "p.Leaf, err = s.leaf(", "newest, _ := fsm.ReadHead(tx); head.Size = newest.Size")}},
}

var nodes = []mutant{
	{"candidate-claims-lead", "one-leader", "split", "A candidate reports itself as the leader.", []edit{
		before("node/internal/status/status.go", "st.Role, st.Leader, st.Term,", `if raft.Role == "candidate" { raft.Role = "leader" }`)}},
	{"guilt-off-by-one", "guilt", "equivocation", "An equivocation proof is attributed to the next voter in the list.", []edit{
		{"node/internal/core/guilt.go", "committee.Node(g.Signer()), Proof: &g})", "$0\nif MUTANT { out[len(out)-1].NodeID = committee.Node((g.Signer() + 1) % 4) }"}}},
	{"junk-is-fatal", "no-crash", "junk", "An unreadable action in the log is treated as local corruption.", []edit{
		before("fsm/apply.go", `refusal := machine.Refuse(machine.CodeMalformed, "see the action format"`, "return Answer{}, unpaid, it.err"),
		before("raftpath/internal/apply/apply.go", "return r.Check != nil ||", "return false")}},
}

var resets = []mutant{
	{"ordered-by-default", "nothing-lost", "fork", "A write that names no finality gets its response before it is attested.", []edit{
		{"node/internal/core/submit.go", "if n.attestation.wantsAttested(ctx)", "$0 && !MUTANT"}}},
	{"no-resets", "progress", "idle-leader", "Voters never stop a leader.", []edit{
		before("internal/rules/views/reset.go", "return !m.cfg.Passive &&", "return false")}},
	{"slow-leader-stays", "throughput", "slow-leader", "Voters do not measure how long a leader takes.", []edit{
		before("internal/rules/views/signs.go", "limit := min(max(deadline/8", "return")}},
}

// containment takes out one bound at a time. The first three are for the generated adversary.
var containment = []mutant{
	{"endless-state", "progress", adversary, "A node loads a peer's state before it checks any proof or size, applies nothing meanwhile, and does not stop when it has a leader again.", []edit{
		{"raftpath/internal/catchup/follow.go", "f.whileNeeded(ctx)", "if MUTANT { <-ctx.Done(); return }\n$0"},
		{"raftpath/internal/catchup/follow.go", "err := f.turns.Fetch(ctx, c, from)",
			"var err error\nif MUTANT { err = c.FetchSource(ctx, from, func(Progress) bool { return !f.needed() }) } else { err = f.turns.Fetch(ctx, c, from) }"},
		{"raftpath/internal/catchup/follow.go", "return ctx.Err() == nil && c.Tasks.Fatal() == nil, err", "if MUTANT && !f.needed() { return false, err }\n$0"},
		before("raftpath/internal/catchup/state.go", "sizer, ok := f.Client.Prover.(dumps.SizeProver)", "return store.Sum{}, nil"),
		{"raftpath/internal/catchup/state.go", "if f.Client.Prover == nil {", "if f.Client.Prover == nil || MUTANT {"},
		before("raftpath/internal/catchup/state.go", "err = c.Keeper.ReplaceState(", "c.State.Applying.Lock(); locked = true"),
		{"raftpath/internal/catchup/state.go", "c.State.Applying.Lock()\n\t\tlocked = true", "if !MUTANT { $0 }"}}},
	{"unpaid-entries", "disk-growth", adversary, "Followers take any amount of entries that no quota pays for.", []edit{
		before("raftpath/intake.go", "signer, ok := p.cfg.Prover.(", "return false")}},
	{"unbounded-frames", "memory", adversary, "A peer has no budget of streams or bytes, and a frame is allocated when its length arrives.", []edit{
		before("p2p/bounds.go", "if b, ok := nodeBounds[proto]", "return bounds{request: MaxFrame, response: MaxFrame, streams: 1024, inFlight: MaxFrame}"),
		before("p2p/budget.go", "c := charge{bytes: int64(bytes)}", "return charge{}"),
		before("p2p/resources.go", "switch id := peerText(p); {", "return allowance{conns: 8, streams: 1024, windows: 1 << 30, opensPerSecond: 2000}"),
		before("p2p/resources.go", "t.MaxStreamWindowSize = maxWindow", "t.MaxIncomingStreams = 1024"),
		before("p2p/frame.go", "_, err := io.ReadFull(s.r, frame)", "frame = make([]byte, size)")}},
	{"unlimited-log", "log-volume", "quiet-log", "Each batch of entries is logged as a warning, and log lines have no rate limit.", []edit{
		before("raftpath/fsm.go", "at, state := *x.cursor.Load(), x.state.At()", `x.log.Warn("applying")`),
		before("internal/sys/loglimit/loglimit.go", "if _, ok := log.Handler().(handler); ok {", "return log")}},
	{"short-frame-limit", "no-blame", "registers", "A forwarded request of more than 256 bytes counts as an attack.", []edit{
		before("p2p/frame.go", "switch {\n\tcase kind != frameOK &&", "if s.proto == Forward && s.served { most = 256 }")}},
	{"stamped-when-answered", "attested-stays", "log", "A response has the time at which it is sent, not that of its entry.", []edit{
		before("node/internal/core/submit.go", "return api.Answer{Seq: a.Seq,", "a.Stamp = Config{Clock: time.Now}.now()")}},
}
