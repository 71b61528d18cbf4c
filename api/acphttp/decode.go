package acphttp

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// members are those of a JSON object.
type members map[string]json.RawMessage

// translation turns a wire object from an authenticated sender into the body of an action.
type translation func(text []byte, sender string) (members, error)

// bodyOf checks the schema_version of a wire object (§18.4), and keeps the members that the
// action with the body B declares. So the machine's extensions pass, and others are ignored.
func bodyOf[B any](text []byte) (members, error) {
	if refusal := api.CheckShape(text); refusal != nil {
		return nil, refusal
	}
	if err := canon.CheckIntegers(text); err != nil {
		return nil, unreadable(err)
	}
	var m members
	if json.Unmarshal(text, &m) != nil || m == nil {
		return nil, machine.Refuse(acp.CodeInvalidObject, "send one object as "+Path+"/schemas describes it", "the body is not a JSON object")
	}
	if err := checkVersion(m["schema_version"]); err != nil {
		return nil, err
	}
	declared := propertiesOf[B]()
	for _, name := range slices.Sorted(maps.Keys(m)) {
		if meant := resembledRestriction(name); declared[name] == nil && declared[meant] != nil {
			return nil, machine.Refuse(acp.CodeInvalidObject, "write "+meant+", or begin a member of your own with x_", "%q looks like a misspelling of %s", name, meant)
		}
	}
	maps.DeleteFunc(m, func(name string, value json.RawMessage) bool { return declared[name] == nil || string(value) == "null" })
	return m, nil
}

// restrictions are the optional members without which a proposal is public or easier to
// approve. A misspelling of one is refused, where other unknown members are ignored.
var restrictions = []string{
	"classification", "requires", "escalate_policy", "quorum_policy", "expires_in_ms", "expires_at",
	"call_sha256", "content_sha256",
}

// resembledRestriction returns the restriction that a name is close to, or "".
func resembledRestriction(name string) string {
	const maxName, maxEdits = 32, 2
	if len(name) > maxName || strings.HasPrefix(name, "x_") {
		return ""
	}
	if strings.HasPrefix(strings.ToLower(name), "classif") { // classified, classification_level
		return "classification"
	}
	for _, meant := range restrictions {
		if schema.NameDistance(name, meant) <= maxEdits {
			return meant
		}
	}
	return ""
}

func checkVersion(given json.RawMessage) error {
	var version string
	if json.Unmarshal(given, &version) == nil && version == acp.SchemaVersion {
		return nil
	}
	if given == nil {
		given = []byte("missing")
	}
	return machine.Refuse(acp.CodeVersion, `send "schema_version": "`+acp.SchemaVersion+`", and the object as `+Path+"/schemas describes it",
		"schema_version is %.64s", given).With("supported", []string{acp.SchemaVersion})
}

// unreadable is the refusal of what canonical JSON cannot carry unchanged.
func unreadable(err error) error {
	if c, ok := errors.AsType[*canon.Error](err); ok && c.Code == canon.TooLarge {
		return machine.Refuse(string(canon.TooLarge), "send a smaller payload", "the object is too large to be signed")
	}
	return machine.Refuse(machine.CodeMalformed, "send strict JSON: UTF-8, every member once, at most 60 levels, integers beyond 2^53 as strings", "the body is refused: %s", canon.Detail(err))
}

func checkSender(member, named, sender string) error {
	if named != sender {
		return machine.Refuse(codeWrongParticipant, "name yourself, or use that participant's token", "%s is %.128q, and the token is that of %s", member, named, sender)
	}
	return nil
}

// proposalBody translates a Proposal (§12.2), and returns its id too.
func proposalBody(text []byte, sender string) (members, string, error) {
	body, err := bodyOf[acp.SubmitBody](text)
	if err != nil {
		return nil, "", err
	}
	p, err := acp.DecodeProposal(text)
	if err != nil {
		return nil, "", err
	}
	if p.Status != acp.Pending || len(p.Responses) > 0 {
		return nil, "", machine.Refuse(acp.CodeInvalidObject, "submit it as pending with no responses; each participant posts its own",
			"a new proposal cannot be %s with %d responses", p.Status, len(p.Responses))
	}
	if body["quorum_policy"] != nil {
		delete(body, "quorum") // the wire format requires it even then
	}
	return body, p.ProposalID, checkSender("author", p.Author, sender)
}

// responseBody translates an Endorsement or a Challenge (§12.3, §12.4).
func responseBody(text []byte, sender string) (members, error) {
	body, err := bodyOf[acp.RespondBody](text)
	if err != nil {
		return nil, err
	}
	r, err := acp.DecodeResponse(text)
	if err != nil {
		return nil, err
	}
	return body, checkSender("participant_id", r.ParticipantID, sender)
}

// escalationBody translates a request to escalate, for which the RFC has no object.
func escalationBody(text []byte, _ string) (members, error) { return bodyOf[acp.EscalateBody](text) }

// resolutionBody translates a human's Resolution (§12.5).
func resolutionBody(text []byte, _ string) (members, error) {
	body, err := bodyOf[acp.ResolveBody](text)
	if err != nil {
		return nil, err
	}
	r, err := acp.DecodeResolution(text)
	if err == nil && r.Trigger != acp.ByHand {
		err = machine.Refuse(acp.CodeInvalidObject, `send "trigger": "manual"`, "only the server resolves by %s", r.Trigger)
	}
	return body, err
}
