// Package constitution reads and applies the normative constraints of a
// cluster: Deliberatic §4. A constitution is a YAML file of hard boundaries,
// which reject a position, soft preferences, which move its strength, and the
// amendment rule. Everything is a pure function of the file and the facts.
//
//	name: "Cluster Alpha"
//	version: 2
//	facts:                       # besides the standard ones
//	  data_region: [eu, world]   # ordered, the lowest first; or bool, number, string
//	hard_boundaries:
//	  - id: "hb-04"
//	    rule: "human_impact == true → human_review == true"
//	soft_preferences:
//	  - id: "sp-02"
//	    rule: "maximize(accuracy)"
//	    delta: 0.15
//	    condition: "task.stakes >= 'high'"
//	amendment: {trigger: "vindicated_dissents >= 3", process: "supermajority_vote", cooldown: "7d", deadline: "7d"}
//	quorum: {minimum: 3, fast_path: majority, conflict_path: supermajority, timeout: 30s, escalation_threshold: 0.15}
//	electorate: ops.*            # see [Quorum]
//	elo: literal                 # §6.1 as written; zero-sum by default
//	calibration: {error: 1, overconfidence: 1, samples: 20} # see [reputation.Discount]
//
// [Parse] checks all of it, the types and names in rules too, so that a
// misspelt fact fails there and not in a round. Its cost is bounded by the
// limits of this package, tens of milliseconds at worst: parse once and keep
// the result. [Constitution.Check] takes some ten microseconds; the same facts
// give the same report on every machine.
//
// # Rules
//
// Rules are a part of CEL: comparisons, &&, ||, !, parentheses and arithmetic.
// A → B, also written A -> B, means !A || B. It binds weakest and groups to the
// right. Ordered facts compare with the names of their values, in quotes or
// not: task.stakes < 'medium', quorum >= supermajority. Numbers are doubles;
// results of arithmetic are rounded to 15 significant digits, so 0.1 + 0.2 is
// 0.3. There are no loops, functions or times.
//
// # Facts
//
// A [Fact] has one [Source], which says who is believed. An agent declares what
// its position is like, whoever opens the round describes its task (task.…),
// and the cluster tells what it knows itself.
//
// A boundary that names a fact that is missing or of another type is violated,
// even where its other side would hold without: nobody passes by silence. For
// the same reason a preference then does the least favourable it could.
//
// What only the round can give is not declared but demanded: rules ask for it
// as quorum, consensus_path and human_review, and [Needs] says what a verdict
// takes so that they hold. A round with fewer than [MinQuorum] participants has
// no quorum to give.
//
// Boundaries that no position can keep together are refused, as far as a bounded
// search over comparisons finds that; rules that calculate are not judged.
//
// # Strength
//
// Preferences move a position by itself, whatever else is proposed, so that no
// decoy changes the distance of two others. For x from 0 to 1 maximize(x) adds
// x·delta, minimize(x) takes it off; prefer(condition) adds delta. Quantities on
// another scale are divided: minimize(latency_ms / 2000). Deltas are integers at
// 1e-9, as [semantics.Position] has them.
//
// # Errors
//
// All errors are a [*machine.Refusal]. Those of [Parse] name line and column.
package constitution
