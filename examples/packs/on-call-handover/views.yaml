components:
  PagerStatus:
    props: [holder, until]
    required: [holder]
order:
  incoming:
    wide: [PagerStatus, Timeline, List]
    compact: [PagerStatus, List]
