package memnet

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

var a, b = netip.MustParseAddr("127.0.1.1"), netip.MustParseAddr("127.0.1.2")

const atB = "127.0.1.2:7701"

// connected returns both ends of a connection from a to b.
func connected(t *testing.T, n *Network) (near, far net.Conn) {
	t.Helper()
	l, err := n.Listen(atB)
	if err == nil {
		near, err = n.From(a).DialContext(t.Context(), "tcp", atB)
	}
	if err == nil {
		far, err = l.Accept()
	}
	if err != nil {
		t.Fatal(err)
	}
	return near, far
}

// wantRead reads for at most a minute.
func wantRead(t *testing.T, c net.Conn, want string, wantErr error, after time.Duration) {
	t.Helper()
	began := time.Now()
	_ = c.SetReadDeadline(began.Add(time.Minute))
	got, err := io.ReadAll(c)
	if took := time.Since(began); string(got) != want || !errors.Is(err, wantErr) || took != after {
		t.Errorf("read %q and %v after %v, want %q and %v after %v", got, err, took, want, wantErr, after)
	}
}

func TestWritesArriveInOrderAfterTheirDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New()
		n.SetDelay(func(_, _ netip.Addr, bytes int) time.Duration { return time.Duration(bytes) * time.Second })
		near, far := connected(t, n)
		_, _ = near.Write([]byte("slow"))
		_, _ = near.Write([]byte("!"))
		_ = near.Close()
		wantRead(t, far, "slow!", nil, 4*time.Second)
	})
}

func TestABrokenLinkHoldsBackOneDirection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New()
		near, far := connected(t, n)
		time.AfterFunc(61*time.Second, n.Break(a, b))
		_, _ = near.Write([]byte("there"))
		_, _ = far.Write([]byte("back"))
		wantRead(t, near, "back", os.ErrDeadlineExceeded, time.Minute)
		_ = near.Close()
		wantRead(t, far, "there", nil, time.Second)
	})
}

func TestAPowerCutIsSilentUntilTheHostReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New()
		near, far := connected(t, n)
		old := n.From(b)
		n.PowerOff(b)
		_ = far.Close()
		wantRead(t, near, "", os.ErrDeadlineExceeded, time.Minute)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := n.From(a).DialContext(ctx, "tcp", atB); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("dialling a host without power: %v", err)
		}
		n.PowerOn(b)
		wantRead(t, near, "", syscall.ECONNRESET, 0)
		if _, err := old.DialContext(t.Context(), "tcp", atB); !errors.Is(err, syscall.ENETDOWN) {
			t.Errorf("a dialer from before the cut: %v", err)
		}
		connected(t, n)
		if _, err := n.Listen(atB); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("a second listener: %v", err)
		}
	})
}
