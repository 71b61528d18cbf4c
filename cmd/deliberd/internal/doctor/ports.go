package doctor

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"

	"github.com/multiformats/go-multiaddr"
)

// hostPort splits a multiaddr such as /dns4/a.example/tcp/7701.
func hostPort(addr string) (host, port string, err error) {
	m, err := multiaddr.NewMultiaddr(addr)
	if err != nil {
		return "", "", err
	}
	if port, err = m.ValueForProtocol(multiaddr.P_TCP); err != nil {
		return "", "", err
	}
	if host = m[0].Value(); m[0].Code() == multiaddr.P_IP6ZONE && len(m) > 1 {
		host = m[1].Value() + "%" + host
	}
	return host, port, nil
}

// dialAny succeeds if one of the multiaddrs accepts a TCP connection.
func dialAny(ctx context.Context, addrs []string) error {
	last := errors.New("no address is known")
	for _, addr := range addrs {
		host, port, err := hostPort(addr)
		if err == nil {
			err = dial(ctx, dialable(host, port))
		}
		if last = err; err == nil {
			break
		}
	}
	return last
}

func dial(ctx context.Context, address string) error {
	conn, err := (&net.Dialer{Timeout: patience / 2}).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return conn.Close()
}

// listener is an address at which the node listens, and the setting that names it.
type listener struct{ setting, host, port string }

func (e *exam) listeners() (out []listener) {
	if host, port, err := net.SplitHostPort(e.Node.HTTP); err == nil {
		out = append(out, listener{"http", host, port})
	}
	for _, addr := range e.Node.Listen {
		if host, port, err := hostPort(addr); err == nil {
			out = append(out, listener{"listen", host, port})
		}
	}
	return slices.DeleteFunc(out, func(l listener) bool { return l.port == "0" })
}

// checkPorts checks that a running node accepts connections, and that a stopped one could listen.
func (e *exam) checkPorts(ctx context.Context) (out []Finding) {
	if e.unreadable != nil && holdsCluster(e.Node.Dir) { // its own nodes may be listening
		return orElse(nil, "not checked for a development cluster")
	}
	var checked []string
	for _, l := range e.listeners() {
		address := net.JoinHostPort(l.host, l.port)
		checked = append(checked, address)
		if e.Running {
			if err := dial(ctx, dialable(l.host, l.port)); err != nil {
				out = append(out, found(Problem, "restart the node if the setting has changed, or give doctor the node's flags", "nothing accepts connections at %s (%s): %s", address, l.setting, lastCause(err)))
			}
			continue
		}
		held, err := net.Listen("tcp", address)
		if err != nil {
			out = append(out, found(Problem, "stop the program that uses the port, or set "+l.setting+" to a free port at an address of this machine", "cannot listen on %s (%s): %s", address, l.setting, lastCause(err)))
			continue
		}
		defer held.Close() // until the end, to find two settings with one port
	}
	out = append(out, e.checkAnnounced(ctx)...)
	switch {
	case len(checked) == 0:
		return orElse(out, "the system chooses all ports")
	case e.Running:
		return orElse(out, "accepting connections at %s", strings.Join(checked, ", "))
	}
	return orElse(out, "free: %s", strings.Join(checked, ", "))
}

// checkAnnounced checks the addresses at which other nodes look for this one.
func (e *exam) checkAnnounced(ctx context.Context) []Finding {
	own := e.Node.Announce
	if len(own) == 0 {
		own = e.Node.Listen
	}
	remote := slices.ContainsFunc(e.members, func(m member) bool { return slices.ContainsFunc(m.Addrs, leavesMachine) })
	if remote && !slices.ContainsFunc(own, leavesMachine) {
		return []Finding{found(Warning, "set listen, and announce if needed, to an address that the other machines can reach", "this node has only loopback addresses, but other nodes do not")}
	}
	if e.Running && len(e.Node.Announce) > 0 {
		if err := dialAny(ctx, own); err != nil {
			return []Finding{found(Warning, "check announce, DNS and port forwarding; behind NAT, test the address from another machine",
				"this machine cannot connect to the announced %s: %s", strings.Join(own, ", "), lastCause(err))}
		}
	}
	return nil
}

func leavesMachine(addr string) bool {
	host, _, err := hostPort(addr)
	return err == nil && !isLoopback(host)
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }
