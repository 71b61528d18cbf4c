package codingagent

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"regexp"
	"strings"
)

// name is the tool's name as the model sees it, given the agent's format for MCP tools.
func (c Call) name(format string) string {
	if c.Server == "" {
		return c.Tool
	}
	return fmt.Sprintf(format, c.Server, c.Tool)
}

// anthropic never streams, so Claude Code repeats each request without streaming.
var anthropic = dialect{
	path: "/v1/messages",
	isResult: func(part object) bool {
		return part["type"] == "tool_result" && strings.HasPrefix(fmt.Sprint(part["tool_use_id"]), "call_")
	},
	reply: func(w http.ResponseWriter, request object, id string, call *Call, text string) {
		block, stop := object{"type": "text", "text": text}, "end_turn"
		offers := func(name string) bool {
			return len(find(request["tools"], func(tool object) bool { return tool["name"] == name })) > 0
		}
		if call != nil {
			name := call.name("mcp__%s__%s")
			block, stop = object{"type": "tool_use", "id": id, "name": name, "input": call.Arguments}, "tool_use"
			if !offers(name) && offers("ToolSearch") { // MCP servers connect late
				block = object{"type": "tool_use", "id": "search_" + rand.Text(), "name": "ToolSearch", "input": object{"query": "select:" + name}}
			}
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, encode(object{
			"id": rand.Text(), "type": "message", "role": "assistant", "model": "scripted",
			"content": []object{block}, "stop_reason": stop, "usage": object{"input_tokens": 1, "output_tokens": 1},
		}))
	},
}

// responses is OpenAI's Responses API.
var responses = dialect{
	path: "/v1/responses",
	isResult: func(part object) bool {
		return strings.HasSuffix(fmt.Sprint(part["type"]), "_call_output") && runningCell(part) == ""
	},
	reply: func(w http.ResponseWriter, request object, id string, call *Call, text string) {
		item := object{"type": "message", "role": "assistant", "content": []object{{"type": "output_text", "text": text}}}
		if call != nil {
			item = codexCall(request, id, call)
		}
		stream(w, object{"type": "response.output_item.done", "item": item}, object{"type": "response.completed", "response": object{"id": id}})
	},
}

// codexCall calls a tool in the way that the request offers it: directly, or from JavaScript.
func codexCall(request object, id string, call *Call) object {
	if input, _ := request["input"].([]any); len(input) > 0 {
		if cell := runningCell(input[len(input)-1]); cell != "" { // a held call outlasts the script's first wait
			id, call = "wait_"+rand.Text(), &Call{Tool: "wait", Arguments: object{"cell_id": cell}}
		}
	}
	if strings.Contains(encode(request), "### `"+call.Tool+"`") {
		var argument any = call.Arguments
		if call.Tool == "apply_patch" {
			argument = call.Arguments["input"]
		}
		script := fmt.Sprintf("text(await tools.%s(%s))", call.Tool, encode(argument))
		return object{"type": "custom_tool_call", "call_id": id, "name": "exec", "input": script}
	}
	item := object{"type": "function_call", "call_id": id, "name": call.Tool, "arguments": encode(call.Arguments)}
	if call.Server != "" {
		item["namespace"] = "mcp__" + strings.ReplaceAll(call.Server, "-", "_")
	} else if call.Namespace != "" {
		item["namespace"] = call.Namespace
	}
	return item
}

var cellNotice = regexp.MustCompile(`Script running with cell ID (\w+)`)

// runningCell is the id of the script that an output reports as still running, or "".
func runningCell(item any) string {
	part, _ := item.(object)
	if match := cellNotice.FindStringSubmatch(encode(part["output"])); match != nil {
		return match[1]
	}
	return ""
}

var gemini = dialect{
	path:     ":streamGenerateContent",
	isResult: func(part object) bool { return part["functionResponse"] != nil },
	reply: func(w http.ResponseWriter, _ object, _ string, call *Call, text string) {
		part := object{"text": text}
		if call != nil {
			part = object{"functionCall": object{"name": call.name("mcp_%s_%s"), "args": call.Arguments}}
		}
		stream(w, object{"candidates": []object{{"content": object{"role": "model", "parts": []object{part}}, "finishReason": "STOP"}}})
	},
}
