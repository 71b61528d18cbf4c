//go:build !linux

package bubble

// memoryDir returns "": this system has no file system in memory at a known place.
func memoryDir() string { return "" }
