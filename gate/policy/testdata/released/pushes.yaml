# Holds a few commands, and allows the rest.
server: coding-agents
rules:
  - {name: pair, tools: [shell], commands: [git push, ./deploy.sh, npm publish, docker push], agora: {voters: [ada, ben]}}
  - {name: never, tools: [shell], commands: [rm -rf, terraform destroy], then: deny}
  - {name: keys, tools: [shell, read, edit], paths: ["**/.env"], then: deny}
otherwise: allow
