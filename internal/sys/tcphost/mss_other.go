//go:build !unix

package tcphost

// setMSS does nothing, because this system has no such socket option.
func setMSS(uintptr, int) {}
