name: "Pumps"
version: 1
amendment:
  trigger: "vindicated_dissents >= 1"
  process: "supermajority_vote"
  cooldown: "1d"
