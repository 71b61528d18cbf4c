//go:build unix

package tcphost

import "syscall"

// setMSS ignores a refusal by the system, because the connection may work without the option.
func setMSS(fd uintptr, bytes int) {
	_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_MAXSEG, bytes)
}
