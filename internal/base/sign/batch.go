package sign

// Claim is an action and the key that it claims to be signed with. [VerifyClaims] sets the rest.
type Claim struct {
	Action   *Unverified
	Key      PublicKey
	Verified Verified
	Err      error // as of [Unverified.Verify]
}

// VerifyClaims checks actions by the ZIP-215 rule, together. That rule accepts every signature
// that [Unverified.Verify] accepts, and some crafted ones which only the key's holder can make.
// Unlike that one, it gives the same result for a signature alone and in a batch. Claims that
// are verified already stay so. expand is [PublicKey.Expand], or a cache of it.
func VerifyClaims(claims []Claim, expand func(PublicKey) ExpandedKey) {
	size := 0
	for i := range claims {
		if claims[i].Verified.text == nil {
			size += claims[i].Action.Size()
		}
	}
	buffer := scratchFor(size)
	defer buffer.release()
	inputs, signed, at := buffer.room, make([]Signed, 0, len(claims)), make([]int, 0, len(claims))
	for i := range claims {
		c := &claims[i]
		if c.Verified.text != nil {
			continue
		}
		input, sig, err := c.Action.signingInput(inputs, c.Key)
		if c.Err = err; err != nil {
			continue
		}
		signed, at = append(signed, Signed{NodeKey{c.Key.raw, expand(c.Key).point}, input, sig}), append(at, i)
		inputs = input[len(input):]
	}
	textHash := func(i int) []byte { return claims[at[i]].Action.hash[:] } // the signing input is a function of the text
	for i, valid := range verifyAll(signed, textHash) {
		if c := &claims[at[i]]; valid {
			c.Verified = c.Action.verified()
		} else {
			c.Err = errNotVerified
		}
	}
}

// VerifyZIP215 is [VerifyClaims] for one action.
func (u Unverified) VerifyZIP215(key PublicKey) (Verified, error) {
	claims := []Claim{{Action: &u, Key: key}}
	VerifyClaims(claims, PublicKey.Expand)
	return claims[0].Verified, claims[0].Err
}
