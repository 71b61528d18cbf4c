package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

// BackUpNow is the advice for a change of an operator's key that leaves no record of succession.
const BackUpNow = "only the operators' keys and spare keys from before this change restore earlier backups: keep them, and run `deliberd backup FILE` as soon as the change is made"

// advice is an error with something better to do than its code alone suggests.
type advice struct {
	error
	fix string
}

func (a advice) Unwrap() error { return a.error }

func Advise(err error, format string, args ...any) error {
	return advice{err, fmt.Sprintf(format, args...)}
}

// Timed puts into an error's advice how long to wait, where its data say it.
func Timed(e *client.Error) *client.Error {
	var ms int64
	switch wait := e.Data["wait_ms"].(type) { // a number may have gone through JSON
	case float64:
		ms = int64(wait)
	case int64:
		ms = wait
	case int:
		ms = int64(wait)
	}
	if ms <= 0 || e.Data["total_bytes"] != nil { // time does not pay off a total
		return e
	}
	out := *e
	wait := (time.Duration(ms)*time.Millisecond + time.Second - 1).Truncate(time.Second).String()
	if out.Fix = strings.ReplaceAll(e.Fix, "data.wait_ms", wait); out.Fix == e.Fix && !strings.Contains(e.Fix, "wait ") {
		out.Fix = strings.TrimPrefix(e.Fix+"; ", "; ") + "wait " + wait
	}
	return &out
}

// InFile puts a file's name before what is wrong in it.
func InFile(path string, err error) error {
	if r, ok := machine.IsRefusal(err); ok {
		r.Message = path + ": " + r.Message
	}
	return err
}

// adviseOnMissing corrects the advice for an identity file that is not there: a new key does
// not help a principal that the cluster already knows.
func (a *App) adviseOnMissing(err error, path string) error {
	var e *client.Error
	if !errors.As(err, &e) || e.Code != client.CodeNoIdentity {
		return err
	}
	const lost = "run `deliberd operator recover FILE` with the spare key, or have the other operators run `deliberd operator rekey` (`deliberd help operators`)"
	const notAReplacement = ". A new key does not replace a lost one: an agent's operator runs `deliberd agent rotate ID`; for an operator, " + lost
	g, _ := node.LoadGenesis(a.Cfg.Data) // a client's machine has none
	founder := slices.ContainsFunc(g.Operators, func(o membership.Operator) bool { return FileName(o.ID)+".json" == filepath.Base(path) })
	if _, statErr := os.Stat(SparePath(path)); statErr == nil {
		e.Fix = "put the file back; if the operator's key is lost, run `deliberd operator recover " + SparePath(path) + "`"
	} else if a.Cfg.Autostart && !Exists(a.IdentityPath(LocalOperator)) {
		e.Fix = "this node's approver keys are only in a browser: use the console at " + ConsoleAddress(a.Cfg.Node[0]) +
			". If that browser is lost, enter your recovery code there, or use your second device. " +
			"With neither, `deliberd hook install AGENT --reset` starts a new cluster"
	} else if founder {
		e.Fix = "put the file back, or say with --keys where it is; if the operator's key is lost, " + lost
	} else if near := a.nearIdentities(path); near != nil {
		e.Fix = "did you mean `" + strings.Join(near, "` or `") + "`? Otherwise " + e.Fix + notAReplacement
	} else if a.unconfigured() && filepath.Dir(path) == a.Cfg.Keys {
		e.Fix = noConfiguration + ", or say with --keys where the keys are; if you have no key yet, run `deliberd agent new NAME`"
	} else {
		e.Fix += notAReplacement
	}
	return err
}

const noConfiguration = "there is no deliberd.yaml here: name the cluster's configuration file with DELIBERD_CONFIG or --config"

// unconfigured reports whether nothing says where a cluster or its keys are.
func (a *App) unconfigured() bool { return !a.NamesCluster("") && !Exists(a.Cfg.Keys) }

// nearIdentities returns the identities next to a missing file whose names resemble its name,
// in the form in which the missing one was given.
func (a *App) nearIdentities(path string) []string {
	entries, _ := os.ReadDir(filepath.Dir(path)) // a missing directory has none
	var names []string
	for _, entry := range entries {
		if name, ok := strings.CutSuffix(entry.Name(), ".json"); ok {
			names = append(names, name)
		}
	}
	var near []string
	for _, name := range nearest(strings.TrimSuffix(filepath.Base(path), ".json"), names) {
		if a.Cfg.As == path {
			name = filepath.Join(filepath.Dir(path), name+".json")
		}
		near = append(near, name)
	}
	return near
}
