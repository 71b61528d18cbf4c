package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/pflag"
	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreTopFunction("github.com/libp2p/go-libp2p/p2p/net/swarm.init.func1"))
}

func options(t *testing.T, args ...string) (o Options) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	o.Flags(flags)
	must(t, flags.Parse(args))
	return o
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	if r, ok := machine.IsRefusal(err); !ok || r.Code != code {
		t.Errorf("%v, want %s", err, code)
	}
}

func TestATinyRunMeasuresEverySystemAndRemovesItsData(t *testing.T) {
	testmode.LongOnly(t) // it waits for the elections of one cluster after another
	o := options(t, "--restarts=1", "--serial=1", "--clients=3", "--each=1", "--verdicts=1", "--delay=2ms", "--distance=2ms",
		"--rate=4", "--envelopes=1", "--decisions=3", "--voters=1,2", "--scratch", t.TempDir(), "--out", t.TempDir())
	peer := func(name string) System { return (&fake{name: name, write: func(Write) error { return nil }}).start }
	r, err := Compare(t.Context(), o, func(int) {}, Peers{Alternating: []System{peer("etcd 1, gRPC")}, Isolated: []System{peer("CometBFT 1")}})
	must(t, err)
	if len(r.Loads[0].Rows) != 8 || len(r.Loads[1].Rows) != 8 || len(r.Paced.Rows) != 8 || len(r.Targets) != 3 || len(r.Sizes) != 2 || len(r.Verdicts) != 7 {
		t.Error(r.Tables())
	}
	wantText(t, read(t, o.Out, "bench.md"), "| 3 clients", "| bare Raft, verified", "| CometBFT 1", "| contested verdict", "| state per three-vote")
	if left, err := os.ReadDir(o.Scratch); err != nil || len(left) > 0 {
		t.Error(left, err)
	}
}

func TestWrongOptionsAreRefusedBeforeAnythingStarts(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "bench.md"), []byte("notes without marks"), 0o600))
	for _, arg := range []string{"--restarts=0", "--serial=0", "--clients=1025", "--each=0", "--verdicts=-1", "--delay=0", "--delay=1s", "--rate=-1", "--envelopes=101", "--decisions=-1", "--voters=4,x",
		"--distance=-1ms", "--distance=1s", "--voters=32", "--voters=4,4", "--cpuprofile=" + dir, "--out=" + dir} {
		_, err := Run(t.Context(), options(t, arg), func(int) { t.Fatal(arg, "was accepted") })
		wantCode(t, err, "usage")
	}
}

type fake struct {
	name            string
	write           func(Write) error
	unsteady        int // for so many starts
	settled, closed int
}

func (f *fake) start(context.Context, string) (Cluster, error) { return f, nil }
func (f *fake) Settle(context.Context) error                   { f.settled++; return nil }
func (f *fake) Steady() bool                                   { return f.closed >= f.unsteady }
func (f *fake) Close() error                                   { f.closed++; return nil }
func (f *fake) Writers() []Writer {
	return []Writer{{f.name, func(_ context.Context, w Write) error { return f.write(w) }}}
}

func blanks(n int) ([]Write, error) { return make([]Write, n), nil }

func TestSystemsAlternateAndTheWarmUpDoesNotCount(t *testing.T) {
	var calls string
	var clusters []Cluster
	for _, name := range []string{"A", "B", "C"} {
		clusters = append(clusters, &fake{name: name, write: func(Write) error { calls += name; return nil }})
	}
	tallies, err := takeTurns(t.Context(), clusters, blanks, 1, load{clients: 1, writes: 2, turns: 4})
	must(t, err)
	if calls != "ACB"+strings.Repeat("BBCCAA"+"AACCBB", 2) || len(tallies[0].latencies) != 8 || clusters[0].(*fake).settled != 5 {
		t.Error(calls, tallies, clusters[0])
	}
}

func TestConcurrentClientsSendEachWriteOnce(t *testing.T) {
	writes := make([]Write, 12)
	for i := range writes {
		writes[i].Text = []byte{0}
	}
	f := &fake{write: func(w Write) error { w.Text[0]++; return nil }}
	must(t, new(tally).measure(t.Context(), f, f.Writers()[0], load{clients: 4}, writes))
	if slices.ContainsFunc(writes, func(w Write) bool { return w.Text[0] != 1 }) {
		t.Error(writes)
	}
}

