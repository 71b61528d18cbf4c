package host

import (
	"fmt"
	"sync"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"
)

// SyncHook is called before a process's fsync or fdatasync, which waits for it.
// With 0 the call goes ahead; any other number is its error, and nothing is synced.
type SyncHook func() unix.Errno

type syncs struct {
	hook    atomic.Pointer[SyncHook]
	serving sync.WaitGroup
}

// The kernel's struct seccomp_notif and struct seccomp_notif_resp.
type (
	notification struct {
		id uint64
		_  [72]byte
	}
	response struct {
		id    uint64
		_     int64
		errno int32
		flags uint32
	}
)

// WatchSyncs has the kernel ask the host before each fsync of the processes that it
// starts from now on (seccomp user notification, Linux 5.5). It needs no root.
func (h *Host) WatchSyncs() error {
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the call's number
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_FSYNC, Jt: 2},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_FDATASYNC, Jt: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	return h.do(func() error {
		if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
			return err
		}
		program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
		listener, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_NEW_LISTENER, uintptr(unsafe.Pointer(&program)))
		if errno != 0 {
			return fmt.Errorf("install a seccomp filter: %w", errno)
		}
		h.syncs.serving.Go(func() { h.syncs.serve(listener, h.closed) })
		return nil
	})
}

// OnSync sets the hook of a host that watches syncs, until the result is called.
// The hook may be called concurrently.
func (h *Host) OnSync(hook SyncHook) (remove func()) {
	h.syncs.hook.Store(&hook)
	return func() { h.syncs.hook.Store(nil) }
}

func (s *syncs) serve(listener uintptr, closed <-chan struct{}) {
	var hooks sync.WaitGroup
	defer unix.Close(int(listener))
	defer hooks.Wait()
	for {
		select {
		case <-closed:
			return
		default:
		}
		ready := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
		if _, err := unix.Poll(ready, 100); err != nil || ready[0].Revents&unix.POLLIN == 0 {
			continue
		}
		var n notification
		if _, _, errno := unix.Syscall(unix.SYS_IOCTL, listener, unix.SECCOMP_IOCTL_NOTIF_RECV, uintptr(unsafe.Pointer(&n))); errno != 0 {
			continue // a signal has interrupted the call, or ended its process
		}
		if hook := s.hook.Load(); hook != nil {
			hooks.Go(func() { answer(listener, n.id, (*hook)()) })
		} else {
			answer(listener, n.id, 0)
		}
	}
}

func answer(listener uintptr, id uint64, result unix.Errno) {
	r := response{id: id, errno: -int32(result)}
	if result == 0 {
		r.flags = unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE
	}
	for errno := unix.EINTR; errno == unix.EINTR; { // any other error: nobody waits any more
		_, _, errno = unix.Syscall(unix.SYS_IOCTL, listener, unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&r)))
	}
}
