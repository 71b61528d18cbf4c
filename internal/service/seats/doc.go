// Package seats keeps the seats of hosted Coalition members so that they survive any node.
//
// A seat's agent key, owner key and vault are in the replicated state (coalition/host),
// encrypted under a random seat key of its Coalition. The state names that key by its
// hash. The key itself is in a file at each voter, and passes between voters only over
// their authenticated connections, so no log, snapshot or backup holds it.
//
// A seat is acknowledged once a quorum of voters has the key on disk. The other voters,
// and those that join later, fetch it in the background. Each node deletes it when it sees
// the attested end of the Coalition, which makes every copy of the ciphertext unreadable.
//
// Any voter can therefore sign for a hosted member and read its vault, and a Byzantine
// voter can keep the key for ever.
package seats
