package cli

import (
	"cmp"
	"fmt"
	"runtime"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/internal/service/migrate"
)

// versionReport is what the version command prints. Every JSON value is a string, because
// scripts written against a release decode the object as a map of strings.
type versionReport struct {
	Version      string `json:"version"`
	Commit       string `json:"commit"`
	Modified     bool   `json:"modified,string"`
	DataFormat   int    `json:"data_format,string"`
	StateMachine uint64 `json:"state_machine_version,string"`
	Go           string `json:"go"`
	Platform     string `json:"platform"`
}

func ThisVersion() versionReport {
	b := buildinfo.Read()
	return versionReport{b.Version, b.Commit, b.Modified, migrate.Format, fsm.Version, runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH}
}

// String is one line that begins with the version, so that a script can cut it out.
func (v versionReport) String() string {
	return fmt.Sprintf("%s (%s, %s) commit %s%s, data format %d, state-machine version %d",
		v.Version, v.Go, v.Platform, cmp.Or(v.Commit, "unknown"), Yes(v.Modified, " (modified)"), v.DataFormat, v.StateMachine)
}