// The first write returns only once the last has been sent, so a closed loop would hang.
func TestAnOpenLoopSendsOnScheduleWhileAWriteStalls(t *testing.T) {
	t.Parallel()
	dues, last := make([]time.Time, 5), make(chan struct{})
	load{rate: 1000}.drive(t.Context(), len(dues), func(i int, due time.Time) {
		if dues[i] = due; time.Now().Before(due) {
			t.Errorf("write %d was sent early", i)
		}
		switch i {
		case 0:
			<-last
		case len(dues) - 1:
			close(last)
		}
	})
	for i, due := range dues {
		if after := due.Sub(dues[0]); after != time.Duration(i)*time.Millisecond {
			t.Errorf("the latency of write %d counts from %s", i, after)
		}
	}
}

func TestAFailedWriteFailsTheMeasurement(t *testing.T) {
	broken := &fake{write: func(Write) error { return io.ErrShortWrite }}
	if _, err := takeTurns(t.Context(), []Cluster{broken}, blanks, 0, load{clients: 4, writes: 8, turns: 4}); !errors.Is(err, io.ErrShortWrite) {
		t.Error(err)
	}
}

func TestOnlyABusyNodeIsAskedAgain(t *testing.T) {
	codes := []string{api.CodeBusy, api.CodeManyWaits, api.CodeNoLeader, api.CodeBusy}
	_, err := whileBusy(t.Context(), func(context.Context, []byte) (api.Answer, error) {
		code := codes[0]
		codes = codes[1:]
		return api.Answer{}, machine.Refuse(code, "try again", "refused")
	}, nil)
	wantCode(t, err, api.CodeNoLeader)
}

func TestTheVerifiedFloorChecksTheSignatureForEachNode(t *testing.T) {
	forged, checks := errors.New("forged"), 0
	err := new(bareRaft).Writers()[1].Write(t.Context(), Write{verify: func() error {
		if checks++; checks == Nodes {
			return forged
		}
		return nil
	}})
	if !errors.Is(err, forged) {
		t.Error(err)
	}
}

func TestAMeasurementIsRepeatedWhenALeaderChanged(t *testing.T) {
	run := func(f *fake, result error) error {
		return onNewClusters(t.Context(), "31 voters", t.TempDir(), []System{f.start}, func(context.Context, []Cluster) error { return result })
	}
	twice := &fake{unsteady: 2}
	if err := run(twice, nil); err != nil || twice.closed != 3 {
		t.Error(err, twice.closed)
	}
	wantCode(t, run(&fake{unsteady: attempts}, nil), CodeUnsteady)
	err := run(&fake{unsteady: attempts}, errors.New("a write was refused"))
	wantCode(t, err, CodeUnsteady)
	wantText(t, err.Error(), "31 voters", "a write was refused")
}

func TestAMeasurementIsRepeatedOnlyAfterAStartThatWasSlow(t *testing.T) {
	for failure, want := range map[error]int{errSlowStart: slowStarts, errors.New("the port is in use"): 1} {
		starts := 0
		err := onNewClusters(t.Context(), "writes", t.TempDir(), []System{func(context.Context, string) (Cluster, error) {
			starts++
			return nil, failure
		}}, nil)
		if wantText(t, fmt.Sprint(err), failure.Error()); starts != want {
			t.Errorf("%v: %d starts, want %d", failure, starts, want)
		}
	}
}

func TestAMeasurementThatDoesNotEndIsUnsteadyUnlessTheRunHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := new(fake)
		hang := func(ctx context.Context) error {
			return onNewClusters(ctx, "31 voters", t.TempDir(), []System{f.start}, func(ctx context.Context, _ []Cluster) error {
				<-ctx.Done()
				return ctx.Err()
			})
		}
		if wantCode(t, hang(t.Context()), CodeUnsteady); f.closed != 1 {
			t.Errorf("%d attempts, want one", f.closed)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := hang(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("after the end of the run: %v", err)
		}
	})
}

// refusing is a dialer that does not reach one address.
type refusing struct{ address *string }

