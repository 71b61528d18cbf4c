//go:build linux

package check

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
)

// service is a part of what `docker-compose config` prints.
type service struct {
	Entrypoint, Command []string
	Environment         map[string]string
	Healthcheck         struct{ Test []string }
	Volumes             []struct {
		Source, Target string
		ReadOnly       bool `json:"read_only"`
	}
}

func TestTheComposeFileRunsFourVoters(t *testing.T) {
	m := newMachine(t)
	var file struct{ Services map[string]service }
	if err := json.Unmarshal([]byte(sh(t, `docker-compose -f "$1/packaging/compose.yaml" config --format json`, *buildContext)), &file); err != nil {
		t.Fatal(err)
	}
	var nodes []*container
	for _, name := range slices.Sorted(maps.Keys(file.Services)) {
		s := spec{name: name}
		for key, value := range file.Services[name].Environment {
			s.env = append(s.env, key+"="+value)
		}
		for _, v := range file.Services[name].Volumes {
			s.mounts = append(s.mounts, mount{m.volume(v.Source, v.Target), v.Target, v.ReadOnly})
		}
		if c := m.create(s); strings.HasPrefix(name, "node") {
			nodes = append(nodes, c)
		}
	}
	start := func(c *container) {
		args := slices.Concat(file.Services[c.name].Entrypoint, file.Services[c.name].Command)
		for i := range args {
			args[i] = strings.ReplaceAll(args[i], "$$", "$")
		}
		c.start(args)
	}
	m.connect()
	for _, c := range m.containers {
		start(c)
	}
	for _, c := range nodes {
		c.await("cluster", file.Services[c.name].Healthcheck.Test[1:]...)
	}
	m.checkCluster(nodes, start)
}
