package webhook

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// Headers of a delivery, as Standard Webhooks 1.0 names them.
const (
	HeaderID        = "webhook-id"
	HeaderTimestamp = "webhook-timestamp"
	HeaderSignature = "webhook-signature"
)

// ID names one delivery; it is the same however often that is tried. The signature
// covers it, so a delivery to one webhook is none to another.
type ID struct {
	Webhook string
	Leaf    uint64 // of the event
	After   uint64 // the leaf of the delivery before, or where the run began
}

func (id ID) String() string { return fmt.Sprintf("%s-%d-%d", id.Webhook, id.Leaf, id.After) }

// ParseID reads what [ID.String] writes.
func ParseID(text string) (ID, error) {
	if part := strings.Split(text, "-"); len(part) == 3 {
		leaf, err1 := strconv.ParseUint(part[1], 10, 63)
		after, err2 := strconv.ParseUint(part[2], 10, 63)
		if id := (ID{part[0], leaf, after}); err1 == nil && err2 == nil && schema.ULID.Match(id.Webhook) && id.String() == text {
			return id, nil
		}
	}
	return ID{}, ucd.Errorf("%.80q is no id of a delivery", text)
}

// Sign is the header webhook-signature of a delivery at a time in seconds. It has two Ed25519
// signatures: v1a, as the standard's text defines it, and v2a, which its libraries verify. The
// endpoint id of v2a is the webhook's id.
func Sign(key ed25519.PrivateKey, id ID, at int64, body []byte) string {
	text := signed(id.String(), at, body)
	digest := sha256.Sum256(append([]byte(id.Webhook+"."), text...))
	return "v1a," + base64.StdEncoding.EncodeToString(ed25519.Sign(key, text)) + " v2a," + base64.StdEncoding.EncodeToString(ed25519.Sign(key, digest[:]))
}

// publicOf writes a public key as Standard Webhooks does.
func publicOf(key ed25519.PublicKey) string { return "whpk_" + base64.StdEncoding.EncodeToString(key) }

func signed(id string, at int64, body []byte) []byte {
	return append(fmt.Appendf(nil, "%s.%d.", id, at), body...)
}

// Codes of the refusals of [Check].
const (
	CodeStale   = "stale"          // sent too long ago, or dated ahead: a delivery that is repeated by somebody else
	CodeUnkeyed = "unknown_signer" // none of the keys has signed it
)

// Window is how many seconds the time of a delivery may be off.
const Window = 300

// Check holds a delivery against the public keys (whpk_…) of the nodes that may send
// it, at a time in seconds. header gives the value of a header. It refuses with
// malformed, stale or unknown_signer.
func Check(keys []string, header func(string) string, body []byte, now int64) (ID, error) {
	id, err := ParseID(header(HeaderID))
	at, err2 := strconv.ParseInt(header(HeaderTimestamp), 10, 63)
	if err != nil || err2 != nil {
		return ID{}, machine.Refuse(machine.CodeMalformed, "pass on the headers webhook-id and webhook-timestamp as they came", "this is no delivery of a webhook")
	}
	if at < now-Window || at > now+Window {
		return ID{}, machine.Refuse(CodeStale, "compare the clocks; the node sends it again", "the delivery was signed %d seconds ago, more than %d off", now-at, Window)
	}
	text := signed(id.String(), at, body)
	for _, part := range ucd.Fields(header(HeaderSignature)) {
		sig, ok := strings.CutPrefix(part, "v1a,")
		raw, err := base64.StdEncoding.Strict().DecodeString(sig)
		if !ok || err != nil {
			continue // of another version
		}
		for _, key := range keys {
			x, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(key, "whpk_"))
			if err == nil && len(x) == ed25519.PublicKeySize && ed25519.Verify(x, text, raw) {
				return id, nil
			}
		}
	}
	return ID{}, machine.Refuse(CodeUnkeyed, "ask a node for the present keys with webhook.keys; pass on the body byte by byte", "no known node has signed the delivery")
}
