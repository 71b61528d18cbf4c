//go:build e2e

package networks

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// internet is a router with a veth pair to each site.
type internet struct {
	*testing.T
	router string // a namespace
}

// site is one organization's network.
type site struct {
	number int
	host   string // the namespace of its node
	edge   string // the namespace with its public address: the host's, or that of its NAT gateway
	public string
}

var namespaces atomic.Int32

func newInternet(t *testing.T) *internet {
	testmode.LongOnly(t)
	if _, err := exec.LookPath(*program); err != nil {
		t.Skipf("needs deliberd on the PATH, or the flag -program: %v", err)
	}
	probe := exec.Command("unshare", "--net", "--mount", "sh", "-c", "ip link add type veth && nft add table probe")
	if out, err := probe.CombinedOutput(); err != nil {
		t.Skipf("needs iproute2, nftables and the right to make network namespaces: %v: %s", err, out)
	}
	n := &internet{T: t}
	n.router = n.namespace()
	n.in(n.router, "nft 'add table faults; add chain faults links { type filter hook forward priority 0; }'")
	return n
}

func (n *internet) run(program string, args ...string) {
	n.Helper()
	if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		n.Fatalf("%s %s: %v\n%s", program, strings.Join(args, " "), err, out)
	}
}

// in runs a shell script in a namespace.
func (n *internet) in(namespace, format string, args ...any) {
	n.Helper()
	n.run("ip", "netns", "exec", namespace, "sh", "-ec", fmt.Sprintf(format, args...))
}

func (n *internet) namespace() string {
	name := fmt.Sprintf("deliberd-%d-%d", os.Getpid(), namespaces.Add(1))
	n.run("ip", "netns", "add", name)
	n.Cleanup(func() { n.run("ip", "netns", "delete", name) })
	n.in(name, "ip link set lo up; echo 1 > /proc/sys/net/ipv4/ip_forward")
	return name
}

// attach makes a namespace with the address SUBNET.2, whose gateway has SUBNET.1. Its packets are
// not merged (gso_max_segs), so that a filter sees the sizes that they would have on a wire.
func (n *internet) attach(gateway, device, subnet string) string {
	name := n.namespace()
	n.in(gateway, "ip link add %[1]s type veth peer name uplink netns %[2]s", device, name)
	n.in(gateway, "ip addr add %[2]s.1/24 dev %[1]s; ip link set %[1]s up", device, subnet)
	n.in(name, "ip addr add %[1]s.2/24 dev uplink; ip link set uplink gso_max_segs 1 up; ip route add default via %[1]s.1", subnet)
	return name
}

// addSite connects a site. A NAT gateway silently drops every connection from outside.
func (n *internet) addSite(number int, behindNAT bool) *site {
	subnet := fmt.Sprint("10.0.", number)
	edge := n.attach(n.router, fmt.Sprint("site", number), subnet)
	s := &site{number: number, host: edge, edge: edge, public: subnet + ".2"}
	if behindNAT {
		s.host = n.attach(edge, "inside", fmt.Sprint("192.168.", number))
		n.in(edge, `nft 'add table gateway
			add chain gateway outbound { type nat hook postrouting priority 100; }
			add rule gateway outbound oifname uplink masquerade
			add chain gateway inbound { type filter hook input priority 0; policy drop; }'`)
	}
	return s
}

// drop has the router silently drop the packets that match an nftables expression, until heal.
func (n *internet) drop(format string, args ...any) {
	n.in(n.router, "nft 'add rule faults links %s drop'", fmt.Sprintf(format, args...))
}

func (n *internet) heal() { n.in(n.router, "nft flush chain faults links") }

// renumber changes a site's public address. Resets are dropped, so nobody is told that the old connections are dead.
func (n *internet) renumber(s *site) {
	n.drop("tcp flags rst")
	n.drop("ip daddr %s", s.public)
	s.public = fmt.Sprintf("10.0.%d.3", s.number)
	n.in(s.edge, "ip -4 addr flush dev uplink; ip addr add %s/24 dev uplink; ip route add default via 10.0.%d.1", s.public, s.number)
}
