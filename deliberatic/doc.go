// Package deliberatic is the Deliberatic round (protocol v0.1-draft): agents
// state positions, attack and support them with evidence, graded semantics
// finds the strongest, and the round ends in one verdict with an evidence
// chain. Its machine is named "deliberatic"; its rules are values and pure
// functions that serve without a cluster too.
//
// # Phases
//
//	open → collecting → deciding → fast ──────────────────────────────────────→ verdict → learning
//	                          └──→ prepare → (revote) → frozen → (certified) ──↗
//
// Everything is computed in the state machine.
//
//   - collecting: positions, challenges, supports, cross-references and
//     evidence come in. It ends when every participant is final, when the
//     moderator resolves, or with its window: then the node acts in the
//     moderator's place (§3.3).
//   - deciding takes no time: semantics runs in the apply that ends collecting.
//     One clear winner (gap > τ) goes the fast path; a gap at or below τ, an
//     unstable component or a supermajority rule goes the conflict path (§3.1).
//   - fast: participants confirm or reject the winner. A majority ⌊n/2⌋+1 of
//     all participants ends the round; standing confirmations given earlier
//     count in the very apply that decides. Silence leads to the conflict path.
//   - prepare: the surviving positions are pre-prepared as an event and a
//     bounded window takes further evidence on existing arguments.
//   - revote: only when evidence in that window has made votes on the winner
//     stale. No more evidence comes, and whoever had voted may vote again, until
//     all have or a confirm window is over.
//   - frozen: nothing changes any more. The cluster's voters settle a digest
//     over the outcome and the checkpoint of the freeze (package pbft); the
//     first valid certificate in the log ends the round, any other is answered
//     with the verdict that stands. When another voter epoch begins, the next
//     entries freeze it again, with the same outcome, for the new voters.
//   - certified: only under the supermajority rule, when the certificate is
//     there and two thirds of the participants are not yet.
//
// # Readings
//
// Where the seed is silent or ambiguous this package reads it so:
//
//   - The electorate is frozen at opening, with each participant's rating and
//     factor ρ: the ratings before the round (§6.1).
//   - In a domain, the opener and every named participant hold a grant that
//     covers it: otherwise friends could move each other's domain ratings. A round
//     without domain names its participants and moves global ratings only.
//   - Nobody attacks or supports his own argument (self_attack, self_support),
//     and nobody brings a second challenge or a second support against the same
//     argument (already_argued): a voice does not grow by repetition. Evidence
//     is added to the argument that is there.
//   - From state-machine version 2, w is shared among an author's arguments and edges, and a
//     cross-reference that would multiply other authors' strength is not in the graph: see [PerAuthor].
//     From version 3, a cross-reference counts as a separate argument by its author, and [OneVote]
//     bounds all that an author does. A round keeps the rules of its opening.
//   - While a round collects, authors may withdraw what they have said (deliberatic.withdraw).
//     It stays on record, marked, and counts no more; its answer is free again. What was said of a withdrawn
//     position stays with the answer, whoever gives it next. What others support is not taken from them (supported).
//     Who has had a position does not moderate.
//   - An item of evidence without a value, such as tokens or latency_ms of the protocol's examples, is on
//     record and weighs nothing; n is sample_size. A missing confidence is 1, the weakest. A timestamp may be two
//     minutes ahead of the cluster's time, as ids may be.
//   - Supporting is an action of its own, not part of a position: the protocol names a call for it
//     and lists no tool. A door that has only its seven tools can send a position
//     with an answer that is taken as deliberatic.support: the refusal same_answer names the target.
//   - An argument refers to an earlier one, which keeps the graph acyclic;
//     deliberatic.relate adds a later edge between arguments, is flagged as a cross-reference
//     and may close a cycle, except where it counts as a separate argument.
//   - The moderator may end collecting once quorum.minimum participants
//     (himself counted) have acted; before that his resolve is too_early. Under [OneVote]
//     it is also too early while those who have not acted could overturn the lead.
//   - A window that ends at t is over at t: Due runs first.
//   - "Rejects the same winner on the same evidence": a rejection counts for the
//     winner and the number of evidence items it was cast on, from the fast
//     window up to the freeze. After the freeze, under the majority rule, only
//     the certificate speaks. New evidence does not silence anybody: see revote.
//   - A standing confirmation votes for its author until he votes himself. From
//     then on his own vote stands, on whatever evidence he cast it: a stale
//     rejection no longer counts, and the verdict still lists it as a dissent.
//   - Under the supermajority rule words count after the freeze too, up to the
//     end of a confirm window that begins with the certificate; more than a third of rejections ends it.
//   - Votes of the fast window carry over into the conflict path as long as
//     no evidence comes; a clear round that fell silent still ends by certificate.
//   - A round that the participants did not carry and that asks for a human
//     (on_rejected) is in review: a reviewer or an operator that oversees the round lets
//     a position win or the rejection stand. Its path is then "review".
//   - A round is governed by the constitution (§4) in force when it was opened. A
//     position that breaks a boundary is refused with constitution_violated, and
//     the rejection is the one thing that a refusal here leaves: the evidence chain
//     lists it. Preferences move σ only where positions are compared, not what a
//     position passes on to other arguments.
//   - What the constitution asks for a winner comes on top of the opener's rule: the
//     conflict path, two thirds of the participants, a human's review before the
//     verdict. A reviewer gives the review and nothing else (not_carried).
//   - The quorum block (§3.2) is part of the constitution, and an opener can only tighten it. Its
//     conflict_path is the voters' certificate, and its timeout is the shortest window of each phase.
//   - A specialist (§4.1) holds a grant that names a domain, not all of them.
//   - Vindicated dissents count since the last amendment, where several operators are only those of whose
//     author another operator, or somebody he answers for, says so. When the constitution's trigger holds, a vote
//     begins in the same apply. Everybody whose dissent counted, and every operator, may hand in one text
//     (deliberatic.amend); operators vote for one of them or for none. Two thirds of all operators carry
//     a text (supermajority_vote), or more than half (majority_vote), at once; a vote ends with its deadline too, and
//     when all operators want none.
//   - The end of a vote, whatever came of it, begins the cooldown of the constitution it was held under.
//     No vote begins then (amendment_cooldown), and deliberatic.ratify takes all operators instead of more than
//     half. Dissents that led to a vote open no second one by themselves; those vindicated during the
//     cooldown may, at its end. A version that is ratified by hand ends a vote, and the count begins anew.
//   - Outcomes come from tools, evaluations and human adjudication (§6.2). Each position and each dissent is
//     settled once, and whoever tells first is heard. Overseeing operators, reviewers and humans with a grant in the domain tell
//     them, and agents that the round names as evaluators or whose grant begins with "evaluation.". An agent
//     says on what its word rests, and judges no round in which its operator answers for some of the participants
//     and not for all. The agents of one operator judge a participant of another in MaxJudged rounds of a
//     domain in 30 days: one that lies moves a rating by some 200 points. What they may not tell stays open.
//   - How much miscalibration lowers ρ is a section of the constitution (§6.2), frozen with ρ at opening.
//   - Nobody judges a round he takes part in: participants neither review it nor
//     tell its outcome. The operator of a participant may do both, and event,
//     verdict and record name those he answers for (answers_for).
//   - Supporting the winner (S = 0.5) is having an argument that supports the
//     winning position directly and no position of one's own; the opponents of a supporter are the
//     authors of the rejected positions, those of a position's author are all other authors.
//   - The constitutional check is the log's word on what was true of an author: the
//     grant that makes him a specialist. All else of it follows from the constitution's
//     text and from what was signed: see [Account.Uphold].
//   - A challenge leaf of the evidence chain (§5.1) is any argument that is not
//     a position: challenges and supports.
//   - A dissent is another position, a challenge of the winning position or a rejection of it. Who holds no
//     other position and confirms the winner in the end does not dissent. A dissent is vindicated
//     when the outcome is its position's answer or, without a position, when it is not the winner's.
//   - A dissent without a position is refuted when the outcome is the winner's answer. It then costs
//     1.5·K·max(E, 1 − E), never less than it could have earned: among equals 24 points either way at K = 32.
//     Dissenting at random gains nothing where fewer than half of the verdicts turn out wrong: see package
//     reputation. While no outcome is told nothing moves.
//
// # Reputation under version 2 rules
//
// The readings on ratings and dissents above describe version 1 rules. Rounds under version 2 rules depart
// from them and from §6.1, so that ratings follow outcomes. docs/reference/reputation.md has the formulas.
//
//   - Every holder of an answer is scored and dissents like its author. S is 1 or 0, never 0.5, which
//     would make speaking first pay.
//   - Points are conserved. Each pair on different sides plays one match with the mean of their K, and those
//     who were wrong pay the vindication bonus. The global rating follows outcomes too, without the bonus.
//   - The verdict's move is provisional: it is scaled by the winner's record of right claims, and a reported
//     outcome completes or reverses it. A round without a verdict is scored by its outcome alone.
//   - For the discount of §6.2, an omitted probability counts as a poor one and a claim as even odds at
//     least. The published metrics describe only stated probabilities.
//
// A constitution with `elo: literal` gives its rounds the points and dissents of version 1, with two
// differences that §6.1 asks for: the bonus uses the round's own K, and a refuted dissent costs nothing.
//
// # Merit
//
// [Merit] is the recommended method. merit.go has its formula, credit.go the bound on what it can lose against a
// head count, and quotation.go, measurement.go and witness.go the evidence that others can check.
//
// # Bounds
//
// Semantics and hashing run inside Apply, so everything a round holds is
// bounded (MaxArguments, MaxCrossRefs, MaxRoundBytes, Budget …), and what one
// participant may bring is his share, so that nobody crowds out the others.
package deliberatic
