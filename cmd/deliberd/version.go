package main

import (
	"cmp"
	"fmt"
	"io"
	"runtime"

	"github.com/spf13/cobra"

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

func thisVersion() versionReport {
	b := buildinfo.Read()
	return versionReport{b.Version, b.Commit, b.Modified, migrate.Format, fsm.Version, runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH}
}

// String is one line that begins with the version, so that a script can cut it out.
func (v versionReport) String() string {
	return fmt.Sprintf("%s (%s, %s) commit %s%s, data format %d, state-machine version %d",
		v.Version, v.Go, v.Platform, cmp.Or(v.Commit, "unknown"), yes(v.Modified, " (modified)"), v.DataFormat, v.StateMachine)
}

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version, commit, data format and state-machine version",
		Long: `Prints the version and commit of this build, the data format that it writes,
and the highest state-machine version that it supports.`,
		Example: "  deliberd version --json",
		Args:    args(),
		RunE: func(*cobra.Command, []string) error {
			v := thisVersion()
			return a.show(v, func(w io.Writer) { fmt.Fprintln(w, "deliberd", v) })
		},
	}
}
