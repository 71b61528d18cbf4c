package activity

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// adminTitles word the administrative events. {NAME} is a field of the data, {} the subject, and a part
// in brackets is left out if its field is absent. Other events of the registry and of membership are named by their type.
// Released verifiers of exports compute the same titles, so the list is frozen.
var adminTitles = map[string]string{
	"registry.registered": "Registered the {kind} {}[, owned by {owner}]",
	"registry.rotated":    "Replaced the key of {}",
	"registry.revoked":    "Revoked [the key {kid} of ]{}[: {reason}]",
	"registry.granted":    "Granted {} authority {authority} and trust {trust} in {pattern}",
	"registry.ungranted":  "Removed the grant of {} in {pattern}",
	"registry.owned":      "Made {owner} the owner of {}",
	"registry.key_added":  "New {role} for {}[: {name}][, with the scope {scope}]",
	"registry.quota_set":  "Set the quota of {}",
	"registry.retired":    "Handed over or revoked the {principals} principals of {}",

	"registry.passkey_added": "New passkey for {}[: {name}]",

	"registry.domain_proposed":        "Agreed to a new record for {}",
	"registry.domain_declined":        "Declined a new record for {}",
	"registry.domain_change_ended":    "A proposed record for {} has ended",
	"registry.domain_set":             "Set version {version.version} of the record for {}",
	"registry.domain_reset_announced": "Announced a reset of {} to the owners {owners}",
	"registry.domain_reset":           "Reset {} to the owners {owners}",
	"registry.domain_reset_withdrawn": "Withdrew the reset of {}",

	"membership.invited":          "Invited a node[ as {role}][ for {operator}]",
	"membership.joined":           "The node {} has joined[ as {role}]",
	"membership.confirmed":        "Confirmed the node {}",
	"membership.removal_proposed": "Proposed to remove the node {}",
	"membership.removed":          "Removed the {role} {}",
	"membership.change_proposed":  "Proposed the change {what} {}",
	"membership.approved":         "Approved the change {}",
	"membership.withdrawn":        "Withdrew the change[ {what}] {}",
	"membership.expired":          "The change {what} {} has expired",
	"membership.upgrade_proposed": "Proposed state-machine version {}",
	"membership.upgraded":         "Upgraded to state-machine version {version}",
	"membership.claimed":          "Claimed {pattern}[ for {owners}]",
	"membership.operator_added":   "Added the operator {id}",
	"membership.operator_retired": "Retired the operator {id}[, succeeded by {successor}]",
	"membership.operator_rekeyed": "Replaced the key of the operator {id}",
	"membership.retention_set":    "Set retention to {after_ms} ms",
	"membership.erasure_approved": "Approved the erasure of {kind} {id}",
	machine.EpochEvent:            "The voters have changed: epoch {}",
	machine.RestoredEvent:         "Restored the cluster from a backup",

	"acp.configured":       "Changed the ACP settings of {}",
	"deliberatic.ratified": "Ratified version {} of the constitution",
}

// administers reports whether an event changes who may do what, or how the cluster is run.
func administers(eventType string) bool {
	switch eventType {
	case "registry.key_ended", "membership.announced": // follow from time, another event or a node's address
		return false
	case "registry.quota_requested", "membership.quota_approved": // registry.quota_set says the same
		return false
	}
	return strings.HasPrefix(eventType, "registry.") || strings.HasPrefix(eventType, "membership.") ||
		adminTitles[eventType] != ""
}

// Attribute adds the field "by" to the canonical data of an administrative event that an action has
// caused, unless that says who has acted.
func Attribute(eventType string, data []byte, actor string) ([]byte, error) {
	switch eventType {
	case "membership.expired", "registry.domain_change_ended", "registry.domain_reset": // time does these, also within an action
		return data, nil
	case machine.EpochEvent, "membership.recovered": // links in proofs, whose form is fixed
		return data, nil
	}
	var fields map[string]json.RawMessage
	if !administers(eventType) || json.Unmarshal(data, &fields) != nil || fields == nil ||
		fields["by"] != nil || fields["actor"] != nil {
		return data, nil
	}
	fields["by"] = canon.MustMarshal(actor)
	return canon.Marshal(fields)
}

// fields are an event's data.
type fields map[string]json.RawMessage

// text is a string, a number or a list of strings, by its path.
func (f fields) text(path string) string {
	name, rest, nested := strings.Cut(path, ".")
	var inner fields
	var text string
	var list []string
	switch value := f[name]; {
	case nested:
		_ = json.Unmarshal(value, &inner) // anything but an object has no fields
		return inner.text(rest)
	case json.Unmarshal(value, &text) == nil:
		return text
	case json.Unmarshal(value, &list) == nil:
		return strings.Join(list, ", ")
	default:
		return string(value)
	}
}

// fill replaces the fields of a template without brackets. whole is false if one is absent.
func (f fields) fill(template, subject string) (text string, whole bool) {
	whole = true
	for {
		before, rest, more := strings.Cut(template, "{")
		if text += before; !more {
			return text, whole
		}
		name, after, _ := strings.Cut(rest, "}")
		value := subject
		if name != "" {
			value = f.text(name)
		}
		text, template, whole = text+toolcall.Cut(value, titleLength), after, whole && value != ""
	}
}

func (f fields) title(e Event) (title string) {
	template := adminTitles[e.Type]
	if f.text("recovery") == "true" {
		template = strings.Replace(template, "{role}", "recovery code", 1)
	}
	if template == "" {
		template = strings.NewReplacer(".", ": ", "_", " ").Replace(e.Type) + " {}"
	}
	for template != "" {
		required, rest, _ := strings.Cut(template, "[")
		optional, after, _ := strings.Cut(rest, "]")
		text, _ := f.fill(required, e.Subject)
		if more, whole := f.fill(optional, e.Subject); whole {
			text += more
		}
		title, template = title+text, after
	}
	return toolcall.Escape(title)
}

func adminItems(e Event) []Item {
	var f fields
	if json.Unmarshal(e.Data, &f) != nil {
		return nil
	}
	it := e.item(KindAdmin)
	it.Title, it.Domain = f.title(e), cmp.Or(f.text("pattern"), f.text("domain"), f.text("version.domain"), f.text("claim"))
	if json.Unmarshal(f["by"], &it.By) != nil { // one principal, or none
		it.Actor = cmp.Or(f.text("by"), f.text("actor"))
	}
	if it.Actor == "" && e.Type == "membership.approved" {
		it.Actor = f.text("operator")
	}
	return []Item{it}
}
