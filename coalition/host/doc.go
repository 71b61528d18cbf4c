// Package host is the machine named "coalition": the cluster as the host of
// Coalitions (Coalition Protocol v0.1). It keeps each Coalition's log, seats,
// invitations and the host's key; the rules of what may happen are package
// lifecycle's, signatures and forms of delivery package coalition's.
//
// # Who acts
//
// Participants need no account in the registry. A node that takes an envelope
// from a participant's connection orders it by an action of its own
// (coalition.submit), which may hold others as well, unless [Reader.Check] has an
// answer already. Each is judged by itself. Every node checks the signatures, so no
// node can speak for a participant. What a node could do is to keep an envelope
// back, or to send one again that was refused, as any host could.
//
// # What the host says
//
// An opener asks for it (coalition.create, originate, plan), or time does: a
// Coalition ends after its deadline, and when nothing has happened for a while
// since its last task was done. The state then holds the whole envelope but its
// signature: see [Pending]. Any voter adds that (coalition.sign); Ed25519 is
// deterministic, so it does not matter which. What the rules refuse by then is
// not said, and [Reader.Spoken] tells why.
//
// # Who comes in
//
// Invitations, short codes and knocks are keys whose holder signs the redemption
// (coalition.redeem); the state knows their public halves, and bearer tokens by
// their hash. All that says who wanted to come in is erased when the Coalition is
// dissolved. Tokens work for some time longer, so that members can read the end.
//
// # Packs
//
// An operator installs the definition of a Discipline Pack under its hash
// (coalition.install_pack), and a Coalition's first charter binds it. Its rules are
// package pack's; binding.go applies them, lessons.go writes the lessons, and skills.go offers them.
//
// # The host's key
//
// One key speaks for the cluster. Its private half is sealed to each voter and
// stands in the log only so. Any voter offers one (coalition.serve), the first and
// each later one. It counts, with its card and the card's address, as soon as a quorum
// of voters has opened its half and found the card to be the one that their own
// settings give (coalition.confirm). So one voter alone can neither name an address
// nor leave the others without the key: they refuse, and another's offer counts. To
// those who could not open their half, each holder seals it once more.
//
// A voter, present or past, can therefore sign as the
// host: receipts and projections of a treacherous voter look like the cluster's.
// What it cannot do is to change the log: members check every receipt they keep
// against it, and each event's hash is a leaf of the decision log. When a voter
// leaves, the next Coalition gets a new key; those under way keep the key that
// their members have pinned. Whoever runs a voter or an observer can read what
// the host reads.
package host
