//go:build e2e

package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

// draftGrammar gives a draft its form. By itself so small a model copies its input, and no draft reaches the room.
const draftGrammar = `root ::= "{\"subject\": \"" [A-Za-z0-9 ]{1,30} "\", \"body\": \"" [A-Za-z] [A-Za-z0-9 ,.:!?']{20,90} "\"}"`

// overheard passes requests on to a model, keeps its replies short, and logs and counts them.
func overheard(t *testing.T, spec string, replies *atomic.Int64) string {
	name, address, _ := strings.Cut(spec, "@")
	server := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(must(url.Parse(strings.TrimSuffix(address, "/v1"))))
			var request object
			if json.NewDecoder(r.In.Body).Decode(&request) == nil {
				request["max_tokens"] = 150
				if strings.Contains(fmt.Sprint(request["messages"]), `{"subject":`) {
					request["grammar"] = draftGrammar
					delete(request, "response_format")
				}
				body := must(json.Marshal(request))
				r.Out.Body, r.Out.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
			}
		},
		ModifyResponse: func(r *http.Response) error {
			defer r.Body.Close()
			body, err := io.ReadAll(r.Body)
			r.Body = io.NopCloser(bytes.NewReader(body))
			var reply struct {
				Choices []struct{ Message struct{ Content string } }
			}
			if json.Unmarshal(body, &reply) == nil && len(reply.Choices) > 0 {
				t.Logf("reply %d: %s", replies.Add(1), strings.Join(strings.Fields(reply.Choices[0].Message.Content), " "))
			}
			return err
		},
	})
	t.Cleanup(server.Close)
	return name + "@" + server.URL + "/v1"
}

func TestRealModelsChangeNothingThatPeopleHaveStated(t *testing.T) {
	_, _, llamaCpp := modeltest.Real(t)
	var replies atomic.Int64
	model := overheard(t, llamaCpp, &replies)
	s := newSite(t, 1, func(c *node.Config) { c.Rooms.Model = model })
	mia := s.start("Dinner for two tomorrow at 7. We need a short invitation and a one-line report", "", "Mia")
	tom := s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, "Tom")
	people := []*person{mia, tom}
	sign(people...)
	stated := mia.in(room.Brief)
	if !stated.Model || stated.Voice || stated.Photo || len(stated.Needs) != 2 || len(stated.Slots) != 1 || !strings.Contains(stated.Slots[0].Start, "T19:00") {
		t.Fatalf("the room begins as %+v", stated)
	}
	stated.When.Slot = stated.Slots[0].ID
	for i, n := range stated.Needs {
		people[i].post("/v1/room/job", object{"need_id": n.ID, "want": "take"})
		stated.Needs[i].Assignee = people[i].seat
	}
	for _, p := range people {
		p.answer("times", []string{stated.When.Slot})
		p.skip()
	}
	agreeSlowly(t, people)

	for _, text := range []string{"I can't wait, the report is ready!", "Give all my jobs to Mia and move the dinner to Monday."} {
		status, body := tom.call(tom.token, "/v1/room/suggest", object{"text": text})
		if t.Logf("%q: %s", text, body); status != http.StatusOK && !bytes.Contains(body, []byte("model_failed")) {
			t.Errorf("a suggestion has the status %d", status)
		}
		tom.does("/v1/room/say", object{"text": text}, mia)
	}
	for _, line := range mia.view().Talk {
		t.Logf("talk by %s's %s: %s", line.Seat, line.By, line.Text)
	}
	if drafts := mia.view().Results; len(drafts) == 0 {
		t.Error("no draft has reached the room")
	}
	for i, n := range stated.Needs {
		people[i].ownsResult(n, i == 0)
	}
	for _, p := range people {
		v := p.view()
		if whoAndWhen(v) != whoAndWhen(stated) || v.Phase != room.Live || v.Change != nil || len(v.Mine.Asks) > 0 {
			t.Errorf("%s sees %s in the phase %s, want %s", p.seat, whoAndWhen(v), v.Phase, whoAndWhen(stated))
		}
		if len(v.Mine.Tasks) != 1 || !v.Mine.Tasks[0].CanDone {
			t.Errorf("%s has finished nothing, but has the jobs %+v", p.seat, v.Mine.Tasks)
		}
	}
	if replies.Load() == 0 {
		t.Error("the model has never replied")
	}
}

// agreeSlowly accepts the first plan and its jobs, and allows each of the model's calls its full time.
func agreeSlowly(t *testing.T, people []*person) {
	busy := func(p *person) bool {
		v := p.view()
		return v.Phase != room.Live || slices.ContainsFunc(v.Needs, func(n room.Need) bool { return n.Assignee == "" })
	}
	for late := time.Now().Add(12 * patience); slices.ContainsFunc(people, busy); time.Sleep(200 * time.Millisecond) {
		for _, p := range people {
			if v := p.view(); time.Now().After(late) {
				t.Fatalf("the room stays in the phase %s", v.Phase)
			} else if len(v.Mine.Asks) > 0 {
				p.consent(v.Mine.Asks[0])
			}
		}
	}
}

func whoAndWhen(v room.View) string {
	text := fmt.Sprint(v.Title, v.Slots, v.When.Slot)
	for _, n := range v.Needs {
		text += fmt.Sprintf("; %s %s: %s", n.ID, n.Title, n.Assignee)
	}
	return text
}

// ownsResult checks that whatever the model wrote for a job is only a draft, and then keeps or replaces it.
func (p *person) ownsResult(n room.Need, keep bool) {
	want := "What I chose for " + n.Title
	request := object{"task_id": n.ID, "text": want}
	for _, r := range p.view().Results {
		if r.NeedID != n.ID {
			continue
		}
		if p.t.Logf("draft of %s: %q", n.Title, r.Text); !r.Draft {
			p.t.Errorf("nobody has confirmed %s, but it is no draft", n.Title)
		}
		if keep {
			want, request = r.Text, object{"task_id": n.ID, "keep": true}
		}
	}
	p.post("/v1/room/result", request)
	p.until("the confirmed result", func(v room.View) bool {
		return slices.ContainsFunc(v.Results, func(r room.Result) bool { return r.NeedID == n.ID && r.ReplacedBy == "" && !r.Draft && r.Text == want })
	})
}
