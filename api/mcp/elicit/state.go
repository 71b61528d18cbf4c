package elicit

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"maps"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// maxSpent is how many answers of one participant are remembered. No person gives
// that many while a question lasts.
const maxSpent = 256

type (
	nonce   [16]byte
	digest  [sha256.Size]byte
	instant = time.Duration // since the Asker was made
)

// state is a requestState, before base64url.
type state struct {
	Nonce    nonce
	Expires  instant
	Question digest
	MAC      digest // over the above, the participant, the tool and its arguments
}

func (q Question) digest() digest {
	return sha256.Sum256(fmt.Appendf(nil, "%q %d %q", q.Subject, q.Revision, q.Message))
}

func (a *Asker) mac(s state, participant string, call *sdk.CallToolParamsRaw) digest {
	arguments, err := canon.Canonicalize(call.Arguments) // a client may write them otherwise the second time
	if err != nil {
		arguments = call.Arguments
	}
	h := hmac.New(sha256.New, a.key)
	fmt.Fprintf(h, "%x %d %x %q %q %s", s.Nonce, s.Expires, s.Question, participant, call.Name, arguments)
	return digest(h.Sum(nil))
}

// seal makes the state of a question. Nothing is kept until it is answered.
func (a *Asker) seal(participant string, call *sdk.CallToolParamsRaw, q Question) string {
	s := state{Expires: time.Since(a.begun) + a.within, Question: q.digest()}
	_, _ = rand.Read(s.Nonce[:]) // never fails
	s.MAC = a.mac(s, participant, call)
	raw, _ := binary.Append(nil, binary.BigEndian, s) // of fixed size
	return base64.RawURLEncoding.EncodeToString(raw)
}

// redeem uses up the state of a call, and returns the digest of its question.
func (a *Asker) redeem(participant string, call *sdk.CallToolParamsRaw) (digest, error) {
	var s state
	raw, err := base64.RawURLEncoding.DecodeString(call.RequestState)
	if err == nil {
		_, err = binary.Decode(raw, binary.BigEndian, &s)
	}
	if want := a.mac(s, participant, call); err != nil || len(raw) != binary.Size(s) || !hmac.Equal(want[:], s.MAC[:]) {
		return digest{}, machine.Refuse(CodeBadState, askAgain, "this server has asked no question for this caller, tool and arguments, or was restarted since")
	}
	return s.Question, a.spend(participant, s)
}

func (a *Asker) spend(participant string, s state) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Since(a.begun)
	a.sweep(now)
	spent := a.spent[participant]
	switch _, again := spent[s.Nonce]; {
	case s.Expires <= now:
		return machine.Refuse(CodeBadState, askAgain, "the question was not answered within %s", a.within)
	case again:
		return machine.Refuse(CodeBadState, "look whether the first answer was recorded; if not, "+askAgain, "the question has been answered before")
	case len(spent) >= maxSpent:
		return machine.Refuse(machine.CodeOverQuota, "wait some minutes, then "+askAgain, "this caller has answered %d questions within %s", maxSpent, a.within)
	case spent == nil:
		a.spent[participant] = map[nonce]instant{}
	}
	a.spent[participant][s.Nonce] = s.Expires
	return nil
}

// sweep forgets the states that have expired, once a minute.
func (a *Asker) sweep(now instant) {
	if now-a.swept < time.Minute {
		return
	}
	a.swept = now
	maps.DeleteFunc(a.spent, func(_ string, spent map[nonce]instant) bool {
		maps.DeleteFunc(spent, func(_ nonce, expires instant) bool { return expires <= now })
		return len(spent) == 0
	})
}
