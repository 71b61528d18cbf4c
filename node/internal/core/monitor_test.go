// Package status imports the core, so only an external test file can give the core's tests their monitor.
package core_test

import (
	"crypto/tls"

	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/status"
)

func init() {
	core.NewMonitor = func(c *core.Core, s core.Storage, n core.Network, dir string) core.Monitor {
		cfg := status.Config{Dir: dir, Certificate: func() *tls.Certificate { return nil }}
		return status.New(cfg, c, status.PartsOf(s, n))
	}
}