func (d refusing) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	if address == *d.address {
		return nil, errors.New("no route")
	}
	return new(net.Dialer).DialContext(ctx, network, address)
}

// withoutOneLink is a cluster whose first two nodes reach each other only through a relay.
func withoutOneLink(t *testing.T) embedded.Config {
	var addresses [2]string
	return embedded.Config{Nodes: Nodes, Dir: t.TempDir(), Tune: func(i int, c *node.Config) {
		if i < len(addresses) {
			addresses[i], c.Dialer = "127.0.0.1:"+path.Base(c.Listen[0]), refusing{&addresses[1-i]}
		}
	}}
}

func TestAStartIsSlowOnlyIfItsOwnLimitHasPassed(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	if _, err := startSubject(t.Context(), withoutOneLink(t), 4*time.Second); !errors.Is(err, errSlowStart) {
		t.Errorf("with a relayed link: %v", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := startSubject(ctx, withoutOneLink(t), attemptLimit); err == nil || errors.Is(err, errSlowStart) {
		t.Errorf("after the end of the run: %v", err)
	}
	if _, err := startSubject(t.Context(), embedded.Config{Nodes: -1}, attemptLimit); err == nil || errors.Is(err, errSlowStart) {
		t.Errorf("with a wrong size: %v", err)
	}
}

func TestAClusterIsNotMeasuredWhileANodeLacksALink(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	s, err := startSubject(ctx, embedded.Config{Nodes: Nodes, Dir: t.TempDir()}, attemptLimit)
	must(t, err)
	defer func() { must(t, s.Close()) }()
	want := "no direct connection to " + s.cluster.Node(Nodes-1).ID()
	must(t, s.cluster.Kill(Nodes-1))
	must(t, Await(ctx, "the lost link", func() bool { return strings.Contains(fmt.Sprint(peerFault(ctx, s.cluster.Node(0))), want) }))
	cancel()
	wantText(t, fmt.Sprint(s.awaitLinks(ctx)), "waiting for the links of deliberd's node 1")
}

// A busy machine can only make bytes later, so the bound always holds.
func TestNoByteArrivesEarlyInEitherDirection(t *testing.T) {
	wantDelay(t, func(d *delayer, address string) (net.Conn, error) { return d.DialContext(t.Context(), "tcp", address) })
	wantDelay(t, func(d *delayer, address string) (net.Conn, error) {
		proxy, err := d.proxy(t.Context(), address)
		must(t, err)
		t.Cleanup(func() { must(t, proxy.Close()) })
		return net.Dial("tcp", proxy.Addr().String())
	})
}

func wantDelay(t *testing.T, dial func(d *delayer, address string) (net.Conn, error)) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer listener.Close()
	d := &delayer{delay: 30 * time.Millisecond}
	client, err := dial(d, listener.Addr().String())
	must(t, err)
	defer client.Close()
	server, err := listener.Accept()
	must(t, err)
	defer server.Close()
	sent := []byte(strings.Repeat("0123456", 10_000))
	for _, ends := range [][2]net.Conn{{client, server}, {server, client}} {
		got, start := make([]byte, len(sent)), time.Now()
		_, err := ends[0].Write(sent)
		must(t, err)
		_, err = io.ReadFull(ends[1], got)
		must(t, err)
		if took := time.Since(start); took < d.delay || !slices.Equal(got, sent) {
			t.Errorf("after %s; intact: %t", took, slices.Equal(got, sent))
		}
	}
}

func TestTrafficThatEscapesTheDelayIsNoticed(t *testing.T) {
	must(t, delayed{least: 2, latencies: series{30, 20}}.check(10))
	wantCode(t, delayed{least: 2, latencies: series{30, 19, 30}}.check(10), CodeNotDelayed)
	var m mesh
	for i := range m {
		m[i].address, m[i].dialer = "abcd"[i:i+1], &delayer{}
	}
	for _, link := range [][2]int{{0, 1}, {2, 0}, {0, 3}, {1, 2}, {3, 1}, {2, 3}} {
		if m.complete() {
			t.Errorf("complete without %v", link)
		}
		m[link[0]].dialer.dialed.Store(m[link[1]].address, true)
	}
	if !m.complete() {
		t.Error("incomplete with all six links")
	}
}
