# Allows a few commands, and holds the rest.
server: coding-agents
rules:
  - {name: listed, tools: [shell], commands: [ls, echo, cat, git status, npm test, "npm run test:*", timeout 5, xargs wc], then: allow}
  - {name: files, tools: [read, edit], then: allow}
  - {name: person, tools: [shell], acp: {domain: tools.agents, human: true}}
otherwise: deny
