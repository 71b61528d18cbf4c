//go:build linux

package check

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// machine runs containers of the image: each in a read-only chroot and a network
// namespace on one bridge, with /etc/hosts in place of DNS.
type machine struct {
	*testing.T
	image
	dir        string
	containers []*container
	addresses  int // handed out so far
}

type mount struct {
	source, target string
	readOnly       bool
}

type spec struct {
	name, hostname, user string
	env                  []string
	mounts               []mount
}

type container struct {
	spec
	m    *machine
	root string
	stop func() // nil unless it has been started
}

func newMachine(t *testing.T) *machine {
	m := &machine{T: t, image: buildImage(t), dir: t.TempDir()}
	sh(t, `mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs "$1"; ip link add bridge0 up type bridge; touch "$1/hosts"`, m.dir)
	t.Cleanup(func() { sh(t, `ip -all netns delete; ip link delete bridge0; umount -l "$1" /run`, m.dir) })
	return m
}

// volume is a directory that begins with the owner and mode of one in the image.
func (m *machine) volume(name, like string) string {
	path := filepath.Join(m.dir, "volume-"+name)
	sh(m.T, `[ -e "$2" ] || cp -a "$1" "$2"`, m.root+like, path)
	return path
}

func (m *machine) create(s spec) *container {
	c := &container{spec: s, m: m, root: filepath.Join(m.dir, s.name)}
	sh(m.T, `cp -a "$1" "$2"; mkdir "$2/dev"; touch "$2/dev/null" "$2/etc/hosts"; mount --bind -o ro "$2" "$2"`, m.root, c.root)
	for _, v := range append(s.mounts, mount{"/dev/null", "/dev/null", false}, mount{m.dir + "/hosts", "/etc/hosts", true}) {
		sh(m.T, `mount --bind -o "$1" "$2" "$3"`, map[bool]string{true: "ro", false: "rw"}[v.readOnly], v.source, c.root+v.target)
	}
	sh(m.T, `ip netns add "$1"; ip link add "$2" up master bridge0 type veth peer eth0 netns "$1"; ip -n "$1" link set lo up; ip -n "$1" link set eth0 up`,
		s.name, fmt.Sprintf("v%x", time.Now().UnixMicro()))
	m.containers = append(m.containers, c)
	return c
}

// connect gives every container an address that none has had.
func (m *machine) connect() {
	hosts := "127.0.0.1 localhost\n"
	for _, c := range m.containers {
		m.addresses++
		address := fmt.Sprint("192.0.2.", m.addresses)
		sh(m.T, `ip -n "$1" address flush dev eth0; ip -n "$1" address add "$2/24" dev eth0`, c.name, address)
		hosts += address + " " + cmp.Or(c.hostname, c.name) + "\n"
	}
	if err := os.WriteFile(m.dir+"/hosts", []byte(hosts), 0o644); err != nil {
		m.Fatal(err)
	}
}

func (c *container) command(ctx context.Context, args []string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "ip", slices.Concat([]string{"netns", "exec", c.name, "chroot", "--userspec=" + cmp.Or(c.user, c.m.user), c.root, "/bin/env", "-i"},
		c.m.env, c.env, []string{"sh", "-c", `cd "$0" && exec "$@"`, c.m.workdir}, args)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	return cmd
}

// start runs a command, and again whenever it fails, until stop.
func (c *container) start(args []string) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	var log []byte
	running.Go(func() {
		for ctx.Err() == nil {
			out, err := c.command(ctx, args).CombinedOutput()
			if log = append(log, out...); err == nil {
				return
			}
			time.Sleep(time.Second)
		}
	})
	c.stop = func() { cancel(); running.Wait() }
	stop := c.stop
	c.m.Cleanup(func() {
		if stop(); c.m.Failed() {
			c.m.Logf("%s:\n%s", c.name, log)
		}
	})
}

// await repeats a command in the container until it succeeds and prints a text.
func (c *container) await(want string, args ...string) string {
	c.m.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	var errs strings.Builder
	for {
		cmd := c.command(ctx, args)
		cmd.Stderr = &errs
		out, err := cmd.Output()
		if err == nil && strings.Contains(string(out), want) {
			return string(out)
		}
		if time.Sleep(time.Second); ctx.Err() != nil {
			c.m.Fatalf("%s: %q does not print %s: %v\n%s%s", c.name, args, want, err, out, &errs)
		}
	}
}

// checkCluster waits for four voters, makes a decision, restarts all of them at other
// addresses, and makes another. Then the first node loses its volume, and must not create a cluster.
func (m *machine) checkCluster(nodes []*container, start func(*container)) {
	m.Helper()
	for _, id := range []string{"before", "after"} {
		for _, c := range nodes {
			c.await(`"byzantine_tolerance":1`, "deliberd", "status", "--json")
			c.await(`"ready":true`, "deliberd", "status", "--json")
		}
		nodes[0].await(id, "deliberd", "agora", "propose", "--id", id, "--action", "{}", "--voters", "operator", "--quorum", "1", "--timeout", "2m")
		m.Log(nodes[0].await("all other nodes (3) respond", "deliberd", "doctor"))
		for _, c := range m.containers {
			c.stop()
		}
		if id == "before" {
			m.connect()
			for _, c := range m.containers {
				start(c)
			}
		}
	}
	sh(m.T, `rm -r "$1"/*`, nodes[0].root+m.workdir)
	start(nodes[0])
	nodes[0].await("", "sh", "-c", "sleep 3; [ ! -e data ]")
}
