templates:
  - { id: legs, title: Turn the legs, requirements: [lathe] }
  - { id: knobs, title: Turn the knobs, requirements: [lathe] }
  - { id: bowl, title: Turn a bowl, requirements: [lathe] }
  - { id: sweep, title: Sweep }
