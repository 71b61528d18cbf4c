package tasks

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/deliberd/deliberd/machine"
)

// Class is a type of error with its codes in each binding (A2A 1.0 §5.4).
type Class struct {
	rpc, http      int
	status, reason string
}

// The classes that an agent chooses from.
var (
	NotFound      = Class{-32001, http.StatusNotFound, "NOT_FOUND", "TASK_NOT_FOUND"}
	NotCancelable = Class{-32002, http.StatusConflict, "FAILED_PRECONDITION", "TASK_NOT_CANCELABLE"}
	Unsupported   = Class{-32004, http.StatusBadRequest, "UNIMPLEMENTED", "UNSUPPORTED_OPERATION"}
	BadMediaType  = Class{-32005, http.StatusUnsupportedMediaType, "INVALID_ARGUMENT", "CONTENT_TYPE_NOT_SUPPORTED"}
	Unavailable   = Class{-32000, http.StatusServiceUnavailable, "UNAVAILABLE", "SERVER_ERROR"}
)

var (
	badVersion      = Class{-32009, http.StatusBadRequest, "UNIMPLEMENTED", "VERSION_NOT_SUPPORTED"}
	parseError      = Class{-32700, http.StatusBadRequest, "INVALID_ARGUMENT", "PARSE_ERROR"}
	invalidRequest  = Class{-32600, http.StatusBadRequest, "INVALID_ARGUMENT", "INVALID_REQUEST"}
	noMethod        = Class{-32601, http.StatusNotFound, "NOT_FOUND", "METHOD_NOT_FOUND"}
	invalidParams   = Class{-32602, http.StatusBadRequest, "INVALID_ARGUMENT", "INVALID_PARAMS"}
	internal        = Class{-32603, http.StatusInternalServerError, "INTERNAL", "INTERNAL_ERROR"}
	noExtendedCard  = Class{-32007, http.StatusBadRequest, "FAILED_PRECONDITION", "EXTENDED_AGENT_CARD_NOT_CONFIGURED"}
	exhausted       = Class{-32000, http.StatusTooManyRequests, "RESOURCE_EXHAUSTED", "SERVER_ERROR"}
	unauthenticated = Class{-31401, http.StatusUnauthorized, "UNAUTHENTICATED", "UNAUTHENTICATED"}
	forbidden       = Class{-31403, http.StatusForbidden, "PERMISSION_DENIED", "UNAUTHORIZED"}
)

// Error is a refusal with its class. A refusal without one is classed by its code.
type Error struct {
	Class Class
	*machine.Refusal
}

// Refuse makes an error of this class; the arguments are those of machine.Refuse.
func (c Class) Refuse(code, fix, format string, args ...any) error {
	return &Error{c, machine.Refuse(code, fix, format, args...)}
}

// NoTask is the error for an unknown task id.
func NoTask(id string) error {
	return NotFound.Refuse(machine.CodeNotFound, "list your tasks with ListTasks", "there is no task %.300q", id)
}

// Ended is the error for what can be done only while a task goes on.
func (c Class) Ended(id string) error {
	return c.Refuse("task_ended", "read its result with GetTask", "task %s has ended", id)
}

// CheckContext refuses a message that names another context than that of its task.
func (m *Message) CheckContext(contextID string) error {
	if m.ContextID == "" || m.ContextID == contextID {
		return nil
	}
	return machine.Refuse("wrong_context", "leave contextId out", "the task's context is %q, not %q", contextID, m.ContextID)
}

// classes are those of refusals that have none, by their HTTP status.
var classes = map[int]Class{
	http.StatusUnauthorized: unauthenticated, http.StatusForbidden: forbidden, http.StatusUnsupportedMediaType: BadMediaType,
	http.StatusTooManyRequests: exhausted, http.StatusInternalServerError: internal, http.StatusServiceUnavailable: Unavailable,
}

// classify is what a client is told of an error.
func (s *Server) classify(err error) *Error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e
	}
	status, refusal := s.http.Explain(err)
	return &Error{cmp.Or(classes[status], invalidParams), refusal}
}

// details are the error as a google.rpc.ErrorInfo, whose metadata are strings.
func (e *Error) details() []object {
	metadata := map[string]string{}
	for name, v := range e.Data {
		text, ok := v.(string)
		if !ok {
			text = string(marshal(v))
		}
		metadata[name] = text
	}
	metadata["code"], metadata["fix"] = e.Code, e.Fix
	return []object{{"@type": "type.googleapis.com/google.rpc.ErrorInfo", "domain": "a2a-protocol.org", "reason": e.Class.reason, "metadata": metadata}}
}

type object = map[string]any
