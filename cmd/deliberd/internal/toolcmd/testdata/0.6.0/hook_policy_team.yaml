# The policy of `deliberd hook`, for all agents. It holds what is known to be risky, and leaves the
# rest to the agent's own sandbox and prompts. It is a list, which guards against mistakes and not
# against an agent that hides what it does.
#
# Laptops fetch each version. Each command of a shell line, and each file of an edit, gets the first
# rule that describes it. Try a change with: deliberd hook check shell 'git push'
server: coding-agents
timeout: 10m # after you raise it, everybody runs `deliberd hook install` again
takeover: true # a retry continues the decision of the earlier attempt
# Arguments with these names are recorded only as HMACs, and approvers do not see them.
# All other arguments stay in the audit log and, if the call waits, in the cluster.
secrets: ["*password*", "*passwd", "*passphrase", "*secret", "*secret_key", "*secret_value", "*secret_string",
  "*token", "*api_key", "*access_key", "*private_key", "*authorization", "*cookie", "*cookies", "*credential", "*credentials"]
protect: [gate] # denies deliberd's own files and the hook's settings; you can add paths, such as ~/.ssh
# Lines that begin with "#after-0.5.0" are in force, except on a laptop with deliberd 0.5.0.
# Only such a laptop reads the lines that end with "#only-0.5.0".
#after-0.5.0 git: # asks git what a call will change
#after-0.5.0   shared: [] # shared branches besides the remote's default branch, such as [develop, release/*]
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
    agora: &owner {domain: team.agents}

  - {name: own change, tools: [shell, edit], when: has(args.change), then: deny} #only-0.5.0
  - name: pushes
    reason: this can move a shared branch or a tag
    #after-0.5.0 tools: ["*"]
    #after-0.5.0 does: [shared]
    tools: [shell] #only-0.5.0
    commands: [git push, git send-pack, git http-push, git subtree push, git svn dcommit, git p4 submit, #only-0.5.0
      gh pr merge, gh pr update-branch, gh repo sync, glab mr merge, glab mr accept, glab mr rebase] #only-0.5.0
    standing: false
    agora: &colleague {domain: team.push}
  - {name: forge API, tools: [shell], commands: [gh api, glab api], does: [publish], agora: *colleague} #only-0.5.0

  - name: deliberd
    reason: with a key that it finds, the agent could answer its own requests
    tools: [shell]
    commands: [deliberd]
    standing: false
    agora: *owner

  # Commands that you give to `deliberd exec` come here too, because no agent checks them.
  - name: risky
    tools: ["*"]
    does: [publish, merge, deploy, spend, secrets, destroy]
    agora: *owner # only the hook and the approvers can read the call

unparsed: defer # the rules above still apply to what can be seen in such a line
otherwise: defer
