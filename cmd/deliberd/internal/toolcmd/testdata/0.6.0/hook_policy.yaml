# The policy of `deliberd hook`, for all agents. It leaves reading, and edits within the repository,
# to the agent's own sandbox and prompts (defer), and holds everything else.
#
# It is read at each call. Each command of a shell line, and each file of an edit, gets the first
# rule that describes it. Try a change with: deliberd hook check shell 'git push'
server: coding-agents
timeout: 10m # after you raise it, run `deliberd hook install` again
takeover: true # a retry continues the decision of the earlier attempt
# Arguments with these names are recorded only as HMACs, and approvers do not see them.
# All other arguments stay in the audit log and, if the call waits, in the cluster.
secrets: ["*password*", "*passwd", "*passphrase", "*secret", "*secret_key", "*secret_value", "*secret_string",
  "*token", "*api_key", "*access_key", "*private_key", "*authorization", "*cookie", "*cookies", "*credential", "*credentials"]
protect: [gate] # denies deliberd's own files and the hook's settings; you can add paths, such as ~/.ssh
git: # asks git what a call will change; with this key, a hook of deliberd 0.5.0 blocks all calls
  shared: [] # shared branches besides the remote's default branch, such as [develop, release/*]
rules:
  - name: trying the policy
    tools: [shell]
    commands: ["deliberd hook check [--hold --json --help -h]"]
    then: defer

  - name: the hook itself
    tools: [shell]
    commands: [deliberd hook install, deliberd hook uninstall, deliberd hook run, deliberd hook send, deliberd hook stop,
      deliberd gate init, deliberd sdk init]
    then: deny

  - name: the agent's own files # its memory, plans and stored output
    tools: [read, edit]
    paths: [agent]
    then: defer

  - name: git or agent settings
    reason: &runs this file can make git or an agent run commands, or turn the hook off
    tools: [edit]
    paths: ["**/.git", "**/HEAD", "**/.claude", "**/.codex", "**/.gemini", "**/.agents", "**/.mcp.json", "**/.env"]
    standing: false # each edit needs its own approval
    acp: &person {domain: tools.coding-agents, human: true, classification: 1}

  - name: secrets
    reason: this can show or change credentials
    tools: [shell, read, edit]
    does: [secrets]
    acp: *person

  - name: reading
    tools: [shell, read]
    does: [read]
    then: defer
    paths: [
      repository, agent, temp,
      # dependencies and skills
      ~/go/pkg/mod, ~/.cargo/registry, ~/.rustup, ~/.m2/repository, ~/.gradle/caches, ~/.nuget/packages,
      /usr/include, /usr/lib, /usr/share, /usr/local/go, /usr/local/lib, /opt/homebrew/Cellar, /opt/homebrew/lib,
      ~/.claude/skills, ~/.claude/plugins/cache, ~/.codex/skills, ~/.codex/plugins/cache, ~/.agents/skills,
    ]

  - name: commands on settings
    reason: *runs
    tools: [shell]
    paths: ["**/.git", "**/.claude", "**/.codex", "**/.gemini", "**/.agents", "**/.mcp.json"]
    standing: false
    acp: *person

  - name: workflows
    reason: your CI runs this file with the repository's secrets
    tools: [edit]
    paths: [repository/.github/workflows, repository/.gitlab-ci.yml]
    acp: *person

  - name: lost work
    reason: git cannot restore what this replaces
    tools: [edit]
    does: [destroy]
    acp: *person

  - name: project files
    tools: [edit]
    paths: [repository, temp]
    then: defer

  - name: new directories
    tools: [shell]
    commands: ["mkdir [-p]", "mktemp [-d]"]
    paths: [repository, temp]
    then: defer

  - name: bookkeeping # tools that plan, ask you, or start a subagent, whose calls come here too
    tools: ["agent:*"]
    does: [plan]
    then: defer

  - name: approval
    tools: ["*"]
    acp: *person # only the hook and the approvers can read the call

unparsed: approval
otherwise: deny
