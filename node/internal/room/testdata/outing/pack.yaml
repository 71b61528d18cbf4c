name: outing
version: 1.0.0
core: ">=0.1,<0.2"
roles:
  guide: { label: Guide, may: [charter, offer, decide, commit] }
  walker: { label: Walker, may: [offer, decide, commit] }
task_templates: templates.yaml
compare:
  - { id: foods, label: Foods, question: { text: "What do you like to eat?", kind: text } }
  - { id: sports, label: Sports, mode: count, question: { text: "Which sports?", kind: choice, options: [rowing, hiking] } }
public:
  - { id: town, label: Town, search: true, question: { text: "Where do you live?", kind: text } }
evals: [eval.yaml]
