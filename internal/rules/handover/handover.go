// Package handover finds the pushes in a proposed action that a git server is to check. A push has one hash, whether a
// hook or a person has asked for it, so the server finds its approval by what git tells it, and reads no request.
package handover

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

const (
	maxTargets = 16   // in one action; no server takes the further ones
	maxUpdates = 1024 // in a handover, so that its event fits into a proof, and its ticket is cheap to check
	maxProject = 60   // characters
	maxServer  = 128  // bytes of a principal's id
)

// Push is the action with which a person asks for a push. Those of release 0.5.0 name no server.
type Push struct {
	Repository string   `json:"repository"`
	Server     string   `json:"server,omitempty"`
	Updates    []Update `json:"updates"`
}

// Update moves one ref.
type Update struct {
	Ref string `json:"ref"`
	Old string `json:"old"`
	New string `json:"new"`
}

// Sorted is the push with its updates in the order of their refs.
func (p Push) Sorted() Push {
	p.Updates = slices.SortedFunc(slices.Values(p.Updates), func(a, b Update) int {
		return cmp.Or(cmp.Compare(a.Ref, b.Ref), cmp.Compare(a.Old, b.Old), cmp.Compare(a.New, b.New))
	})
	return p
}

// Project is the name that git gives to a clone of the repository, as one line.
func (p Push) Project() string {
	name := strings.TrimSuffix(strings.TrimRight(p.Repository, "/"), ".git")
	return toolcall.Cut(toolcall.Escape(name[strings.LastIndexAny(name, "/:")+1:]), maxProject)
}

// Summary is one escaped line, such as "pushes to main".
func (p Push) Summary() string {
	var push toolcall.Push
	for _, u := range p.Updates {
		push.Updates = append(push.Updates, toolcall.Update{Ref: u.Ref, Old: u.Old, New: u.New})
	}
	return (&toolcall.Change{Pushes: []toolcall.Push{push}}).Summary()
}

// Hash covers the repository and the updates, in whatever order.
func (p Push) Hash() (string, error) {
	p.Server = ""
	return canon.HexHash(p.Sorted())
}

// updateHashes hashes the repository's name only once, since a long one would multiply the work.
func (p Push) updateHashes() (hashes []string) {
	repository := sha256.Sum256([]byte(p.Repository))
	for _, u := range p.Updates {
		sum := sha256.Sum256(append(repository[:], canon.MustMarshal(u)...))
		hashes = append(hashes, hex.EncodeToString(sum[:16]))
	}
	return hashes
}

// Target is one push, and who may use its approval.
type Target struct {
	Server string `json:"server,omitempty" doc:"Without it, each server keeps its own record of use."`
	SHA256 string `json:"sha256" doc:"Of the canonical JSON of {repository, updates: [{ref, old, new}]}, sorted by ref."`
}

// Serves reports whether a server may take the target for a push with one of these hashes.
func (t Target) Serves(server string, hashes []string) bool {
	return (t.Server == "" || t.Server == server) && slices.Contains(hashes, t.SHA256)
}

// Handover is what the end of a round says about its pushes. In a proof, it shows that the proof alone is not enough.
type Handover struct {
	Targets []Target `json:"targets"`
	Updates []string `json:"updates" doc:"For each of their ref updates, a hash that is the same in every request for that repository. At most the lowest 1,024."`
	KID     string   `json:"kid" doc:"The key that has proposed the round."`
	Opened  uint64   `json:"opened" doc:"The entry in which it did."`
}

// Targets finds those of an action in canonical JSON, and the push of each.
func Targets(action []byte) (targets []Target, pushes []Push) {
	for _, p := range Pushes(action) {
		if p.Repository == "" || len(p.Updates) == 0 || len(p.Server) > maxServer || len(targets) == maxTargets {
			continue
		}
		if hash, err := p.Hash(); err == nil && !slices.Contains(targets, Target{p.Server, hash}) {
			targets, pushes = append(targets, Target{p.Server, hash}), append(pushes, p)
		}
	}
	return targets, pushes
}

// Of is the handover of an action in canonical JSON. The caller sets the key and the entry.
func Of(action []byte) Handover {
	targets, pushes := Targets(action)
	h := Handover{Targets: targets}
	for _, p := range pushes {
		h.Updates = append(h.Updates, p.updateHashes()...)
	}
	slices.Sort(h.Updates)
	h.Updates = slices.Compact(h.Updates)
	h.Updates = h.Updates[:min(len(h.Updates), maxUpdates)]
	return h
}

// Pushes reads strictly, because a field in another spelling could hold a push that no approver was shown.
func Pushes(action []byte) (all []Push) {
	if !bytes.Contains(action, []byte(`"repository":`)) {
		return nil
	}
	var plain Push
	call, isCall := toolcall.Read(action)
	if !isCall && canon.Decode(action, &plain) == nil {
		return []Push{plain}
	}
	var arguments map[string]json.RawMessage
	var change toolcall.Change
	if !isCall || call.Tool != "shell" || json.Unmarshal(call.Arguments, &arguments) != nil ||
		canon.Decode(arguments[toolcall.ChangeArgument], &change) != nil {
		return nil
	}
	for _, shown := range change.Pushes {
		p := Push{Repository: shown.Repository, Server: shown.Server}
		for _, u := range shown.Updates {
			p.Updates = append(p.Updates, Update{u.Ref, u.Old, u.New})
		}
		if p.Server != "" {
			all = append(all, p)
		}
	}
	return all
}
