package client

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// scripted is a client of one node that gives these responses to a write, in turn: a code,
// "broken" for a lost connection, "down" for none, or "redial" for a lost one that cannot be
// opened again. With kept, the state has that refusal.
func scripted(t *testing.T, script, kept string) *Client {
	steps := strings.Fields(script)
	var hash [32]byte
	return clientOf(t, 1, func(r *http.Request) (string, error) {
		var call struct {
			Method string
			Params json.RawMessage
		}
		if err := json.NewDecoder(r.Body).Decode(&call); err != nil {
			return "", err
		}
		if call.Method == "node.proof" && kept == "" {
			return refusal(machine.CodeNotFound), nil
		} else if call.Method == "node.proof" {
			answer := &fsm.AnswerProof{Text: string(canon.MustMarshal(fsm.Kept{Code: kept, Hash: hash[:]}))}
			return fmt.Sprintf(`{"result":%s}`, canon.MustMarshal(proof.Proof{Answer: answer})), nil
		}
		step := steps[0]
		if hash = sha256.Sum256(call.Params); len(steps) > 1 {
			steps = steps[1:]
		}
		switch step {
		case "broken":
			return "", io.ErrUnexpectedEOF
		case "redial":
			httptrace.ContextClientTrace(r.Context()).GotConn(httptrace.GotConnInfo{})
			fallthrough
		case "down":
			return "", &net.OpError{Op: "dial", Err: errors.New("refused")}
		}
		return strings.Replace(refusal(step), "wait", "make a new id", 1), nil
	})
}

func TestARefusalIsFinalOnlyIfNoAttemptCanStillRun(t *testing.T) {
	for _, c := range []struct {
		script, kept, code string
		unknown            bool
	}{
		{"not_authorized", "", "not_authorized", false},
		{"down not_authorized", "", "not_authorized", false},
		{"down", "", CodeUnreachable, false},
		{"broken id_reused", "", "id_reused", false},
		{"broken wrong_phase", "wrong_phase", "wrong_phase", false},
		{"broken revoked", "wrong_phase", "wrong_phase", false},
		{"over_quota", "", "over_quota", true},
		{"id_too_old", "", "id_too_old", true},
		{"id_from_the_future", "", "id_from_the_future", true},
		{"broken down", "", CodeUnreachable, true},
		{"redial", "", CodeUnreachable, true},
		{"redial not_authorized", "", "not_authorized", true},
		{"broken not_authorized", "", "not_authorized", true},
		{"no_leader revoked", "", "revoked", true},
		{"busy over_quota", "", "over_quota", true},
		{"broken over_quota", "", api.CodeUnknown, true},
		{"timeout id_too_old", "", api.CodeUnknown, true},
		{"timeout busy", "", api.CodeTimeout, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			_, err := scripted(t, c.script, c.kept).Do(t.Context(), "agora.vote", struct{}{})
			action, unknown := UnknownOutcome(err)
			e, _ := AsError(err)
			if CodeOf(err) != c.code || unknown != c.unknown {
				t.Fatalf("%s: %v, unknown: %v", c.script, err, unknown)
			}
			if unknown && (e.Data["action_id"] != action.ID || strings.Contains(e.Fix, "new id") || !strings.Contains(e.Fix, "same action")) {
				t.Errorf("%s: %+v", c.script, e)
			}
		})
	}
}

func TestAnOutcomeStaysUnknownWhenTheActionIsSubmittedAgain(t *testing.T) {
	c := scripted(t, "timeout revoked", "")
	c.patience = -1
	_, err := c.Do(t.Context(), "agora.vote", struct{}{})
	action, _ := UnknownOutcome(err)
	_, err = c.Submit(t.Context(), action)
	if _, unknown := UnknownOutcome(err); !unknown || CodeOf(err) != machine.CodeRevoked {
		t.Errorf("%v, unknown: %v", err, unknown)
	}
}

func TestAProvenClientNeedsNoProofThatAnActionForAnotherClusterIsRefused(t *testing.T) {
	c := scripted(t, "wrong_cluster", "")
	Proven()(c)
	action, err := c.Sign(t.Context(), "agora.vote", struct{}{})
	if err != nil {
		t.Fatal(err)
	}
	action.Cluster = strings.Repeat("f", 64)
	_, err = c.Submit(t.Context(), action)
	if _, unknown := UnknownOutcome(err); unknown || CodeOf(err) != machine.CodeWrongCluster {
		t.Errorf("%v, unknown: %v", err, unknown)
	}
}

func TestAWriteThatIsRedirectedToAClosedPortHasAnUnknownOutcome(t *testing.T) {
	closed := httptest.NewServer(nil)
	closed.Close()
	node := httptest.NewServer(http.RedirectHandler(closed.URL, http.StatusTemporaryRedirect))
	defer node.Close()
	me, err := NewIdentity("ada")
	if err != nil {
		t.Fatal(err)
	}
	me.Cluster = apitest.Cluster
	c, err := New([]string{node.URL}, As(me), WithHTTP(node.Client()), WithPatience(time.Second))
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.Do(t.Context(), "agora.vote", struct{}{})
	if _, unknown := UnknownOutcome(err); !unknown {
		t.Errorf("%v counts as not sent", err)
	}
}
