package acphttp

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/internal/canon"
	"github.com/deliberd/deliberd/machine"
)

const (
	codeMethod           = "method_not_allowed"
	codeWrongParticipant = "wrong_participant" // the object names somebody else than the token does
)

func statusOf(code string) int {
	switch code {
	case hosted.CodeUnauthenticated:
		return http.StatusUnauthorized
	case codeWrongParticipant, machine.CodeNotAuthorized, machine.CodeNoGrant, machine.CodeGrantExceeded, machine.CodeRevoked,
		acp.CodeSelfResponse, acp.CodeSelfResolution, acp.CodeNotEligible, acp.CodeNoClearance, acp.CodeNotResponsible:
		return http.StatusForbidden
	case machine.CodeNotFound:
		return http.StatusNotFound
	case codeMethod:
		return http.StatusMethodNotAllowed
	case acp.CodeDuplicateProposal, acp.CodeDuplicateResponse, acp.CodeNotPending, acp.CodeIllegalTransition,
		acp.CodeRequirementOpen, acp.CodeRequirementFailed, machine.CodeIDReused:
		return http.StatusConflict
	case string(canon.TooLarge):
		return http.StatusRequestEntityTooLarge
	case machine.CodeOverQuota, api.CodeBusy:
		return http.StatusTooManyRequests
	case api.CodeInternal:
		return http.StatusInternalServerError
	}
	if api.Unavailable(code) || code == "read_too_long" {
		return http.StatusServiceUnavailable
	}
	return http.StatusBadRequest
}

// unauthenticated gives one code to all that can be wrong with a token.
func unauthenticated(err error) error {
	if r, ok := machine.IsRefusal(err); ok && !api.Unavailable(r.Code) {
		return machine.Refuse(hosted.CodeUnauthenticated, r.Fix, "%s", r.Message)
	}
	return err
}

// refuse answers with an error and returns its code. Texts of unexpected errors stay in the log.
func (h *handler) refuse(w http.ResponseWriter, r *request, err error) string {
	refusal, ok := machine.IsRefusal(err)
	switch {
	case ok && strings.HasSuffix(refusal.Fix, "Appendix B"): // package acp does not know where the schemas are served
		located := *refusal
		located.Fix += " at " + Path + "/schemas"
		refusal = &located
	case ok:
	case r.Context().Err() != nil:
		refusal = machine.Refuse(api.CodeTimeout, "send the request again", "the cluster did not answer in time")
	default:
		h.Log.Error("an ACP request failed", "route", r.Pattern, "err", err)
		refusal = machine.Refuse(api.CodeInternal, "look into the node's log", "the node could not answer")
	}
	status := statusOf(refusal.Code)
	switch status {
	case http.StatusUnauthorized:
		w.Header().Set("WWW-Authenticate", "Bearer")
	case http.StatusTooManyRequests, http.StatusServiceUnavailable:
		ms, _ := strconv.ParseFloat(fmt.Sprint(refusal.Data["wait_ms"]), 64) // a number of any type, or absent
		w.Header().Set("Retry-After", strconv.Itoa(int(ms/1000)+1))
	}
	if h.answer(w, status, versioned("error", refusal)) != nil {
		w.WriteHeader(status)
	}
	return refusal.Code
}
