/*
 * The deadline on a timely network, with four voters of which one is Byzantine. Time is counted in
 * ticks of half a second, and a message takes at most one. Generations are not bounded: they are
 * renumbered when the last voter leaves one.
 *
 * The Byzantine voter adds its stop or promise for any voter, or withholds it. As coordinator it
 * sends its start to whom and when it likes. As leader it attests what it likes, and may make any
 * voter promise the next generation at any time. An honest leader attests a watched item within
 * half the deadline, and may resign while nothing waits.
 *
 * One item is followed at a time: an action, or the demand for a recent timestamp.
 */

#include "harness.pml"

/* Properties. */
#define ACTION_WITHIN_BOUND 6
#define HONEST_LEADER_STAYS 7
#define DEADLINE_STAYS 8
#define TIMESTAMP_WITHIN_BOUND 9

/* Mutants. */
#define ACTION_NOT_SHARED 70
#define PROGRESS_RESTARTS_TIMER 71
#define WAITS_FOR_ANY_START 72
#define START_NOT_PASSED_ON 73
#define AGE_FROM_ARRIVAL 74
#define F_PROMISES_SUFFICE 75
#define COUNTS_MISSES_NOT_LEADERS 76
#define SIGNS_OLD_TIMESTAMPS 77
#define NO_DEMAND 78

/* Goals. */
#define ATTESTED_AFTER_BYZANTINE_LEADER 80
#define NEAR_THE_BOUND 81
#define LATE_VOTER_SIGNS 82
#define DEMAND_IS_RENEWED 83

#define D 8       /* T, as long as DEADLINE_STAYS holds */
#define SHARE 1   /* s */
#define RESET 4   /* R */
#define BOUND (SHARE + D + (D + D / 2 + RESET))
#define TOO_OLD (10 + D)
#define DEMAND 2  /* for how long a voter waits before it demands a recent timestamp */
#define TIMESTAMP_BOUND (TOO_OLD + SHARE + BOUND)  /* a demand may be shared twice */

hidden byte timestamps;  /* 0: actions are followed; 1: an entry's timestamp is */

#define VOTERS 3
#define BYZANTINE 3
#define GENERATIONS 4  /* that honest voters can be apart */

typedef Voter {
  byte view, promised;
  bool watches;
  byte age;  /* of the item in this view, or of the wait for a start */

  /* What it could do at the last tick, and so does before the next. */
  byte due_promise, due_view;
  bool due_start, due_end
}

Voter voter[VOTERS];
byte first;      /* the leader of generation 0 */
byte started;    /* the highest generation whose honest coordinator has signed its start */
bool resigned;   /* the leader of generation 0 */
byte turn;       /* for how long an honest leader has been able to attest the item */
byte missed_by;  /* the leaders that have missed the deadline, a bit each */

bool waiting;    /* the item */
byte waited;
bool lagging;    /* its Byzantine leader may keep voters from admitting it, for one deadline */

/* The entry whose timestamp is followed. It is in the view of its Byzantine leader, or in a base. */
bool entry;
byte entry_age;
byte signers;    /* honest ones, a bit each */
bool renewable;  /* the demand came so early that an entry before this one can meet it */

hidden byte j;

#define leader(g) ((first + (g)) % 4)
#define honest(g) (leader(g) != BYZANTINE)
#define count(f, g) (f(0, g) + f(1, g) + f(2, g))
#define before(g) ((g) > 0 -> (g) - 1 : 0)
#define several(set) (((set) & ((set) - 1)) != 0)

/* Machine.wanted */
#define awaits(i) (voter[i].promised > voter[i].view)
#define expired(i) (awaits(i) -> voter[i].age >= D / 2 && !broken(WAITS_FOR_ANY_START) : \
  voter[i].watches && voter[i].age >= D || resigned && voter[i].view == 0)
#define stops(i, g) (voter[i].promised + expired(i) >= (g))
#define promises(i, g) (voter[i].promised >= (g))
#define is_in(i, g) (voter[i].view == (g))
#define signs_in(i, g) (voter[i].view == (g) && voter[i].promised == (g))

