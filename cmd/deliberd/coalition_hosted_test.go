//go:build e2e

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// post repeats a request while the node is unavailable, and returns the first
// value of a field in the response.
func (l *lab) post(p *proc, token, path, field, body string, args ...any) (value string) {
	l.Helper()
	l.await("POST "+path, func() error {
		r, _ := http.NewRequest("POST", p.URL+path, strings.NewReader(fmt.Sprintf(body, args...)))
		r.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}, "Accept": {"application/json, text/event-stream"}}
		res, err := http.DefaultClient.Do(r)
		if err != nil {
			return err
		}
		defer res.Body.Close()
		text, _ := io.ReadAll(res.Body)
		if res.StatusCode == http.StatusServiceUnavailable {
			return fmt.Errorf("%s", text)
		}
		found := regexp.MustCompile(`"` + field + `":\[?"([^"]*)"`).FindSubmatch(text)
		if res.StatusCode != http.StatusOK || found == nil {
			l.Fatalf("POST %s: status %d, no %s in %s", path, res.StatusCode, field, text)
		}
		value = string(found[1])
		return nil
	})
	return value
}

func TestHostedMembersFinishAtLaterVotersAfterTheirNodeIsKilledForGood(t *testing.T) {
	l := newLab(t)
	first := l.place("node-a")
	l.do(first.SetupArgs("init", "--operator", "ops", "--keys", filepath.Join(l.dir, "keys"))...)
	l.startAll([]*proc{first})
	admin := func(p *proc) string {
		text, err := os.ReadFile(filepath.Join(p.Data(), "admin.token"))
		l.ok(err)
		return strings.TrimSpace(string(text))
	}
	keysAt := func(want int, ps ...*proc) {
		for _, p := range ps {
			l.await("the seat keys of "+p.Home, func() error {
				if files, _ := filepath.Glob(filepath.Join(p.Data(), "seat-keys", "*[^w]")); len(files) != want {
					return fmt.Errorf("%v", files)
				}
				return nil
			})
		}
	}
	later, _ := json.Marshal(time.Now().Add(time.Hour).UTC().Truncate(time.Second))
	id := l.post(first, admin(first), "/admin/coalitions", "coalition_id", `{"goal":"Hold the fair","roles":[{"id":"member"}],"rules":[],"deadline":%s,"deciders":["mia"]}`, later)
	invitation := l.post(first, admin(first), "/admin/coalitions/"+id+"/invitations", "invitation", `{"participant":"mia"}`)
	mia := l.post(first, "", "/invitations/redeem", "token", `{"invitation":%q}`, invitation)
	tool := func(p *proc, field, name, arguments string, args ...any) string {
		return l.post(p, mia, "/mcp", field, `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":%q,"arguments":%s}}`, name, fmt.Sprintf(arguments, args...))
	}
	consent := func(p *proc, kind, subject string) {
		l.post(p, mia, "/v1/agent/answers", "consent_sig", `{"interrupt_id":"%s:%s:1:mia","consent":true}`, kind, subject)
	}
	tool(first, "participant", "join_coalition", `{"invite":%q}`, id)
	l.post(first, mia, "/v1/agent/vault", "keys", `{"values":{"diet":"no nuts"}}`)

	var ps []*proc
	for _, name := range []string{"b", "c", "d"} {
		ps = append(ps, l.invite("ops", first, "node-"+name, "voter"))
	}
	keysAt(1, ps...)
	for _, p := range ps { // it has the host's key
		l.post(p, mia, "/v1/agent/vault", "keys", `{"values":{}}`)
		l.await("a view at "+p.Home, func() error {
			r, _ := http.NewRequest("GET", p.URL+"/v1/log", nil)
			r.Header.Set("Authorization", "Bearer "+mia)
			res, err := http.DefaultClient.Do(r)
			if err == nil && res.Body.Close() == nil && res.StatusCode != http.StatusOK {
				err = fmt.Errorf("status %d", res.StatusCode)
			}
			return err
		})
	}
	first.Kill()
	l.ok(os.RemoveAll(first.Home))

	for _, p := range ps {
		if key := l.post(p, mia, "/v1/agent/vault", "keys", `{"values":{"zone":"north"}}`); key != "diet" {
			t.Errorf("the vault begins with %q", key)
		}
	}
	host := func(field, typ, payload string, args ...any) string {
		return l.post(ps[0], admin(ps[0]), "/admin/coalitions/"+id+"/host-events", field, `{"type":%q,"scope":{"audience":"coalition"},"payload":%s}`, typ, fmt.Sprintf(payload, args...))
	}
	consent(ps[0], "charter", id)
	task := host("need_id", "need", `{"description":"Tents","requirements":[],"window":{"start":%s,"end":%[1]s}}`, later)
	l.post(ps[1], mia, "/v1/agent/offer", "offer_id", `{"need_id":%q}`, task)
	consent(ps[2], "plan", l.post(ps[0], admin(ps[0]), "/admin/coalitions/"+id+"/plans", "plan_id", `{"decision_ms":600000}`))
	consent(ps[1], "commitment", tool(ps[0], "commitment_id", "commit", `{"coalition_id":%q,"task_id":%q,"status":"pending"}`, id, task))
	tool(ps[2], "event_id", "report_done", `{"coalition_id":%q,"task_id":%q}`, id, task)
	host("reason", "dissolve", `{"reason":"completed"}`)
	keysAt(0, ps...)
	if ended := tool(ps[1], "ended", "my_view", `{"coalition_id":%q}`, id); ended != "completed" {
		t.Errorf("the Coalition ended as %q", ended)
	}
}

func TestTheHostedMembersGuideWorks(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/hosted.md", `"participant":"mia"`, `{"keys":["diet"]}`, `"offer_id"`,
		"quarantined", "released")
}
