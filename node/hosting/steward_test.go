package hosting

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
)

func TestTheOperatorsStewardJudgesEachMessageBeforeItCounts(t *testing.T) {
	l, agents, members := mailed(t, 0)
	agents[0].waitFor(t, 1, 2, 3)
	var down atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		raw, err := io.ReadAll(r.Body)
		if err != nil || down.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		q, err := steward.ReadQuestion(raw)
		switch {
		case err != nil:
			w.WriteHeader(http.StatusBadRequest)
		case strings.Contains(string(q.Message.Payload), "rude"):
			fmt.Fprintf(w, `{"event_id":%q,"verdict":{"action":"block","policy_id":"manners","explain":"be kind"}}`, q.EventID)
		case strings.Contains(string(q.Message.Payload), "confidential"):
			fmt.Fprintf(w, `{"event_id":%q,"verdict":{"action":"redact","policy_id":"discretion","redact":["payload.content"]}}`, q.EventID)
		default:
			fmt.Fprintf(w, `{"event_id":%q,"verdict":{"action":"allow"}}`, q.EventID)
		}
	}))
	defer server.Close()
	n := l.nodes[0]
	n.cfg.Steward = server.URL
	defer n.steward.CloseIdleConnections()

	say(t, members[0], coalition.Scope{Audience: coalition.Everybody})
	_, err := members[0].Send(t.Context(), coalition.Observe{Source: "chat", Content: "something rude"})
	if no, ok := err.(*coalition.Refusal); !ok || no.Code != coalition.StewardBlocked || no.Detail.PolicyID != "manners" {
		t.Errorf("a rude message: %v", err)
	}
	done, err := members[0].Send(t.Context(), coalition.Observe{Source: "chat", Content: "confidential"})
	if err != nil {
		t.Fatalf("a message to redact: %v", err)
	}
	agents[1].waitFor(t, 1, 2, 3, 4, done.Seq)
	got := agents[1].messages()
	if last := got[len(got)-1]; strings.Contains(string(last.Text()), "confidential") {
		t.Errorf("another member reads %s", last.Text())
	}
	rude := a2a.Event{Type: coalition.TypeNeed, Payload: []byte(`{"description":"something rude","requirements":[],"window":{"start":"2099-01-01T00:00:00Z","end":"2099-01-02T00:00:00Z"}}`)}
	if a, err := n.Originate(t.Context(), members[0].Coalition(), rude); err != nil || !strings.Contains(string(a.Error), "steward_blocked") {
		t.Errorf("the host is rude: %s %v", a.Error, err)
	}
	m, err := coalition.Read(agents[0].messages()[0].Text())
	if err != nil {
		t.Fatal(err)
	}
	down.Store(true)
	if _, err := n.review(t.Context(), m); err == nil {
		t.Error("a Steward that is down lets messages pass")
	} else if r, ok := machine.IsRefusal(err); !ok || r.Code != codeNotReady {
		t.Error(err)
	}
}

// redacting is a lab whose nodes all ask a Steward, which redacts what is confidential
// if the question comes from one of those that it serves.
func redacting(t *testing.T, serves int) (l *lab, who *member.Member, asked *[4]atomic.Int32) {
	asked = new([4]atomic.Int32)
	l = newLab(t, 4, nil)
	o, err := member.NewOperator([]string{l.nodes[0].url}, adminToken, nil)
	if err != nil {
		t.Fatal(err)
	}
	made, err := o.Create(t.Context(), coalition.Charter{Goal: "x", Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{}, Deadline: "2030-01-01T00:00:00Z", Deciders: []string{"p1"}})
	if err != nil {
		t.Fatal(err)
	}
	key, err := member.OwnerKey(t.TempDir() + "/owner.json")
	if err != nil {
		t.Fatal(err)
	}
	owner := member.NewOwner(key, func(context.Context, member.Question) (member.Reply, error) { return member.Yes, nil })
	who, err = member.Join(t.Context(), member.Config{Dir: t.TempDir() + "/seat", Owner: owner}, made.Invitations[0].Link, "member")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = who.Close() })

	ctx, cancel := context.WithCancel(context.Background())
	var judges sync.WaitGroup
	for i, n := range l.nodes {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			raw, err := io.ReadAll(r.Body)
			if err != nil {
				return
			}
			q, err := steward.ReadQuestion(raw)
			verdict := `{"action":"allow"}`
			if err == nil && strings.Contains(string(q.Message.Payload), "confidential") {
				asked[i].Add(1)
			}
			if err == nil && i < serves && strings.Contains(string(q.Message.Payload), "confidential") {
				verdict = `{"action":"redact","policy_id":"discretion","redact":["payload.content"]}`
			}
			fmt.Fprintf(w, `{"event_id":%q,"verdict":%s}`, q.EventID, verdict)
		}))
		n.cfg.Steward = server.URL
		t.Cleanup(func() { n.steward.CloseIdleConnections(); server.Close() })
		judges.Go(func() {
			for ctx.Err() == nil {
				if err := errors.Join(n.catchUp(ctx), n.Judge(ctx)); err != nil {
					t.Error(err)
				}
				_ = sleep.For(ctx, 10*time.Millisecond)
			}
		})
	}
	t.Cleanup(func() { cancel(); judges.Wait() })
	return l, who, asked
}

func TestAStewardRedactsOnceAQuorumOfVotersHasAskedIt(t *testing.T) {
	l, who, _ := redacting(t, 3)
	done, err := who.Send(t.Context(), coalition.Observe{Source: "chat", Content: "confidential"})
	if err != nil {
		t.Fatal(err)
	}
	page, err := l.nodes[0].page(t.Context(), a2a.Caller{CoalitionID: who.Coalition(), Participant: "p1"}, done.Seq-1, 1)
	if err != nil || len(page.Events) != 1 || strings.Contains(string(page.Events[0]), "confidential") {
		t.Errorf("%s, %v", page.Events, err)
	}
}

func TestANodeThatMakesARedactionUpGetsNoneThrough(t *testing.T) {
	t.Parallel()
	_, who, asked := redacting(t, 2)
	_, err := who.Send(t.Context(), coalition.Observe{Source: "chat", Content: "confidential"})
	if no, ok := err.(*coalition.Refusal); !ok || no.Detail.PolicyID != "discretion" || !strings.Contains(no.Detail.Message, "payload.content") {
		t.Errorf("it is not held for review: %v", err)
	}
	if n := asked[3].Load(); n != 1 {
		t.Errorf("a Steward that allows it was asked %d times", n)
	}
}
