//go:build unix

package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// span is how long the cluster is measured in peace, and again under attack.
// Seconds show that it holds; a minute measures: -args -span 1m.
var span = flag.Duration("span", 0, "how long TestAnHonestClientIsServedUnderAttack measures; 0: 0.5s, or 3s with DELIBERD_LONG=1")

// attackEnv makes this test program the attackers: they run in a process of
// their own at the lowest priority, since all share the machine.
const attackEnv = "DELIBERD_TEST_ATTACK"

// memoryBound is what a node may hold under attack, in bytes.
const memoryBound = 1 << 30

func TestAnHonestClientIsServedUnderAttack(t *testing.T) {
	l := newLab(t)
	ps := l.foundFour()
	l.agents("ops-a", ps[0], "ada", "ben")
	// The honest client writes as fast as it can, which uses up the default quota in a long run on a fast machine.
	l.do(l.as("ops-a", ps[0], "agent", "quota", "ada", "--actions", "200000", "--bytes", "500000000")...)
	me, err := client.ReadIdentity(filepath.Join(l.dir, "keys", "ada.json"))
	if err != nil {
		t.Fatal(err)
	}
	var urls []string
	for _, p := range ps {
		urls = append(urls, p.URL)
	}
	honest, err := client.New(urls, client.As(me), client.WithPatience(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	span := cmp.Or(*span, testmode.Size(500*time.Millisecond, 3*time.Second))
	peace := writes(t, honest, span)

	attack := exec.Command(os.Args[0], "-test.run=^TestAttackers$", "-test.timeout=1h")
	attack.Env = append(os.Environ(), attackEnv+"="+strings.Join(urls, " "), "DELIBERD_TEST_VICTIM="+filepath.Join(l.dir, "keys", "ben.json"))
	var log bytes.Buffer
	attack.Stdout, attack.Stderr = &log, &log
	begun, err := attack.StdinPipe() // its end ends the attack
	if err != nil {
		t.Fatal(err)
	}
	if err := attack.Start(); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Setpriority(syscall.PRIO_PROCESS, attack.Process.Pid, 19); err != nil {
		t.Log(err)
	}
	defer func() {
		_ = begun.Close()
		if err := attack.Wait(); err != nil {
			t.Errorf("the attackers: %v: %s", err, log.String())
		}
	}()
	time.Sleep(time.Second) // they open their connections
	war := writes(t, honest, span)
	t.Logf("%d writes in %s of peace, %d under attack: %.2f", peace, span, war, float64(war)/float64(peace))
	for _, p := range ps {
		held := resident(t, p.PID())
		t.Logf("%s holds %d MiB", filepath.Base(p.Home), held>>20)
		if held > memoryBound {
			t.Errorf("%s holds %d MiB", filepath.Base(p.Home), held>>20)
		}
	}
	if war == 0 {
		t.Error("nothing was written under attack")
	}
}

// decide opens a round and votes, which ends it: open ones are counted by quotas.
func decide(ctx context.Context, c *client.Client, id string) (string, error) {
	r, _, err := client.Do(ctx, c, agora.KindPropose, agora.ProposeBody{ID: id, Action: []byte(`{}`), Voters: []string{"ada"}, Quorum: agora.Count(1), AutoEvaluate: true})
	if err == nil {
		_, _, err = client.Do(ctx, c, agora.KindVote, agora.VoteBody{RoundID: r.RoundID, Choice: agora.Yes})
	}
	return r.RoundID, err
}

// writes decides rounds one after the other, each acknowledged, and counts them.
func writes(t *testing.T, c *client.Client, span time.Duration) (n int) {
	t.Helper()
	for end := time.Now().Add(span); time.Now().Before(end); n++ {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		_, err := decide(ctx, c, "")
		cancel()
		if err != nil {
			t.Fatalf("write %d: %v", n+1, err)
		}
	}
	return n
}

// resident is the memory that a process holds, in bytes; 0 where that cannot be read.
func resident(t *testing.T, pid int) int64 {
	t.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		return 0
	}
	pages, err := strconv.ParseInt(strings.Fields(string(text))[1], 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return pages * int64(os.Getpagesize())
}

// TestAttackers is the attackers' process; by itself it does nothing.
func TestAttackers(t *testing.T) {
	urls := strings.Fields(os.Getenv(attackEnv))
	if len(urls) == 0 {
		t.Skip("nobody to attack")
	}
	ctx, stop := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	for _, url := range urls {
		host := strings.TrimPrefix(url, "http://")
		forever := func(n int, attack func()) {
			for range n {
				wg.Go(func() {
					for ctx.Err() == nil {
						attack()
					}
				})
			}
		}
		forever(66, func() { slowBody(ctx, host) })
		forever(50, func() { silentReader(ctx, host) })
		forever(500, func() { idle(ctx, host) })
		forever(2, func() { post(ctx, url, strings.Repeat("[", 1<<19)) })
		forever(2, func() { post(ctx, url, strangersAction(t)) })
		replay := victimsAction(t, url)
		forever(2, func() { post(ctx, url, replay) })
	}
	_, _ = io.Copy(io.Discard, os.Stdin)
	stop()
	wg.Wait()
}

// hold keeps a connection on which it has sent something until its other end
// closes it or the attack is over.
func hold(ctx context.Context, host, text string) {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", host)
	if err != nil {
		time.Sleep(10 * time.Millisecond)
		return
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if _, err := io.WriteString(conn, text); err == nil {
		_, _ = conn.Read(make([]byte, 1)) // one byte of an answer, and no more
		select {
		case <-ctx.Done():
		case <-time.After(10 * time.Second):
		}
	}
}

func slowBody(ctx context.Context, host string) {
	hold(ctx, host, fmt.Sprintf("POST /rpc HTTP/1.1\r\nHost: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", host, 1<<20, strings.Repeat(" ", 1<<20-1)))
}

func silentReader(ctx context.Context, host string) {
	one := `{"jsonrpc":"2.0","id":1,"method":"rpc.discover"}`
	batch := "[" + strings.Repeat(one+",", 99) + one + "]"
	hold(ctx, host, fmt.Sprintf("POST /rpc HTTP/1.1\r\nHost: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", host, len(batch), batch))
}

func idle(ctx context.Context, host string) { hold(ctx, host, "") }

func post(ctx context.Context, url, body string) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url+"/rpc", strings.NewReader(body))
	if err != nil {
		return
	}
	req.Header.Set("Content-Type", "application/json")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		time.Sleep(time.Millisecond)
		return
	}
	_, _ = io.Copy(io.Discard, res.Body)
	_ = res.Body.Close()
}

