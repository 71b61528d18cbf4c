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
rules:
  - name: the hook itself
    tools: [shell]
    commands: [deliberd hook, deliberd gate init, deliberd sdk init]
    then: deny

  - name: workflows
    reason: your CI runs this file with the repository's secrets
    tools: [edit]
    paths: [repository/.github/workflows, repository/.gitlab-ci.yml]
    agora: &owner {domain: team.agents}

  - name: pushes
    tools: [shell]
    commands: [git push, git send-pack, git http-push, git subtree push, git svn dcommit, git p4 submit,
      gh pr merge, gh pr update-branch, gh repo sync, glab mr merge, glab mr accept, glab mr rebase]
    agora: &colleague {domain: team.push}

  - name: forge API
    reason: a request that writes can move a branch
    tools: [shell]
    commands: [gh api, glab api]
    does: [publish]
    agora: *colleague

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
