name: workshop
version: 1.0.0
core: ">=0.1,<0.2"
roles:
  maker: { label: Maker, may: [charter, offer, decide, commit] }
task_templates: templates.yaml
evals: [eval.yaml]