/* Machine.decide: q stops or f+1 promises. byzantine is 1 if that voter adds its own. */
#define reports(g, byzantine) (count(stops, g) + byzantine >= 3 || \
  count(promises, g) + byzantine >= 2 - broken(F_PROMISES_SUFFICE))

/* Machine.coordinate */
#define coordinates(g, byzantine) (honest(g) && (g) > started && count(promises, g) + byzantine >= 3 && \
  voter[leader(g) % 3].promised <= (g))

/* Machine.Step: a voter in a later view sends its start in response to a status. */
#define hears_start(g) (honest(g) && started == (g) || count(is_in, g) > 0 && !broken(START_NOT_PASSED_ON))

#define must_report(g) reports(g, 0)
#define must_start(i) (leader(voter[i].promised) == (i) && coordinates(voter[i].promised, 0))
#define must_end(i) (voter[i].watches && !waiting)
#define highest(f) (f(3) -> 3 : (f(2) -> 2 : (f(1) -> 1 : 0)))

#define all_sign (count(signs_in, 0) == VOTERS)
#define serving (waiting && all_sign && honest(0) && !resigned && (voter[0].watches || voter[1].watches || voter[2].watches))
#define unshared(i) (waiting && !voter[i].watches && !(broken(ACTION_NOT_SHARED) && (i) > 0))
#define late (entry && signers != 0 && !broken(NO_DEMAND))

/* Machine.giveUp, deadline.miss */
inline promise() {
  for (j : voter[i].promised .. g - 1) {
    require(HONEST_LEADER_STAYS, !honest(j) || resigned && j == 0)
  }
  j = voter[i].promised;
  if
  :: resigned && j == 0
  :: else ->
    require(DEADLINE_STAYS, !(broken(COUNTS_MISSES_NOT_LEADERS) && missed_by > 0 && all_sign));
    missed_by = missed_by | 1 << leader(j);
    require(DEADLINE_STAYS, !several(missed_by))
  fi;
  voter[i].promised = g;
  voter[i].age = 0
}

/* Machine.adopt, grounds.restart */
inline adopt() {
  voter[i].view = g;
  if
  :: voter[i].promised <= g -> voter[i].promised = g; voter[i].age = (broken(AGE_FROM_ARRIVAL) && waiting -> waited : 0)
  :: else
  fi;
  do
  :: count(is_in, 0) == 0 ->
    for (j : 0 .. VOTERS - 1) {
      voter[j].view--;
      voter[j].promised--;
      voter[j].due_promise = before(voter[j].due_promise);
      voter[j].due_view = before(voter[j].due_view)
    }
    first = leader(1);
    started = before(started);
    resigned = false
  :: else -> break
  od;
  skip
}

inline end_item() {
  reach(ATTESTED_AFTER_BYZANTINE_LEADER, honest(0) && waited > D);
  reach(NEAR_THE_BOUND, waited >= BOUND - 1);
  waiting = false;
  waited = 0;
  lagging = false;
  turn = 0;
  renewable = false
}

/* The entry is attested, or another one that is recent, after which this one never can be. */
inline end_entry() {
  entry = false;
  entry_age = 0;
  signers = 0
}

/* Time passes unless something is overdue. */
#define overdue(i) (voter[i].promised < voter[i].due_promise && must_report(voter[i].due_promise) || \
  voter[i].view < voter[i].due_view || voter[i].due_start && must_start(i) || voter[i].due_end && must_end(i) || \
  unshared(i) && waited >= SHARE + (lagging && !honest(voter[i].view) -> D : 0))
#define may_tick (!overdue(0) && !overdue(1) && !overdue(2) && turn < D / 2 && \
  !(late && !waiting && entry_age >= TOO_OLD + DEMAND))

