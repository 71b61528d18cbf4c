package idle

import (
	"context"
	"os"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/deliberd/deliberd/internal/sys/sockets"
)

// beats is [timerBeats] on a timerfd. That wakes only the thread that polls the network, whereas
// a Go timer also wakes the runtime's monitor thread and a spare one.
func beats(ctx context.Context, period time.Duration) func(yield func() bool) {
	return func(yield func() bool) {
		virtualTime := sockets.Replacement() != nil
		if virtualTime || readTimerfd(ctx, period, yield) != nil {
			timerBeats(ctx, period)(yield)
		}
	}
}

// readTimerfd returns nil once yield returns false, and an error if ctx ends or the timer fails.
func readTimerfd(ctx context.Context, period time.Duration, yield func() bool) error {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return err
	}
	file := os.NewFile(uintptr(fd), "timerfd")
	defer file.Close()
	interval := unix.NsecToTimespec(period.Nanoseconds())
	if err := unix.TimerfdSettime(fd, 0, &unix.ItimerSpec{Interval: interval, Value: interval}, nil); err != nil {
		return err
	}
	conn, err := file.SyscallConn()
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = file.SetReadDeadline(time.Now()) })()
	return conn.Read(func(fd uintptr) (done bool) {
		// The read cannot block, and an ordinary system call would wake the monitor thread.
		var expirations uint64
		_, _, errno := unix.RawSyscall(unix.SYS_READ, fd, uintptr(unsafe.Pointer(&expirations)), unsafe.Sizeof(expirations))
		return errno == 0 && !yield()
	})
}
