server: notes
takeover: true
rules:
  - tools: [read_*]
    then: allow
  - tools: [write_note]
    agora: {voters: [ada, ben, cyd], approvals: 2}
otherwise: deny
