// Package feature is the table of what each version of the state machine has changed.
//
// Each constant is the first version that has its feature, and its comment names the packages with the rule:
//
//	if s.Version >= feature.ChargeOnce { … }
//
// So `git grep feature.ChargeOnce` finds every branch. A struct tag cannot name a constant, so the later fields of
// a body carry the number itself, as since:"4". The number of a released feature never changes, because old
// entries are replayed under their own rules.
package feature

// Latest is the newest version of the state machine. It grows with each release, so a rule must never compare with it.
const Latest = 6

// OldestServed is the oldest version under which a node serves clients. The earlier ones remain only to replay logs.
// A cluster at one of them switches to this version by itself, with an action that they have for that purpose.
const OldestServed = 5

// Version 2, of release 0.3.0.
const (
	// ZIP215: fsm verifies actions by ZIP-215, which allows batches, and not by the strict rules of Ed25519.
	ZIP215 = 2
	// UnicodeDomains: machine/schema accepts characters beyond ASCII in domains.
	UnicodeDomains = 2
	// OperatorChanges: membership and registry add, retire and re-key operators, and keep spare keys.
	OperatorChanges = 2
	// ApprovedChanges: membership has changes that wait for a quorum of operators, and can be cancelled.
	ApprovedChanges = 2
	// Recovery: membership recovers from a lost quorum.
	Recovery = 2
	// ClusterAliases: membership accepts the names that release 0.1.0 gave its actions.
	ClusterAliases = 2
	// SecondaryKeys: registry has sign-in links, devices and delegated keys.
	SecondaryKeys = 2
	// Retention: retention archives and erases decisions.
	Retention = 2
	// Takeover: takeover lets the retry of a tool call continue its decision.
	Takeover = 2
	// EscalatedCallsExpire: in acp, an escalated tool call expires.
	EscalatedCallsExpire = 2
	// RoundIDs: agora finds a round by its id, and indexes the rounds.
	RoundIDs = 2
	// SharedWeight: deliberatic shares an author's weight among its arguments, and has track records, declines and
	// turnout.
	SharedWeight = 2
	// DocumentFormats: bounce has formats, and removes or rejects what a model puts around a document. Earlier runs
	// have the rules 0.
	DocumentFormats = 2
	// Packs: coalition/host installs packs, binds charters to them, and writes lessons.
	Packs = 2
	// HostedSeats: coalition/host keeps the keys and vaults of hosted participants.
	HostedSeats = 2
	// Rooms: coalition/host has rooms and their pictures.
	Rooms = 2
	// Enrollment: coalition/host enrolls businesses, machines and edge adapters.
	Enrollment = 2
	// ModelBudget: coalition/host charges model calls to a budget.
	ModelBudget = 2
	// CoalitionDetails: coalition/host shows goals, deadlines, descriptions of tasks and unused offers.
	CoalitionDetails = 2
	// SlackWebhooks: webhook posts to Slack and Mattermost.
	SlackWebhooks = 2
)

// Version 3, of release 0.4.0.
const (
	// FixedLeader: in node/finality, a view's coordinator leads it, and only a reset replaces that leader.
	FixedLeader = 3
	// SignedSizes: every node signs the sizes of its snapshots, so node/finality can require that.
	SignedSizes = 3
	// ClockReports: clock and fsm set cluster time back when a quorum of voters reports earlier clocks.
	ClockReports = 3
	// Succession: membership accepts a genesis that names the cluster from which it was restored.
	Succession = 3
	// Renewal: membership lets a voter that does not sign begin again.
	Renewal = 3
	// Revocation: in registry, the end of a key reaches the keys and webhooks that came from it, and
	// roster.NeedsPrimary is enforced.
	Revocation = 3
	// ApprovalRecords: every protocol counts approvers by the rule of package approval, and names them in its deciding
	// event.
	ApprovalRecords = 3
	// StandingApprovals: takeover approves calls that are like an approved one.
	StandingApprovals = 3
	// CallReports: takeover records how a tool call ended.
	CallReports = 3
	// OneVote: deliberatic has the influence one-vote, which a constitution can require. It also charges a cross-
	// reference to its author, and records whom a moderator shuts out.
	OneVote = 3
	// EraseLeftBehind: membership erases what earlier erasures have left behind.
	EraseLeftBehind = 3
	// CoalitionArchives: coalition/host lets ended Coalitions be archived and erased, and keeps their ids taken.
	CoalitionArchives = 3
	// LastingRooms: coalition/host has lasting rooms and late guests, and limits a room's bytes.
	LastingRooms = 3
	// Seating: in coalition/host, the owner of a room can change who has access.
	Seating = 3
	// WebPush: webhook notifies browsers.
	WebPush = 3
)

