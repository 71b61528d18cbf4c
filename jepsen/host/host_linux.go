package host

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// Host starts processes from one thread of its own. They inherit the thread's
// network namespace and seccomp filter, and are killed when it ends.
type Host struct {
	calls  chan func()
	closed chan struct{}
	syncs  syncs
}

// New makes a host that shares the machine's network.
func New() *Host {
	h := &Host{calls: make(chan func()), closed: make(chan struct{})}
	go h.serve()
	return h
}

func (h *Host) serve() {
	runtime.LockOSThread() // never unlocked: the thread ends with this goroutine
	if unix.Gettid() == unix.Getpid() {
		// The main thread cannot end. Keep it occupied until another one serves.
		defer runtime.UnlockOSThread()
		go h.serve()
		_ = h.do(func() error { return nil })
		return
	}
	for {
		select {
		case call := <-h.calls:
			call()
		case <-h.closed:
			return
		}
	}
}

// do runs f on the host's thread.
func (h *Host) do(f func() error) error {
	done := make(chan error, 1)
	select {
	case h.calls <- func() { done <- f() }:
		return <-done
	case <-h.closed:
		return os.ErrClosed
	}
}

// Close kills what still runs on the host.
func (h *Host) Close() {
	close(h.closed)
	h.syncs.serving.Wait()
}

// Start starts a command in a process group of its own, which Ctrl-C does not reach.
func (h *Host) Start(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
	return h.do(cmd.Start)
}

// Dial connects from the host to a numeric TCP address.
func (h *Host) Dial(ctx context.Context, address string) (conn net.Conn, err error) {
	err = h.do(func() (err error) {
		conn, err = new(net.Dialer).DialContext(ctx, "tcp", address)
		return err
	})
	return conn, err
}

// Isolate moves the host into a new network namespace, with loopback and one
// interface at this IPv4 address in a /24 network. The file is the other end of that
// interface: each read and write is one IP packet. It needs root.
func (h *Host) Isolate(address netip.Addr) (link *os.File, err error) {
	err = h.do(func() error {
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return fmt.Errorf("make a network namespace: %w", err)
		}
		tun, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
		if err != nil {
			return fmt.Errorf("open /dev/net/tun: %w", err)
		}
		if err := configure(tun, address); err != nil {
			return errors.Join(fmt.Errorf("configure the interface: %w", err), unix.Close(tun))
		}
		link = os.NewFile(uintptr(tun), "tun")
		return nil
	})
	return link, err
}

// mtu is that of jumbo frames, since each packet costs the harness two system calls.
const mtu = 9000

func configure(tun int, address netip.Addr) error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	set := func(fd int, name string, request uint, fill func(*unix.Ifreq)) error {
		r, err := unix.NewIfreq(name)
		if err != nil {
			return err
		}
		fill(r)
		return unix.IoctlIfreq(fd, request, r)
	}
	up := func(r *unix.Ifreq) { r.SetUint16(unix.IFF_UP) }
	return errors.Join(
		set(tun, "eth0", unix.TUNSETIFF, func(r *unix.Ifreq) { r.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI) }),
		set(socket, "eth0", unix.SIOCSIFADDR, func(r *unix.Ifreq) { _ = r.SetInet4Addr(address.AsSlice()) }),
		set(socket, "eth0", unix.SIOCSIFNETMASK, func(r *unix.Ifreq) { _ = r.SetInet4Addr(net.CIDRMask(24, 32)) }),
		set(socket, "eth0", unix.SIOCSIFMTU, func(r *unix.Ifreq) { r.SetUint32(mtu) }),
		set(socket, "eth0", unix.SIOCSIFFLAGS, up),
		set(socket, "lo", unix.SIOCSIFFLAGS, up),
	)
}
