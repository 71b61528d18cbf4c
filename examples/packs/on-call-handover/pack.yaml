name: on-call-handover
version: 1.0.0
core: ">=0.1,<0.2"

roles:
  outgoing: { label: Outgoing engineer, may: [charter, offer, decide, commit] }
  incoming: { label: Incoming engineer, may: [offer, decide, commit] }
  shadow: { label: Shadow, may: [charter, offer, decide_own, commit] } # takes tasks, but does not decide plans

suggest:
  keywords: [on-call, handover, pager, shift change]
  examples: [Hand over the payments on-call shift on Monday]

vocabulary: vocabulary.yaml
schemas:
  need: schemas/need.json
  offer: schemas/offer.json
policies:
  - policies/no-credentials.yaml
  - policies/review-silencing.yaml
  - policies/mask-customer-ids.yaml
task_templates: templates.yaml
strategy: { allocation: auction, fairness: { weight: 5, max_ratio: 4 } }
views: views.yaml

compare:
  - id: call-time
    label: Times for the handover call
    question: { text: "When can you join a 30-minute call?", kind: slots }
public:
  - id: time-zone
    label: Time zone
    question: { text: "Which time zone are you in?", kind: text }

skills: [skills/SKILL.md]
lessons: [lessons/handover.md]
mint:
  - { template: mint/error-rate.json, tests: mint/error-rate-tests.json }

evals: [evals/handover-call.yaml]
acceptance: acceptance.yaml
