//go:build !linux

package idle

var beats = timerBeats
