package acphttp

import (
	"net/http"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/machine"
)

const codeWrongParticipant = "wrong_participant" // the object names somebody else than the token does

// unauthenticated gives one code to all that can be wrong with a token.
func unauthenticated(err error) error {
	if r, ok := machine.IsRefusal(err); ok && !api.Unavailable(r.Code) {
		return machine.Refuse(hosted.CodeUnauthenticated, r.Fix, "%s", r.Message)
	}
	return err
}

// refuse answers with an error and returns its code.
func (r *request) refuse(w http.ResponseWriter, err error) string {
	if _, ok := machine.IsRefusal(err); !ok && r.Context().Err() != nil {
		err = r.Context().Err()
	}
	status, refusal := r.http.Refusing(w, err)
	if strings.HasSuffix(refusal.Fix, "Appendix B") { // package acp does not know where the schemas are served
		located := *refusal
		located.Fix += " at " + Path + "/schemas"
		refusal = &located
	}
	api.WriteJSON(w, status, versioned("error", refusal))
	return refusal.Code
}
