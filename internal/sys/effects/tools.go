package effects

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/forge"
)

// bookkeeping has the agents' tools that plan, ask the user, wait, or start a subagent, whose own calls are
// judged. It lacks those that schedule work, send something away or run elsewhere.
const bookkeeping = claudeTools + " " + codexTools + " " + geminiTools

const (
	claudeTools = `Agent Agent:worktree Task Task:worktree TaskCreate TaskGet TaskList TaskOutput TaskStop TaskUpdate
		ListAgents TodoWrite TodoRead ToolSearch AskUserQuestion EnterPlanMode ExitPlanMode Skill StructuredOutput
		EnterWorktree ExitWorktree BashOutput KillShell KillBash ListMcpResourcesTool RefreshMcpTools ReportFindings
		TeamCreate TeamDelete ProposeGoal CronList ReadNotifications`
	// These are without their namespaces.
	codexTools = `update_plan request_user_input request_user_input_async send_message_to_user_async tool_search spawn_agent
		wait_agent close_agent resume_agent send_input wait list_mcp_resources list_mcp_resource_templates list_agent_models
		get_goal create_goal update_goal get_context_remaining new_context interrupt_agent list_agents
		send_message followup_task sleep curr_time wait_for_environment`
	geminiTools = `write_todos update_topic ask_user enter_plan_mode exit_plan_mode invoke_agent complete_task
		activate_skill get_internal_docs list_background_processes read_background_output tracker_create_task
		tracker_update_task tracker_get_task tracker_list_tasks tracker_add_dependency tracker_visualize`
)

// OfTool is what a tool does, by its name in a policy, such as mcp:github:merge_pull_request or
// agent:TodoWrite, and by its arguments. It is never [Read], because a name proves nothing.
func OfTool(name string, arguments map[string]any) Set {
	if tool, own := strings.CutPrefix(name, "agent:"); own {
		return ofAgentTool(tool, arguments)
	}
	if among(name, "shell read edit fetch") {
		return 0
	}
	server, tool, found := strings.Cut(strings.TrimPrefix(name, "mcp:"), ":")
	if !found {
		server, tool = "", server
	}
	does := ofToolName(nameWords(server), nameWords(tool))
	for key, value := range arguments {
		text, _ := value.(string)
		switch key = strings.ToLower(key); {
		case among(key, "sql statement statements"), key == "query" && !slices.Contains(nameWords(tool), "search"):
			does |= ofSQL(text)
		case among(key, "method action operation") && !among(strings.ToLower(text), toolReads):
			does |= ofToolName(nameWords(server), slices.Concat(nameWords(text), nameWords(tool)))
		}
	}
	reads := does == 0 && anyAmong(nameWords(tool), toolReads+" status")
	return does | sharedIf(!reads && forge.ToolMoves(server, tool, arguments, nameWords))
}

func ofAgentTool(tool string, arguments map[string]any) Set {
	switch action, _ := arguments["action"].(string); {
	case tool == "ExitWorktree" && arguments["discard_changes"] == true:
		return Destroy
	case among(tool, bookkeeping):
		return Plan
	case tool == "Artifact" && (action == "" || among(action, "publish upload*")):
		return Publish
	case tool == "RemoteTrigger" && !among(action, "list* get*"):
		return Deploy
	}
	return 0
}

// The words in the names of tools.
const (
	toolReads   = "get list search read fetch find view describe show check count lookup retrieve download preview validate"
	toolChanges = `create update add edit save set write put patch close reopen assign transition move rename upsert insert
		append modify resolve request fork archive`
	// Things that other people see, and the services that have nothing else.
	sharedThings = `issue issues pr pull comment comments review release message ticket gist repository repo discussion
		event email github gitlab bitbucket linear jira atlassian confluence notion slack discord asana trello gmail
		calendar sentry`
	runningThings = `deployment cluster instance service function bucket database dns worker kubernetes k8s aws gcp azure
		cloudflare`
	billedThings = "payment charge invoice subscription order payout transfer refund stripe paypal"
	secretThings = "secret secrets password passwords credential credentials"
)

var toolVerbs = []form{
	{"merge", Merge},
	{"send post publish push reply comment upload share invite submit forward tweet approve", Publish},
	{"deploy redeploy rollback promote restart scale provision migrate apply trigger dispatch rerun", Deploy},
	{"pay buy purchase charge refund", Spend},
	{"delete remove destroy drop purge wipe truncate terminate erase trash uninstall", Destroy},
}

// ofToolName goes by the first verb, because a later one is a noun, as in get_merge_request.
func ofToolName(server, tool []string) (does Set) {
	if anyAmong(tool, secretThings) && !anyAmong(tool, "list scanning") {
		does = Secrets
	}
	all := slices.Concat(server, tool)
	for i, word := range tool {
		switch {
		case among(word, toolReads):
			return does
		case word == "request" && among(wordAt(tool, i-1), "pull merge"): // a noun
		case among(word, toolChanges):
			for _, things := range []form{{sharedThings, Publish}, {runningThings, Deploy}, {billedThings, Spend}} {
				if anyAmong(all, things.words) {
					does |= things.does
				}
			}
			return does
		case word == "merge" && among(wordAt(tool, i+1), "request requests"), word == "apply" && anyAmong(tool,
			"patch edit diff"):
			continue
		}
		for _, verb := range toolVerbs {
			if among(word, verb.words) && !among(tool[len(tool)-1], "get list search read status") {
				return does | verb.does
			}
		}
	}
	return does
}
