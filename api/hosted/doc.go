// Package hosted keeps keys for clients that cannot sign, such as those of MCP over
// HTTP and A2A. A bearer token stands for exactly one participant at one node.
//
//	who, err := store.Authenticate(r)
//	if err != nil {
//		store.Refuse(w, r, err)
//		return
//	}
//	ctx, cancel := who.Watch(r.Context()) // for streams: ends when the token does
//	defer cancel()
//	c, err := who.Client()
//
// # What lies on the disk
//
// A token is 256 random bits, and is never stored. HKDF-SHA256 derives from it a
// public id, which names its folder, and a key for XChaCha20-Poly1305. That key seals
// the principal's private key, a random seed for further keys, and each blob. A copy of
// the folder therefore signs nothing and reveals no token, and a token is of no use
// without its folder. [Info] and the names and sizes of blobs are readable; Info is
// authenticated by the seal.
//
// A viewer token ([NewViewerToken]) has no folder: its Coalition seats are in the replicated state.
//
// A running node sees the keys of every token that is presented to it. Whoever uses
// a token trusts that node's operator.
package hosted
