package clustercmd

import (
	"fmt"

	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/p2p"
)

// choosePorts gives a new node the next ports where its standard ones are taken, as
// by another node on this machine. What was set stays, and is refused with
// port_in_use when it is taken.
func (a *app) choosePorts() (err error) {
	for port := 7700; port < 7800; port += 10 {
		if a.Cfg.Source["http"] == "" {
			a.Cfg.HTTP = fmt.Sprintf("127.0.0.1:%d", port)
		}
		if a.Cfg.Source["listen"] == "" {
			a.Cfg.Listen = []string{fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", port+1)}
		}
		if err = a.checkPorts(); err == nil {
			return nil
		}
	}
	return err
}

// checkPorts refuses with port_in_use when another program listens where the node
// is to, or its HTTP door and its other addresses share a port. A folder that has
// its cluster already may be that of a node that runs: there it refuses nothing.
func (a *app) checkPorts() error {
	if _, err := node.LoadGenesis(a.Cfg.Data); err == nil {
		return nil
	}
	if a.Cfg.HTTP != "" {
		l, err := door.Listen(door.Config{Addr: a.Cfg.HTTP, Insecure: true})
		if r, ok := machine.IsRefusal(err); ok && r.Code == door.CodePortInUse {
			return err
		}
		if err == nil {
			defer l.Close()
		}
	}
	return p2p.CheckFree(a.Cfg.Listen)
}
