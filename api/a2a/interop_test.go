package a2a_test

import (
	"bufio"
	"bytes"
	"io"
	"math"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

const (
	separators = "a\u2028b\u2029c\u0085d"
	escaped    = `a\u2028b\u2029c\u0085d`
)

func TestStreamsHaveNoCharacterAtWhichPythonEndsALine(t *testing.T) {
	t.Parallel()
	l := start(t, nil)
	p1 := l.admit(l.open(), 0).join()
	body := frame(p1.CoalitionID, part(p1.sign(chat(separators), everybody).Text()))
	_, stream := l.call("POST", "/a2a", p1.Token, bytes.Replace(body, []byte("SendMessage"), []byte("SendStreamingMessage"), 1), active...)
	if contains(t, stream, escaped); bytes.Count(stream, []byte("data: ")) != 1 {
		t.Errorf("the stream is not the one task: %s", stream)
	}
	feed := p1.follow()
	for _, want := range []string{"RUN_STARTED", "STATE_SNAPSHOT", "STATE_DELTA"} {
		if want == "STATE_DELTA" {
			p1.says(p1.sign(chat(separators), everybody))
		}
		if e := feed.next(); e.Type != want || want != "RUN_STARTED" && !strings.Contains(feed.lines.Text(), escaped) {
			t.Errorf("got %s, want %s with escapes", feed.lines.Text(), want)
		}
	}
}

func TestAPostedRunInputGetsTheFeedUnderItsOwnIDs(t *testing.T) {
	t.Parallel()
	l := start(t, func(cfg *a2a.Config) { cfg.Rotation = 50 * time.Millisecond })
	p1 := l.admit(l.open(), 0).join()
	_, text := l.call("POST", "/v1/feed", p1.Token, []byte(`{"threadId":"t","runId":"r","state":{},"messages":[],"tools":[],"context":[]}`))
	contains(t, text, `{"runId":"r","threadId":"t","type":"RUN_STARTED"}`, "STATE_SNAPSHOT", `{"runId":"r","threadId":"t","type":"RUN_FINISHED"}`)
	_, text = l.call("POST", "/v1/feed", p1.Token, []byte(`{}`))
	contains(t, text, `"threadId":"`+p1.CoalitionID)
	for _, body := range []string{"", "[]", `{"runId":1}`, `{"threadId":"` + strings.Repeat("x", 1025) + `"}`} {
		if status, text := l.call("POST", "/v1/feed", p1.Token, []byte(body)); status != 422 {
			t.Errorf("%.20s: %d %s", body, status, text)
		}
	}
}

func TestTheJavaScriptClientOfAGUIFollowsAFeed(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	dir := os.Getenv("NPM_PREFIX")
	if dir == "" {
		t.Skip("NPM_PREFIX names no directory with @ag-ui/client in it")
	}
	l := start(t, nil)
	p1 := l.admit(l.open(), 0).join()
	script, err := os.ReadFile("testdata/feed.mjs")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "node", "--input-type=module", "-", l.url+"/v1/feed", p1.Token, "3")
	cmd.Dir, cmd.Stdin, cmd.Stderr = dir, bytes.NewReader(script), os.Stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if got = append(got, lines.Text()); len(got) == 2 {
			p1.says(p1.sign(chat(separators), everybody))
		}
	}
	if err, want := cmd.Wait(), `thread-7 run-9|[null,null]|[null,null,"`+separators+`"]`; err != nil || strings.Join(got, "|") != want {
		t.Errorf("%v: got %q, want %q", err, got, want)
	}
}

func TestAMembersBodyIsReadOnlyUpToItsLimit(t *testing.T) {
	t.Parallel()
	l := start(t, nil)
	p1 := l.admit(l.open(), 0)
	for path, most := range map[string]int64{"/a2a": 1 << 20, "/v1/feed": 16 << 20} {
		body := &io.LimitedReader{R: rand.NewChaCha8([32]byte{}), N: math.MaxInt64}
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", path, body)
		r.Header.Set("Authorization", "Bearer "+p1.Token)
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("A2A-Extensions", card.Extension)
		l.door.Routes()["POST "+path].ServeHTTP(w, r)
		if echoed := w.Header().Get("A2A-Extensions"); (echoed == card.Extension) != (path == "/a2a") {
			t.Errorf("%s names the extensions %q", path, echoed)
		}
		if read := math.MaxInt64 - body.N; w.Code != 413 || read != most+1 || !strings.HasPrefix(w.Body.String(), `{"error":{"code":"too_large"`) {
			t.Errorf("%s: %d %s after %d bytes", path, w.Code, w.Body, read)
		}
	}
}

func TestAnExchangeIsAnsweredOverHTTPAndJSONToo(t *testing.T) {
	t.Parallel()
	l := start(t, nil)
	p1 := l.admit(l.open(), 0).join()
	send := func(envelope []byte) []byte {
		_, text := l.call("POST", "/a2a/rest/message:send", p1.Token,
			[]byte(`{"message":{"message_id":"m","role":1,"context_id":"`+p1.CoalitionID+`","parts":[{"data":`+string(envelope)+`,"mediaType":"`+card.MediaType+`"}]}}`), active...)
		return text
	}
	contains(t, send(p1.sign(chat("x"), everybody).Text()), `{"task":`, "TASK_STATE_COMPLETED", "coalition.receipt")
	contains(t, send([]byte(`{"a":1,"a":2}`)), "TASK_STATE_REJECTED", "schema_invalid")
}
