package rpc

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/internal/base/canon"
)

const askStatus = `{"jsonrpc":"2.0","id":1,"method":"node.status"}`

// TestSlowSendersShutNobodyOut fills the memory for bodies with senders that
// stop one byte before the end.
func TestSlowSendersShutNobodyOut(t *testing.T) {
	const memory = 8 << 20
	h := newHouse(t, func(c *Config) { c.Memory = memory })
	url := strings.TrimPrefix(h.url, "http://")
	for i := range 3 * memory / canon.MaxBytes {
		conn, err := net.Dial("tcp", url)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = conn.Close() }()
		_, err = fmt.Fprintf(conn, "POST /rpc HTTP/1.1\r\nHost: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", url, canon.MaxBytes, strings.Repeat(" ", canon.MaxBytes-1))
		if err != nil {
			t.Fatal(err)
		}
		if i%16 == 0 {
			h.ask()
		}
	}
	h.ask()
}

// TestSilentReadersShutNobodyOut asks for much and reads nothing.
func TestSilentReadersShutNobodyOut(t *testing.T) {
	const memory = 24 << 20
	h := newHouse(t, func(c *Config) { c.Memory = memory })
	const size = 8 << 20
	big := json.RawMessage(`"` + strings.Repeat("x", size) + `"`)
	h.door.methods["test.big"] = func(ctx context.Context, _ call) (any, error) { api.Vouch(ctx); return big, nil }
	url := strings.TrimPrefix(h.url, "http://")
	for i := range 3 * memory / size {
		conn, err := net.Dial("tcp", url)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = conn.Close() }()
		body := `{"jsonrpc":"2.0","id":1,"method":"test.big"}`
		if _, err = fmt.Fprintf(conn, "POST /rpc HTTP/1.1\r\nHost: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", url, len(body), body); err != nil {
			t.Fatal(err)
		}
		if _, err := bufio.NewReaderSize(conn, 16).ReadByte(); err != nil { // it has begun to leave
			t.Fatal(err)
		}
		if i%2 == 0 {
			h.ask()
		}
	}
	h.ask()
}

// Whoever repeats a member's action has not signed anything himself.
func TestARepeatedActionMakesNobodyAMember(t *testing.T) {
	h := newHouse(t, nil)
	h.bearer = ""
	h.door.methods["test.vouched"] = func(ctx context.Context, _ call) (any, error) { return api.Vouched(ctx), nil }
	action, err := h.key.Sign(apitest.Cluster, "01ARZ3NDEKTSV4RRFFQ69G5FAV", "acp.submit", "ada", struct{}{})
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"true", "false"} {
		if r := h.call("acp.submit", action); r.Error != nil {
			t.Fatal(r.Error)
		}
		if got := string(h.call("test.vouched", struct{}{}).Result); got != want {
			t.Errorf("time %d: vouched is %s", i+1, got)
		}
		http.DefaultClient.CloseIdleConnections() // the next speaks over a connection of his own
	}
}

func TestABatchHasRoomForWhatFits(t *testing.T) {
	const memory = 3 << 20
	h := newHouse(t, func(c *Config) { c.Memory = memory })
	big := json.RawMessage(`"` + strings.Repeat("x", memory/3) + `"`)
	h.door.methods["test.big"] = func(ctx context.Context, _ call) (any, error) { api.Vouch(ctx); return big, nil }
	one := `{"jsonrpc":"2.0","id":1,"method":"test.big"}`
	res, err := http.Post(h.url, "application/json", strings.NewReader("["+strings.Repeat(one+",", 3)+one+"]"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = res.Body.Close() }()
	var answers []response
	if err := json.NewDecoder(res.Body).Decode(&answers); err != nil || len(answers) != 4 {
		t.Fatalf("%d answers, %v", len(answers), err)
	}
	for i, a := range answers {
		if full := i >= 2; full != (a.Error != nil && a.Error.Data.Code == api.CodeBusy) {
			t.Errorf("answer %d: %d bytes, %+v", i+1, len(a.Result), a.Error)
		}
	}
}

// ask is an honest client's call.
func (h *house) ask() {
	h.t.Helper()
	if status, text := h.post(askStatus); status != http.StatusOK || !strings.Contains(text, `"result"`) {
		h.t.Fatalf("an honest client got %d %s", status, text)
	}
}
