package clustercmd

import (
	"cmp"
	"fmt"
	"net"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/node"
)

// localPort is the first port that the local node tries. It keeps the one it gets, because a
// browser's key belongs to one origin.
const localPort = 7680

// FoundLocal creates what is missing of the local node. The configuration comes last, so the
// next run completes one that was interrupted.
func FoundLocal(shared *cli.App, person string) (err error) {
	a := &app{shared}
	if cli.Exists(a.ConfigPath()) {
		return nil
	}
	a.Cfg.Listen = []string{"/ip4/127.0.0.1/tcp/0"}
	if a.Cfg.HTTP, err = a.freeHTTP(); err != nil {
		return err
	}
	if g, err := node.LoadGenesis(a.Cfg.Data); err == nil {
		if err := cli.PinIdentity(a.IdentityPath(cli.LocalOperator), g.Hash()); err != nil {
			return err
		}
	} else if _, err := a.initAlone(cli.LocalOperator, "deliberd gate"); err != nil {
		return err
	}
	file := a.Cfg
	file.As, file.Autostart, file.LogLevel = person, true, "warn"
	_, err = a.describeNode(&Founded{}, file)
	return err
}

// freeHTTP is the configured address, or else the first free one from localPort.
func (a *app) freeHTTP() (string, error) {
	if a.Cfg.Source["http"] != "" {
		if _, port, _ := net.SplitHostPort(a.Cfg.HTTP); port == "0" || port == "" {
			return "", cli.Usage("--http is %q; the local node needs a fixed port", a.Cfg.HTTP)
		}
		return a.Cfg.HTTP, cmp.Or(a.Cfg.CheckNode(), a.checkPorts())
	}
	var err error
	for port := localPort; port < localPort+20; port++ {
		a.Cfg.HTTP = fmt.Sprintf("127.0.0.1:%d", port)
		if err = a.checkPorts(); err == nil {
			break
		}
	}
	return a.Cfg.HTTP, err
}
