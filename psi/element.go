package psi

import (
	"crypto/sha512"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/gtank/ristretto255"
)

const (
	maxElements     = 1024
	maxElementBytes = 4096
)

// checkElements refuses a party's own set. What it says names no element: it may be logged.
func checkElements(elements []string) error {
	if len(elements) > maxElements {
		return machine.Refuse(CodeTooManyElements, "compare fewer, or in several exchanges", "%d elements, and at most %d can be compared", len(elements), maxElements)
	}
	first := make(map[string]int, len(elements))
	for i, e := range elements {
		if len(e) > maxElementBytes {
			return machine.Refuse(CodeElementTooLong, "shorten it, or let both parties compare hashes", "element %d has %d bytes of at most %d", i, len(e), maxElementBytes)
		}
		if !utf8.ValidString(e) {
			return machine.Refuse(CodeElementNotUTF8, "encode it as UTF-8", "element %d is not valid UTF-8", i)
		}
		if j, twice := first[e]; twice {
			return machine.Refuse(CodeDuplicateElement, "give each element once", "elements %d and %d are the same", j, i)
		}
		first[e] = i
	}
	return nil
}

const domain = "CoalitionKit-v0.1-PSI-ristretto255_XMD:SHA-512_R255MAP_RO_"

// hashToGroup is H(x): hash_to_ristretto255 (RFC 9380, appendix B) of the
// context and the element's canonical JSON. Elements of different exchanges
// therefore never share a point.
func hashToGroup(context [32]byte, element string) *ristretto255.Element {
	// expand_message_xmd for 64 bytes, which one block of SHA-512 gives.
	msg := make([]byte, sha512.BlockSize, sha512.BlockSize+len(context)+len(element)+len(domain)+16)
	msg = append(msg, context[:]...)
	msg = canon.AppendText(msg, element)
	msg = append(msg, 0, sha512.Size, 0)
	b0 := sha512.Sum512(appendDomain(msg))
	b1 := sha512.Sum512(appendDomain(append(b0[:], 1)))
	return ristretto255.NewElement().FromUniformBytes(b1[:])
}

func appendDomain(msg []byte) []byte {
	return append(append(msg, domain...), byte(len(domain)))
}
