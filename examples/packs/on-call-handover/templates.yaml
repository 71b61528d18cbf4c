templates:
  - id: incidents
    title: Take over the open incidents
    description: Read each incident's timeline, and become its owner in the tracker.
    role: incoming
    ext: { severity: high }
  - id: summary
    title: Write the shift summary
    role: outgoing
    ext: { severity: medium }
  - id: alerts
    title: Review last week's noisy alerts
    ext: { severity: low }
