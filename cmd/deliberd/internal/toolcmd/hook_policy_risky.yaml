# The policy of `deliberd hook`, for all agents. It holds what is known to be risky, and leaves the
# rest to the agent's own sandbox and prompts. It is a list, which guards against mistakes and not
# against an agent that hides what it does.
#
# It is read at each call. Each command of a shell line, and each file of an edit, gets the first
# rule that describes it. Try a change with: deliberd hook check shell 'git push'
server: coding-agents
timeout: 10m # after you raise it, run `deliberd hook install` again
takeover: true # a retry continues the decision of the earlier attempt
SECRETS
protect: [gate] # denies deliberd's own files and the hook's settings; you can add paths, such as ~/.ssh
git: # asks git what a call will change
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

  - name: workflows
    reason: your CI runs this file with the repository's secrets
    tools: [edit]
    paths: [repository/.github/workflows, repository/.gitlab-ci.yml]
    acp: &person {domain: tools.coding-agents, human: true, classification: 1}

  - name: deliberd
    reason: with a key that it finds, the agent could answer its own requests
    tools: [shell]
    commands: [deliberd]
    standing: false
    acp: *person

  # Commands that you give to `deliberd exec` come here too, because no agent checks them.
  - name: risky
    tools: ["*"]
    does: [publish, merge, deploy, spend, secrets, destroy]
    acp: *person # only the hook and the approvers can read the call

unparsed: defer # the rules above still apply to what can be seen in such a line
otherwise: defer
