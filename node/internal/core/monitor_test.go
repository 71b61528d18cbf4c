// Package status imports the core, so only an external test file can give the core's tests their monitor.
package core_test

import (
	"crypto/tls"

	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/status"
)

func init() {
	core.NewMonitor = func(c *core.Core, dir string) core.Monitor {
		return status.New(status.Config{Dir: dir, Certificate: func() *tls.Certificate { return nil }}, c)
	}
}