/* ages.pass, Machine.watch. The wait for a start counts while q voters stop. */
inline tick() {
  turn = (serving -> turn + 1 : 0);
  for (j : 0 .. VOTERS - 1) {
    voter[j].due_promise = (highest(must_report) > voter[j].promised -> highest(must_report) : 0);
    voter[j].due_view = (highest(hears_start) > voter[j].view -> highest(hears_start) : 0);
    voter[j].due_start = must_start(j);
    voter[j].due_end = must_end(j)
  }
  for (j : 0 .. VOTERS - 1) {
    if
    :: awaits(j) && voter[j].age < D / 2 && count(stops, voter[j].promised) + helps >= 3 -> voter[j].age++
    :: !awaits(j) && voter[j].watches && voter[j].age < D -> voter[j].age++
    :: else
    fi
  }
  waited = (waiting && waited <= BOUND -> waited + 1 : waited);
  entry_age = (entry && entry_age <= TIMESTAMP_BOUND -> entry_age + 1 : entry_age);
  require(ACTION_WITHIN_BOUND, waited <= BOUND)
}

#define idle (!waiting && !voter[0].watches && !voter[1].watches && !voter[2].watches)
#define byzantine_leads(g) (!honest(g) && count(signs_in, g) >= 2)

init {
  byte i, g;
  bool helps;

  d_step {
    read_settings();
    c_code { timestamps = setting("timestamps"); }
  }

  do
  :: atomic {
    if
    :: may_tick -> choose(helps, 0, 1); d_step { tick() }
    :: idle && !entry && all_sign && honest(0) && !resigned -> resigned = true

    /* An action comes, and is attested. */
    :: !timestamps && idle -> waiting = true; lagging = all_sign && !honest(0)
    :: serving -> d_step {
      require(TIMESTAMP_WITHIN_BOUND, !several(signers) || entry_age <= TIMESTAMP_BOUND);
      end_item();
      end_entry()
    }
    :: waiting && (byzantine_leads(0) || byzantine_leads(1)) -> d_step { end_item(); end_entry() }

    /* A Byzantine leader makes an entry, which may be old already, and attests it when it likes. */
    :: timestamps && idle && !entry && (byzantine_leads(0) || byzantine_leads(1)) -> entry = true; entry_age = TOO_OLD - 1
    :: several(signers) -> d_step {
      require(TIMESTAMP_WITHIN_BOUND, entry_age <= TIMESTAMP_BOUND);
      end_entry()
    }
    :: entry && signers == 0 && all_sign && honest(0) -> d_step { end_entry() }

    /* timestamps.demand, soon after the entry is too old. An earlier demand can be met by an
     * entry before this one, and is then made again. */
    :: late && !waiting -> d_step {
      reach(DEMAND_IS_RENEWED, entry_age > TOO_OLD + D);
      for (j : 0 .. VOTERS - 1) {
        voter[j].watches = false;
        voter[j].age = (awaits(j) -> voter[j].age : 0)
      }
      waiting = true;
      renewable = entry_age <= TOO_OLD
    }
    :: renewable && byzantine_leads(0) && entry_age > TOO_OLD -> d_step { end_item() }

    :: choose(i, 0, VOTERS - 1);
      if
      /* watchlist.serve, timestamps.serve */
      :: unshared(i) -> voter[i].watches = true
      :: voter[i].watches && !waiting -> voter[i].watches = false; voter[i].age = (awaits(i) -> voter[i].age : 0)
      :: broken(PROGRESS_RESTARTS_TIMER) && byzantine_leads(voter[i].view) && !awaits(i) -> voter[i].age = 0

      /* Machine.doubts. The Byzantine voter has signed, so one honest signer makes f+1. */
      :: entry && !(signers >> i & 1) && !awaits(i) && !honest(voter[i].view) &&
        (entry_age <= TOO_OLD || signers != 0 || broken(SIGNS_OLD_TIMESTAMPS)) -> d_step {
        reach(LATE_VOTER_SIGNS, entry_age > TOO_OLD);
        signers = signers | 1 << i
      }

      :: choose(g, 1, GENERATIONS - 1);
        if
        :: g > voter[i].promised && (reports(g, 1) || signs_in(i, g - 1) && !honest(g - 1)) -> d_step { promise() }
        :: leader(g) == i && coordinates(g, 1) -> d_step { started = g; adopt() }
        :: g > voter[i].view && (hears_start(g) || !honest(g) && count(promises, g) >= 2) -> d_step { adopt() }
        :: else
        fi
      fi
    fi;
    i = 0; g = 0; helps = false
  }
  od
}
