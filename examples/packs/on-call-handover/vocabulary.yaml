need: open item
task: { one: duty, other: duties }
commitment: acknowledgement
