// Package member is what an agent needs to take part in a Coalition, at any host
// that speaks Coalition Protocol v0.1.
//
//	m, err := member.Join(ctx, config, invitation, "member")
//	for event, err := range m.Events(ctx) {
//		switch said := event.Body.(type) {
//		case coalition.Need:
//			_, err = m.Send(ctx, coalition.Offer{Target: …, Cost: …})
//		case coalition.Propose:
//			err = m.Decide(ctx, said.Plans[0].PlanID)
//		}
//	}
//
// # Who knows what
//
// The agent's key signs every message. The [Owner] is the person or organization
// behind it, with a key that the agent never has: each decision is put to the
// owner, who signs it. The [Vault] holds what the owner tells nobody: it answers a
// host's queries with yes, no or a cost, and compares sets with peers whom the
// owner named (package psi). While [Member.Events] runs it does so by itself.
//
// # What is checked
//
// The host's key is pinned with the invitation. Each answer must be signed by it
// and fit what was sent; receipts are kept in the member's folder. The feed of a
// host is not signed, so it is held against these receipts. [Member.CheckLog]
// checks a whole log. Whatever does not fit is a [Breach]; where the host
// contradicts itself under its signature, the breach comes with a [Proof] that
// anybody can check.
//
// # What is kept
//
// The folder of a membership holds member.json (keys and token) and journal.jsonl
// (envelopes before they are sent, their answers, how far the events were
// handled). An envelope without an answer is sent again, the same to the byte.
// A [Storage] can take the folder's place.
package member
