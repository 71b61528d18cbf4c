package httpapi

import (
	"net/http"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/machine"
)

// Name identifies an HTTP interface: in the exceptions, in the memory budget and in the log.
type Name string

// The interfaces of a node.
const (
	RPC        Name = "rpc"
	Events     Name = "events"
	A2A        Name = "a2a"
	Coalitions Name = "coalitions" // the Coalition host's routes besides A2A
	Agent      Name = "agent"      // /v1/agent and the routes of rooms, for hosted Coalition members
	ACP        Name = "acp"
	MCP        Name = "mcp"
	OAuth      Name = "oauth"
	Node       Name = "node" // tokens, backups, recovery, metrics and the console
)

// Codes of refusals that any interface may give.
const (
	CodeUnauthenticated = "unauthenticated"
	CodeMethod          = "method_not_allowed"
	CodeMediaType       = "unsupported_media_type"
)

// statuses is the HTTP status of each code. A code that is absent is 503 if
// [api.Unavailable] says so, and otherwise 400.
var statuses = map[string]int{
	CodeUnauthenticated: http.StatusUnauthorized,

	machine.CodeNotAuthorized:  http.StatusForbidden,
	machine.CodeNoGrant:        http.StatusForbidden,
	machine.CodeGrantExceeded:  http.StatusForbidden,
	machine.CodeRevoked:        http.StatusForbidden,
	acp.CodeSelfResponse:       http.StatusForbidden,
	acp.CodeSelfResolution:     http.StatusForbidden,
	acp.CodeNotEligible:        http.StatusForbidden,
	acp.CodeNoClearance:        http.StatusForbidden,
	acp.CodeNotResponsible:     http.StatusForbidden,
	authority.CodeRuleRequired: http.StatusForbidden,
	approval.CodeLateKey:       http.StatusForbidden,
	passkey.CodeBad:            http.StatusForbidden,
	passkey.CodeRequired:       http.StatusForbidden,
	authority.CodeWrongKey:     http.StatusForbidden,
	authority.CodeNoOwner:      http.StatusForbidden,
	"wrong_participant":        http.StatusForbidden,
	"no_principal":             http.StatusForbidden,
	"budget_exhausted":         http.StatusForbidden,
	"own_agent":                http.StatusForbidden,
	"foreign_origin":           http.StatusForbidden,

	machine.CodeNotFound: http.StatusNotFound,
	archive.CodeArchived: http.StatusGone,
	archive.CodeErased:   http.StatusGone,
	CodeMethod:           http.StatusMethodNotAllowed,

	machine.CodeIDReused:      http.StatusConflict,
	api.CodeBeyondLog:         http.StatusConflict,
	acp.CodeDuplicateProposal: http.StatusConflict,
	acp.CodeDuplicateResponse: http.StatusConflict,
	acp.CodeNotPending:        http.StatusConflict,
	acp.CodeIllegalTransition: http.StatusConflict,
	acp.CodeRequirementOpen:   http.StatusConflict,
	acp.CodeRequirementFailed: http.StatusConflict,
	authority.CodeRuleUnmet:   http.StatusConflict,
	approval.CodeOtherCall:    http.StatusConflict,

	string(canon.TooLarge): http.StatusRequestEntityTooLarge,
	CodeMediaType:          http.StatusUnsupportedMediaType,
	"wrong_host":           http.StatusMisdirectedRequest,
	machine.CodeOverQuota:  http.StatusTooManyRequests,
	api.CodeInternal:       http.StatusInternalServerError,
	"not_served":           http.StatusNotImplemented,
	"model_failed":         http.StatusBadGateway,
	"read_too_long":        http.StatusServiceUnavailable,
	noModel:                http.StatusServiceUnavailable,
}

// noModel is the code of a room that has no language model. It is the one 503 that
// no retry cures, so it has no Retry-After.
const noModel = "no_model"

// exceptions are statuses that a protocol prescribes, or that an interface has documented.
var exceptions = map[Name]map[string]int{
	// Clients of the Coalition Protocol expect 422 for a body of the wrong shape.
	Coalitions: {machine.CodeMalformed: http.StatusUnprocessableEntity, "schema_invalid": http.StatusUnprocessableEntity},
	// The Coalition Protocol's clients expect 409 for what the host refuses in the Coalition's present state.
	Agent: {
		machine.CodeMalformed: http.StatusUnprocessableEntity, "schema_invalid": http.StatusUnprocessableEntity,
		"choice_required": http.StatusUnprocessableEntity, "bad_choice": http.StatusUnprocessableEntity,
		"not_your_request": http.StatusForbidden, "unknown_request": http.StatusNotFound, "rate_limited": http.StatusTooManyRequests,
		"job_full":         http.StatusConflict,
		"wrong_passphrase": http.StatusForbidden,
		"own_agent":        http.StatusConflict, "not_open": http.StatusConflict, "stale_subject": http.StatusConflict, "not_authorized": http.StatusConflict,
		"stage_mismatch": http.StatusConflict, "unknown_participant": http.StatusConflict, "not_a_decider": http.StatusConflict, "scope_violation": http.StatusConflict,
		"deadline_exceeded": http.StatusConflict, "steward_blocked": http.StatusConflict, "pack_violation": http.StatusConflict,
	},
	// A2A has 404 for unknown tasks only. Whatever is wrong with a message is INVALID_PARAMS.
	A2A: {machine.CodeNotFound: http.StatusBadRequest, machine.CodeIDReused: http.StatusBadRequest, string(canon.TooLarge): http.StatusBadRequest},
}

// Transient reports whether a request that got this status may succeed later.
func Transient(status int) bool {
	return status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable
}

// Status is the HTTP status with which the interface refuses with a code.
func (n Name) Status(code string) int {
	if status, ok := exceptions[n][code]; ok {
		return status
	}
	if status, ok := statuses[code]; ok {
		return status
	}
	if api.Unavailable(code) {
		return http.StatusServiceUnavailable
	}
	return http.StatusBadRequest
}
