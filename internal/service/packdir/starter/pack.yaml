name: NAME
version: 0.1.0
core: ">=0.1,<0.2"
roles:
  organizer: { label: Organizer, may: [charter, offer, decide, commit] }
  member: { label: Member, may: [offer, decide, commit] }
suggest:
  keywords: [workshop]
schemas:
  offer: schemas/offer.json
policies: [policies/no-passwords.yaml]
task_templates: templates.yaml
strategy: { allocation: auction, fairness: { weight: 1 } }
skills: [skills/SKILL.md]
lessons: [lessons/summary.md]
evals: [evals/find-a-time.yaml]
acceptance: acceptance.yaml
