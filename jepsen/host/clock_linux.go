package host

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// Go reads the time from the vDSO, where neither faketime nor a time namespace moves
// the wall clock. So the first instruction of clock_gettime in the process's private
// copy becomes a jump to a stub at the vDSO's end, where there is no code.
const (
	jumpSize = 5
	stubRoom = 32
)

// stub asks the kernel, and adds seconds if the clock is CLOCK_REALTIME.
func stub(seconds int32) []byte {
	code := []byte{
		0xb8, 0xe4, 0, 0, 0, // mov eax, SYS_clock_gettime
		0x0f, 0x05, // syscall
		0x85, 0xff, // test edi, edi
		0x75, 0x07, // jnz to the ret
		0x48, 0x81, 0x06, // add qword [rsi], seconds
	}
	return append(binary.LittleEndian.AppendUint32(code, uint32(seconds)), 0xc3) // ret
}

// vdso is the unchanged image, which is the same in every process.
type vdso struct {
	image []byte
	entry int64 // offset of clock_gettime
}

var ownVDSO = sync.OnceValues(func() (v vdso, err error) {
	if runtime.GOARCH != "amd64" {
		return v, errors.New("clocks are shifted on amd64 only")
	}
	memory, base, end, err := openVDSO(os.Getpid())
	if err != nil {
		return v, err
	}
	defer memory.Close()
	v.image = make([]byte, end-base)
	if _, err := memory.ReadAt(v.image, base); err != nil {
		return v, err
	}
	file, err := elf.NewFile(bytes.NewReader(v.image))
	if err != nil {
		return v, err
	}
	symbols, err := file.DynamicSymbols()
	for _, s := range symbols {
		if s.Name == "__vdso_clock_gettime" {
			v.entry = int64(s.Value)
			_, err := memory.WriteAt(v.image[:1], base) // changes nothing, but some kernels refuse it
			return v, err
		}
	}
	return v, errors.Join(err, errors.New("the vDSO has no clock_gettime"))
})

func openVDSO(pid int) (memory *os.File, base, end int64, err error) {
	maps, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	for line := range strings.Lines(string(maps)) {
		if strings.HasSuffix(line, "[vdso]\n") {
			if _, err = fmt.Sscanf(line, "%x-%x", &base, &end); err == nil {
				memory, err = os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), os.O_RDWR, 0)
			}
			return memory, base, end, err
		}
	}
	return nil, 0, 0, errors.Join(err, fmt.Errorf("process %d has no vDSO", pid))
}

// CanShiftClocks says why [ShiftClock] cannot work on this machine.
func CanShiftClocks() error {
	_, err := ownVDSO()
	return err
}

// ShiftClock sets how many seconds a child's wall clock is ahead of the machine's;
// its monotonic clock stays. It leaves the process stopped: the caller sends SIGCONT.
func ShiftClock(pid int, seconds int32) error {
	v, err := ownVDSO()
	if err != nil {
		return err
	}
	memory, base, end, err := openVDSO(pid)
	if err != nil {
		return err
	}
	defer memory.Close()
	entry, at := base+v.entry, end-stubRoom
	if err := stopOutside(pid, entry+1, entry+jumpSize); err != nil {
		return err
	}
	first := v.image[v.entry:][:jumpSize]
	if seconds != 0 {
		first = binary.LittleEndian.AppendUint32([]byte{0xe9}, uint32(at-entry-jumpSize))
	}
	if _, err := memory.WriteAt(stub(seconds), at); err != nil {
		return err
	}
	_, err = memory.WriteAt(first, entry)
	return err
}

// stopOutside stops a process so that no thread's next instruction is in [from, to).
func stopOutside(pid int, from, to int64) error {
	for range 5000 {
		if err := unix.Kill(pid, unix.SIGSTOP); err != nil {
			return err
		}
		time.Sleep(time.Millisecond)
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/syscall", pid))
		safe := true
		for _, thread := range threads {
			text, err := os.ReadFile(thread) // "running", or numbers of which the last is the program counter
			if err != nil {
				continue // it has ended
			}
			pc, err := strconv.ParseInt(strings.TrimSpace(string(text[bytes.LastIndexByte(text, ' ')+1:])), 0, 64)
			inside := pc >= from && pc < to
			if safe = safe && err == nil && !inside; inside {
				_ = unix.Kill(pid, unix.SIGCONT)
				time.Sleep(time.Millisecond)
			}
		}
		if safe {
			return nil
		}
	}
	return fmt.Errorf("process %d does not stop", pid)
}
