package tasks

import (
	"time"

	"github.com/deliberd/deliberd/machine"
)

// The operations, by their names in JSON-RPC of A2A 1.0.
const (
	opSend         = "SendMessage"
	opStream       = "SendStreamingMessage"
	opGet          = "GetTask"
	opList         = "ListTasks"
	opCancel       = "CancelTask"
	opSubscribe    = "SubscribeToTask"
	opCreatePush   = "CreateTaskPushNotificationConfig"
	opGetPush      = "GetTaskPushNotificationConfig"
	opListPush     = "ListTaskPushNotificationConfigs"
	opDeletePush   = "DeleteTaskPushNotificationConfig"
	opExtendedCard = "GetExtendedAgentCard"
)

// request is an operation with its parameters, in whichever binding it came.
type request struct {
	op     string
	legacy bool // it came in A2A 0.3

	pushConfig             // its ID names the task in operations on tasks
	Message       *Message `json:"message"`
	Configuration struct {
		ReturnImmediately bool        `json:"returnImmediately"`
		HistoryLength     *int        `json:"historyLength"`
		Push              *pushConfig `json:"taskPushNotificationConfig"`
	} `json:"configuration"`
	Metadata         object    `json:"metadata"`
	HistoryLength    *int      `json:"historyLength"`
	ContextID        string    `json:"contextId"`
	Status           State     `json:"status"`
	After            time.Time `json:"statusTimestampAfter"`
	PageSize         int       `json:"pageSize"`
	PageToken        string    `json:"pageToken"`
	IncludeArtifacts bool      `json:"includeArtifacts"`
}

const (
	maxID       = 1024 // bytes of any id
	defaultPage = 50
	maxPage     = 100
)

func malformed(fix, format string, args ...any) error {
	return machine.Refuse(machine.CodeMalformed, fix, format, args...)
}

// check refuses parameters that no agent could use, and fills in defaults. If lenient,
// it leaves the message to the agent.
func (q *request) check(lenient bool) error {
	if q.Configuration.HistoryLength != nil {
		q.HistoryLength = q.Configuration.HistoryLength
	}
	if q.PageSize == 0 {
		q.PageSize = defaultPage
	}
	if q.Status == "TASK_STATE_UNSPECIFIED" {
		q.Status = ""
	}
	switch {
	case q.HistoryLength != nil && *q.HistoryLength < 0:
		return malformed("leave it out for the whole history", "historyLength is negative")
	case q.PageSize < 0 || q.PageSize > maxPage:
		return malformed("ask for 1 to 100", "pageSize is %d", q.PageSize)
	case q.Status != "" && !q.Status.settled() && q.Status != Working && q.Status != Submitted:
		return malformed("use a state such as "+string(InputRequired), "status is %.40q", q.Status)
	case (q.op == opSend || q.op == opStream) && (q.Message == nil || !lenient):
		return q.Message.check()
	case q.ID == "" && (q.op == opGet || q.op == opCancel || q.op == opSubscribe):
		return malformed("name the task in id", "id is missing")
	}
	return nil
}

func (q *request) detail() Detail {
	return Detail{History: q.HistoryLength == nil || *q.HistoryLength > 0, Artifacts: q.op != opList || q.IncludeArtifacts}
}

// roles are accepted in both spellings at both versions: Agora's messages use the old one.
var roles = map[string]string{RoleUser: RoleUser, RoleAgent: RoleAgent, "user": RoleUser, "agent": RoleAgent}

func (m *Message) check() error {
	switch {
	case m == nil || m.ID == "" || len(m.Parts) == 0 || roles[m.Role] == "":
		return malformed(`send {"message": {"messageId": …, "role": "ROLE_USER", "parts": […]}}`, "the message, or its messageId, role or parts are missing")
	case max(len(m.ID), len(m.TaskID), len(m.ContextID)) > maxID:
		return malformed("use a UUID", "an id of the message has more than %d bytes", maxID)
	}
	m.Role = roles[m.Role]
	for i, p := range m.Parts {
		if string(p.Data) == "null" {
			m.Parts[i].Data = nil
		}
		contents := 0
		for _, has := range []bool{p.Text != nil, p.Raw != nil, p.URL != "", m.Parts[i].Data != nil} {
			if has {
				contents++
			}
		}
		if contents != 1 {
			return malformed("give each part one of text, raw, url and data", "part %d has %d kinds of content", i, contents)
		}
	}
	return nil
}
