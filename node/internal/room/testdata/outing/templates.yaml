templates:
  - { id: place, title: Find a place, description: Near a station. }
  - { id: day, title: Plan the schedule }