// strangersAction is signed well, by nobody the cluster knows.
func strangersAction(t *testing.T) string {
	key, err := sign.NewKey(rand.Reader)
	if err != nil {
		t.Error(err)
		return "{}"
	}
	return signedCall(t, client.IdentityOf(strings.Repeat("0", 64), key.Public().PeerID(), key), "membership.join", map[string]string{"x": strings.Repeat("x", 1<<18)})
}

// victimsAction is an action that was accepted once.
func victimsAction(t *testing.T, url string) string {
	me, err := client.ReadIdentity(os.Getenv("DELIBERD_TEST_VICTIM"))
	if err != nil {
		t.Fatal(err)
	}
	text := signedCall(t, me, string(agora.KindPropose), agora.ProposeBody{Action: []byte(`{}`), Voters: []string{"ben"}, Quorum: agora.Count(1)})
	post(context.Background(), url, text)
	return text
}

func signedCall(t *testing.T, who *client.Identity, kind string, body any) string {
	c, err := client.New([]string{"http://127.0.0.1:1"}, client.As(who))
	if err != nil {
		t.Fatal(err)
	}
	action, err := c.Sign(context.Background(), kind, body)
	if err != nil {
		t.Error(err)
		return "{}"
	}
	text, err := json.Marshal(map[string]any{"jsonrpc": "2.0", "id": 1, "method": kind, "params": action})
	if err != nil {
		t.Error(err)
	}
	return string(text)
}
