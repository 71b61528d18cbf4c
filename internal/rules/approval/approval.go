// Package approval is the rule for approving an action: who counts as an approver, and how many
// are enough. Agora, ACP and Deliberatic each keep a [machine.Approval] by it, and [Expected]
// checks one that a proof contains.
package approval

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// Request starts the record of a decision on an action, given as canonical JSON.
func Request(requester string, action []byte, needed uint64) *machine.Approval {
	a := &machine.Approval{Requester: requester, Needed: needed, By: []string{}, CallSHA256: hash(action)}
	if call, ok := toolcall.Read(action); ok {
		a.ContentSHA256 = hash(canon.MustMarshal(content{call.Server, call.Tool, call.Arguments}))
	}
	return a
}

// OfCall is [Request] for a decision that has not asked for the rule. It returns nil unless
// the action is a tool call, to which the rule always applies.
func OfCall(s *machine.Step, action []byte, needed uint64) *machine.Approval {
	if s.Version < feature.ApprovalRecords {
		return nil
	}
	if _, ok := toolcall.Read(action); !ok {
		return nil
	}
	return Request(s.Actor, action, needed)
}

// Registry is the part of [machine.World] that says who counts.
type Registry interface {
	Principal(id string) (machine.Principal, bool, error)
	Grant(principal, domain string) (machine.Grant, bool, error)
}

// Counts reports whether a principal's yes counts now: it is active, is not the requester, and,
// if the decision has a domain, holds a grant with authority there.
func Counts(w Registry, requester, domain, id string) (bool, error) {
	who, _, err := w.Principal(id)
	if err != nil || !who.Active || id == requester {
		return false, err
	}
	if domain == "" {
		return true, nil
	}
	grant, _, err := w.Grant(id, domain)
	return authority.Positive(grant.Authority), err
}

// Reviews is [Counts] for a reviewer whom the requester has named, and who therefore needs no grant.
func Reviews(w Registry, requester, domain, id string) (bool, error) {
	if _, granted, err := w.Grant(id, domain); err != nil {
		return false, err
	} else if !granted {
		domain = ""
	}
	return Counts(w, requester, domain, id)
}

// Counting keeps the principals for which [Counts] holds, each once and ascending.
func Counting(w Registry, requester, domain string, ids []string) ([]string, error) {
	kept := []string{}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		counts, err := Counts(w, requester, domain, id)
		if err != nil {
			return nil, err
		}
		if counts {
			kept = append(kept, id)
		}
	}
	return kept, nil
}

// Key is the key of an answer, to be kept for [Stands]. It is empty for a decision without a record.
func Key(s *machine.Step, request *machine.Approval) string {
	if request == nil {
		return ""
	}
	return s.KID
}

// Stands reports whether an answer still counts as its principal's: the key that signed it has
// not ended. An expired key has ended too, because the revocation of its issuer no longer reaches it.
func Stands(w machine.World, kid string) (bool, error) {
	keys := roster.KeyringOf(w)
	if keys == nil || kid == "" {
		return true, nil
	}
	return keys.Live(kid)
}

// Conclude returns the record of an ended decision. carried says that the protocol has ended
// it in favor of the action, in a way that the rule accepts.
func Conclude(request *machine.Approval, carried bool, by []string) *machine.Approval {
	a := *request
	a.By, a.Approved = by, carried && uint64(len(by)) >= a.Needed
	return &a
}
