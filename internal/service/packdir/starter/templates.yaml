# The host publishes these needs once every decider has accepted the charter.
templates:
  - id: room
    title: Book a room
  - id: agenda
    title: Write the agenda