// Version 4, of release 0.5.0.
const (
	// BoundedTimestamps: in raftpath, every node refuses to sign old timestamps, and can demand a recent one.
	BoundedTimestamps = 4
	// ChargeOnce: fsm charges a signed action at most once, and not at all in an entry that has no work left for it.
	ChargeOnce = 4
	// SpareIDs: spare reserves another id for a sender whose id has been taken.
	SpareIDs = 4
	// KeyProofs: in membership, nobody can take another's key or change id by naming it first. Attestation keys and
	// invitations come with proofs, which earlier versions refuse.
	KeyProofs = 4
	// ConfirmedNodes: in membership, a node counts as an operator's only if that operator has signed for its key.
	ConfirmedNodes = 4
	// Backers: in membership, an operator withdraws only its own part in a change.
	Backers = 4
	// ApprovedObservers: in membership, a quorum decides who holds the cluster's data.
	ApprovedObservers = 4
	// Expulsion: membership can expel an operator as it retires it.
	Expulsion = 4
	// UnsignedRemovals: membership records whether the removal of a voter may stay unsigned.
	UnsignedRemovals = 4
	// ScopedIDs: registry gives every operator ids that nobody else can take.
	ScopedIDs = 4
	// Authority: registry has claims and records of domains, origins of keys, owners and passkeys, and the protocols
	// decide under them.
	Authority = 4
	// HeldProposals: the body of a proposal can have a machine.Held.
	HeldProposals = 4
	// Requests: takeover keeps a permanent record of a call that has an id.
	Requests = 4
	// StandingChoice: in takeover, an approver can accept less than the offer of a standing approval.
	StandingChoice = 4
	// StandingEviction: in takeover, an old record makes room for a new offer.
	StandingEviction = 4
	// StandingRelease: in takeover, a standing approval can release a call that waits.
	StandingRelease = 4
	// Voiding: voiding ends open tool calls, as after a restore or a recovery.
	Voiding = 4
	// Activity: activity has batches and summaries of tool calls.
	Activity = 4
	// RoundQuorum: a constitution can have a quorum block and an electorate. In deliberatic, a boundary that relies on
	// quorum needs three participants and their confirmations.
	RoundQuorum = 4
	// RatingRule: a constitution can select the rule for ratings.
	RatingRule = 4
	// TaskDomain: in deliberatic, a task's domain counts for reputation (§2.2).
	TaskDomain = 4
	// AskedInEvents: in deliberatic, a round's last event says what was asked.
	AskedInEvents = 4
	// UnusedFields: in deliberatic, the result of an opening names the fields without effect.
	UnusedFields = 4
	// NamedRefusals: in deliberatic and coalition/host, a refusal that can quote a decision also names it. The state
	// keeps responses, and an erasure finds only those that name its subject.
	NamedRefusals = 4
	// Quarantine: coalition/host has the action quarantine.
	Quarantine = 4
	// ReturningMembers: in coalition/host, lessons also follow tokens, and packs can publish some.
	ReturningMembers = 4
)

// Version 5, of release 0.6.0.
const (
	// Merit: deliberatic has the methods merit and specification, which a constitution can require. Merit comes with
	// credit, quotations and measurements.
	Merit = 5
	// LoweredWeights: in deliberatic, the result of added evidence says when it has lowered the argument's weight.
	LoweredWeights = 5
	// Precedents: in deliberatic, an amendment keeps the vindicated dissents that have led to it.
	Precedents = 5
	// LateAnswers: coalition/host refuses a late answer as late, whatever its scope.
	LateAnswers = 5
	// ChangeQuorums: in membership, a change needs a quorum of the voters under whom it was proposed too, can be
	// rejected, and is never made by another change. An operator's quota is such a change.
	ChangeQuorums = 5
	// AgreedResets: in registry, a reset skips its notice if every owner and pinned member has agreed.
	AgreedResets = 5
	// VoterReplacement: membership replaces a voter in one epoch.
	VoterReplacement = 5
	// StoredQuotas: fsm charges the bytes that an action stores, and a quorum can limit operators and nodes.
	StoredQuotas = 5
	// PasskeyAlgorithms: passkey accepts RS256 and EdDSA, and client data in any order.
	PasskeyAlgorithms = 5
	// Lapsing: takeover refuses to start a call after the limit that agora has recorded, or without a yes that was needed
	// and has been revoked. For that, registry tells a key's revocation from its orderly end.
	Lapsing = 5
	// RecoveryFirst: fsm applies a recovery before the deadlines that have passed in the outage.
	RecoveryFirst = 5
	// Changes: titles, activity and webhooks say what a call changes, and in takeover a server can consume an approval.
	Changes = 5
	// ConstitutionSpellings: a constitution can have quoted numbers, and capitals in its keywords.
	ConstitutionSpellings = 5
	// CanonicalTasks: in deliberatic, an answer can name any task by the hash of its canonical JSON. The stored
	// text differs from that if it has <, > or &.
	CanonicalTasks = 5
)

// Version 6 may change until the next release. It has no feature yet.
