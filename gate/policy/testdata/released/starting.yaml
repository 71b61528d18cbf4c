# The policy of `deliberd hook`, for all agents. It is read at each call. Each command of a
# shell line, and each file of an edit, gets the first rule that describes it.
# Try a change with: deliberd hook check shell 'git push'
server: coding-agents
timeout: 10m # after you raise it, run `deliberd hook install` again
takeover: true # a retry continues the decision of the earlier attempt
secrets: [password]
protect: [gate] # denies deliberd's own files and the hook's settings; you can add paths, such as ~/.ssh
rules:
  - name: the hook itself
    tools: [shell]
    commands: [deliberd hook, deliberd gate init]
    then: deny

  - name: Claude Code's plans
    tools: [read, edit]
    paths: [~/.claude/plans]
    then: allow

  - name: git or agent settings
    reason: this file can make git or an agent run commands, or turn the hook off
    tools: [edit]
    paths: ["**/.git", "**/HEAD", "**/.claude", "**/.codex", "**/.gemini", "**/.agents", "**/.mcp.json", "**/.env"]
    standing: false # each edit needs its own approval
    acp: &person {domain: tools.coding-agents, human: true, classification: 1}

  - name: project files
    tools: [read, edit]
    paths: [project]
    then: allow

  # Only the options in brackets pass, because others write files, follow links or run programs.
  - name: harmless commands
    tools: [shell]
    paths: [project]
    then: allow
    commands:
      - cat [-n]
      - cd []
      - echo [-n]
      - find [-name -iname -path -type -maxdepth -not -o -prune -print]
      - git branch --show-current []
      - git branch --list [-a -r -v]
      - git --no-pager diff [--stat --cached --staged --name-only]
      - git --no-pager log [-n --oneline --stat]
      - git diff [-p -w -U --stat --cached --staged --name-only --name-status --check]
      - git log [-n -p --oneline --stat --graph --all --decorate --format --pretty --since --name-only]
      - git ls-files []
      - git rev-parse [--abbrev-ref --short --show-toplevel]
      - git show [--stat --oneline --name-only]
      - git status [-s -b --short --branch --porcelain]
      - grep [-A -B -C -E -F -c -e -h -i -l -n -o -r -v -w --include --exclude --exclude-dir]
      - head [-c -n]
      - ls [-A -F -R -S -a -d -h -l -r -t]
      - nl [-ba]
      - pwd []
      - rg [-A -B -C -F -S -c -e -g -i -l -n -t -v -w --files --glob --hidden --type]
      - sed -n <n>,<n>p []
      - sort [-n -r -u]
      - tail [-c -n]
      - wc [-c -l -w]
      - which []

  # These only plan, ask you, or start a subagent, whose calls come here too.
  - name: bookkeeping
    then: allow
    tools: [
      "agent:Agent", "agent:Task", "agent:TaskCreate", "agent:TaskGet", "agent:TaskList", "agent:TaskOutput", "agent:TaskStop", "agent:TaskUpdate",
      "agent:ListAgents", "agent:TodoWrite", "agent:ToolSearch", "agent:AskUserQuestion", "agent:EnterPlanMode", "agent:ExitPlanMode",
      "agent:update_plan", "agent:request_user_input", "agent:tool_search", "agent:spawn_agent", "agent:wait_agent", "agent:close_agent", "agent:wait",
      "agent:list_mcp_resources", "agent:list_mcp_resource_templates", "agent:list_agent_models",
      "agent:write_todos", "agent:update_topic", "agent:ask_user", "agent:enter_plan_mode", "agent:exit_plan_mode", "agent:invoke_agent", "agent:complete_task",
    ]

  - name: approval
    tools: ["*"]
    acp: *person # only the hook and the approvers can read the call
otherwise: deny
