package main

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/internal/service/migrate"
)

func TestTheVersionNamesTheDataFormatAndTheStateMachine(t *testing.T) {
	s := newShell(t)
	var got map[string]string
	s.json(&got, "version")
	for name, want := range map[string]string{"version": buildinfo.Read().Version, "data_format": strconv.Itoa(migrate.Format), "state_machine_version": strconv.Itoa(fsm.Version)} {
		if got[name] != want {
			t.Errorf("%s is %q, want %q", name, got[name], want)
		}
	}
	want := fmt.Sprintf("deliberd %s (%s, %s) commit unknown, data format %d, state-machine version %d\n", got["version"], got["go"], got["platform"], migrate.Format, fsm.Version)
	for _, arg := range []string{"version", "--version"} {
		if out := s.ok(arg); out != want {
			t.Errorf("%s prints %q, want %q", arg, out, want)
		}
	}
}
