// Package membership is the machine that knows which nodes make up the
// cluster: the genesis, the voters of every epoch, observers, invitations and
// addresses. Its name, and the first word of its kinds, is "cluster".
//
// # Genesis
//
// A [Genesis] names the founding operators and voters and the parameters of
// the cluster. Every founding operator signs it. Its hash, over everything
// but the signatures, is the cluster's id and part of whatever is signed
// later, so two clusters never share a signature.
//
// # Epochs
//
// The voters of one epoch never change; each change makes the next epoch,
// with one voter more, one less, or one replaced. [Committee] answers for every epoch there has
// been: certificates name theirs and stay verifiable.
// An expulsion removes all voters of an operator at once, and after the loss of a quorum, a
// recovery removes all lost voters: see [Recovered].
//
// # Joining
//
// An operator invites (membership.invite) with the public half of a one-use key;
// the secret half reaches the invited node in an [Invitation] and never
// travels in the log. The node joins (membership.join, signed by its own peer
// identity) with a proof by the invitation's key over its id, role and keys.
// An observer is a member from then on. A node invited as voter is "joining":
// it follows the log as an observer does, and becomes a voter when it says
// that it has caught up (membership.ready). A node that has been removed never
// returns under its id, and no key is taken twice. From state-machine version 4
// a key is taken only with a proof that it is held, or for a voter that a quorum
// has invited, so that nobody can take another's by naming it first.
//
// From version 4 a node that one operator has invited for another is [Unconfirmed] until that
// other signs its key. Lists show it as its inviter's ([Attributed]). The stored records and the
// weight of approvals keep the operator that the invitation names. Proofs learn of such voters when an
// epoch begins, so after the upgrade a voter begins one ([KindRestate]).
//
// # Approvals
//
// Inviting a voter and removing one need approvals of operators who answer
// for q = ⌈(n+f+1)/2⌉ of the n current voters, f = ⌊(n−1)/3⌋; each operator
// stands for the voters it answers for. The one who asks approves by asking,
// so a one-operator cluster changes at once. From version 5 a change needs that quorum also
// among the voters under whom it was proposed, only an approval completes it, and an operator's latest
// answer counts ([KindReject]). Before, a change of the voters could complete it.
// An invitation on another operator's behalf needs
// that operator's approval too: it will answer for the node. An operator removes its
// observers and joining nodes at once, others remove them like a voter. An observer's invitation
// needs approval if its operator owns no voter. Before version 4, observers are their operator's
// own affair, both ways. The last voter cannot be removed.
// From version 4 a removal may stay unsigned only if such a quorum has asked for
// that ([EndsUnsigned]).
//
// # Operators
//
// From state-machine version 2, operators are added, retired and given a new key with the
// same approvals. The registry holds their keys and reacts to these events. Every change of
// the voters lists the operators with their keys, so verifiers follow them from the genesis.
// [QueryPreview] applies a change to a scratch state as if it were approved, and shows what differs.
//
// # Other approved changes
//
// From state-machine version 2, any change can require the same approvals. A new kind is
// one declaration, in a file of its own:
//
//	var KindRetain = declareChange("retain", "Set the retention period.", rule[Retain]{
//		event:   "membership.retention_set",
//		subject: func(Retain) string { return "retention" },
//		check:   (*step).checkRetain, // optional: refuses what cannot be made in this state
//		apply:   (*step).saveRetain,  // optional: writes to this machine's state
//	})
//
// An operator sends membership.retain with a Retain as its body and gets a [Proposal].
// The change is listed by membership.changes and in operators' inboxes, is approved with
// membership.approve or by proposing the same body, is withdrawn with membership.cancel, and
// expires after 7 days. When its approvals are complete, membership.approved is logged, and
// then the rule's event with the body as its data. Other machines react to that event. They
// cannot import this package, so a body that they read is declared in a lower tier, where
// they can assert its type. A reaction cannot undo the change: check must refuse beforehand.
package membership
