/*
 * The deadline on a timely network, with four or five voters of which one is Byzantine. Time is
 * counted in ticks of half a second, and a message takes at most one. Generations are not bounded:
 * they are renumbered when the last voter leaves one.
 *
 * The Byzantine voter shows each voter any stop or promise, and withdraws it. As coordinator it
 * makes any voter skip its generation, and sends its start to whom and when it likes. As leader it
 * attests what it likes, and may give any voter a ground at any time. An honest leader attests a
 * watched item within half the deadline, and may resign while nothing waits.
 *
 * One item is followed at a time: an action, or the demand for a recent timestamp.
 *
 * The search stays small in ways that only help the adversary:
 *   - A voter may join f+1 stops at once, where the code waits for D, and never has to.
 *   - A stop that is withdrawn may still count. So only the highest stop so far is kept.
 *   - Any honest voter may act as an honest coordinator. So voters are sorted after each move.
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
#define START_TIMED_BY_STOPS 90
#define LATER_PROMISES_NOT_TIMED 91
#define JOINS_F_STOPS 92
#define SKIPS_HEARD_COORDINATOR 93

/* Goals. */
#define ATTESTED_AFTER_BYZANTINE_LEADER 80
#define NEAR_THE_BOUND 81
#define LATE_VOTER_SIGNS 82
#define DEMAND_IS_RENEWED 83
#define PROMISES_ALONE 84
#define SKIPPED_GENERATION_STARTS 85

#define D 8       /* T, as long as DEADLINE_STAYS holds */
#define SHARE 1   /* s */
#define RESET 4   /* R */
#define BOUND (SHARE + D + (D + D / 2 + RESET))
#define TOO_OLD (10 + D)
#define DEMAND 2  /* for how long a voter waits before it demands a recent timestamp */
#define TIMESTAMP_BOUND (TOO_OLD + SHARE + BOUND)  /* a demand may be shared twice */

/* Bounds. */
hidden byte voters;      /* n */
hidden byte timestamps;  /* 0: actions are followed; 1: an entry's timestamp is */
hidden byte crashes;     /* 1: an action comes only under the Byzantine leader, which then crashes */

#define F 1
#define Q (voters - 1)
#define HONEST (voters - F)
#define BYZANTINE (voters - 1)  /* its place among the leaders */
#define GENERATIONS 4           /* that honest voters can be apart */

typedef Voter {
  byte view, promised;
  byte watches;
  byte age;        /* of the item in this view, or of the wait for a start */
  byte has_signed  /* the entry */
}

Voter voter[4];
byte asked;      /* the highest generation that an honest voter may have asked for */
bool crashed;    /* the Byzantine voter */
byte first;      /* the leader of generation 0 */
byte started;    /* the highest generation whose honest coordinator has signed its start */
bool resigned;   /* the leader of generation 0 */
byte turn;       /* for how long an honest leader has been able to attest the item */
byte missed_by;  /* the leaders that have missed the deadline, a bit each */

/* What the voters could do at the last tick, and so do before the next. */
byte due_promise, due_start, due_view;
bool due_end;

bool waiting;    /* the item */
byte waited;
bool lagging;    /* its Byzantine leader may keep voters from admitting it, for one deadline */

/* The entry whose timestamp is followed. It is in the view of its Byzantine leader, or in a base. */
bool entry;
byte entry_age;
bool renewable;  /* the demand came so early that an entry before this one can meet it */

hidden byte j, timed;

c_code {
  static int compare_voters(const void *a, const void *b) { return memcmp(a, b, sizeof now.voter[0]); }
}

#define leader(g) ((first + (g)) % voters)
#define honest(g) (leader(g) != BYZANTINE)
#define count(f, g) (f(0, g) + f(1, g) + f(2, g) + (HONEST > 3 && f(3, g)))
#define before(g) ((g) > 0 -> (g) - 1 : 0)
#define several(set) (((set) & ((set) - 1)) != 0)
#define lies (!crashed)  /* what the Byzantine voter can add to any count */
#define watchers (voter[0].watches + voter[1].watches + voter[2].watches + voter[3].watches)
#define signers (voter[0].has_signed + voter[1].has_signed + voter[2].has_signed + voter[3].has_signed)

/* Machine.wanted: the stops that the Byzantine voter cannot prevent. */
#define awaits(i) (voter[i].promised > voter[i].view)
#define expired(i) (awaits(i) -> voter[i].age >= D / 2 && !broken(WAITS_FOR_ANY_START) : \
  voter[i].watches && voter[i].age >= D || resigned && voter[i].view == 0)
#define stops(i, g) (voter[i].promised + expired(i) >= (g))
#define promises(i, g) (voter[i].promised >= (g))
#define promises_only(i, g) (voter[i].promised == (g))
#define is_in(i, g) (voter[i].view == (g))
#define has_reached(i, g) (voter[i].view >= (g))
#define signs_in(i, g) (voter[i].view == (g) && voter[i].promised == (g))

/* Machine.wanted: the stops that it can cause, by a ground or by shortening the wait for its start. */
#define may_stop(i) (expired(i) || !honest(voter[i].promised))

/* Machine.successor at its highest. A voter that hears the Byzantine coordinator asks for g + 1. */
#define successor(g) ((g) + 1 + (!honest((g) + 1) || broken(SKIPS_HEARD_COORDINATOR)))

/* Machine.wanted: one honest stop and the Byzantine one are f+1, which all others may join. */
#define may_join(g) ((asked >= (g)) + lies > F - broken(JOINS_F_STOPS))

/* Machine.decide: q stops or f+1 promises. */
#define must_report(g) (count(stops, g) >= Q || count(promises, g) > F)
#define may_report(g) (may_join(g) || count(stops, g) >= Q || count(promises, g) + lies > F - broken(F_PROMISES_SUFFICE))

/* Machine.watch: the wait for the start of g counts while q voters have promised it, or a later one. */
#define backers(g) (broken(START_TIMED_BY_STOPS) -> count(stops, g) : \
  (broken(LATER_PROMISES_NOT_TIMED) -> count(promises_only, g) : count(promises, g)))
#define must_time(g) (backers(g) >= Q)
#define may_time(g) (backers(g) + lies >= Q || broken(START_TIMED_BY_STOPS) && may_join(g))

/* Machine.coordinate. byzantine is 1 if that voter adds its report. */
#define coordinates(g, byzantine) (honest(g) && (g) > started && count(promises, g) + byzantine >= Q)
#define must_start(g) (coordinates(g, 0) && count(promises_only, g) > 0)

/* Machine.Step: a voter in a later view sends its start in response to a status. */
#define hears_start(g) (honest(g) && started == (g) || count(is_in, g) > 0 && !broken(START_NOT_PASSED_ON))

#define must_end (watchers > 0 && !waiting)
#define all_sign (count(signs_in, 0) == HONEST)
#define serving (waiting && all_sign && honest(0) && !resigned && watchers > 0)
#define unshared(i) (waiting && !voter[i].watches && !(broken(ACTION_NOT_SHARED) && watchers > 0))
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
  if
  :: voter[i].promised < g -> promise()
  :: else
  fi;
  voter[i].view = g;
  if
  :: voter[i].promised == g -> voter[i].age = (broken(AGE_FROM_ARRIVAL) && waiting -> waited : 0)
  :: else
  fi;
  do
  :: count(is_in, 0) == 0 ->
    for (j : 0 .. HONEST - 1) {
      voter[j].view--;
      voter[j].promised--
    }
    asked = before(asked);
    due_promise = before(due_promise);
    due_start = before(due_start);
    due_view = before(due_view);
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
  for (j : 0 .. HONEST - 1) {
    voter[j].has_signed = false
  }
  skip
}

/* Time passes unless something is overdue. */
#define overdue(i, limit) (unshared(i) && waited >= limit + (lagging && !honest(voter[i].view) -> D : 0))
#define may_tick (due_promise == 0 && due_start == 0 && due_view == 0 && !due_end && count(overdue, SHARE) == 0 && \
  turn < D / 2 && !(late && !waiting && entry_age >= TOO_OLD + DEMAND))

/* Sets helped to any set of the voters whose wait for a start counts only with the Byzantine voter's help. */
inline choose_helped() {
  for (i : 0 .. HONEST - 1) {
    g = voter[i].promised;
    if
    :: awaits(i) && voter[i].age < D / 2 && may_time(g) && !must_time(g) -> helped = helped | 1 << i
    :: true
    fi
  }
  skip
}

/* ages.pass, Machine.watch */
inline tick() {
  turn = (serving -> turn + 1 : 0);
  due_end = must_end;
  for (g : 1 .. GENERATIONS - 1) {
    due_promise = (must_report(g) -> g : due_promise);
    due_start = (must_start(g) -> g : due_start);
    due_view = (hears_start(g) -> g : due_view)
  }
  timed = helped;
  for (j : 0 .. HONEST - 1) {
    g = voter[j].promised;
    timed = timed | must_time(g) << j
  }
  for (j : 0 .. HONEST - 1) {
    if
    :: awaits(j) && voter[j].age < D / 2 && (timed >> j & 1) -> voter[j].age++
    :: !awaits(j) && voter[j].watches && voter[j].age < D -> voter[j].age++
    :: else
    fi
  }
  waited = (waiting && waited <= BOUND -> waited + 1 : waited);
  entry_age = (entry && entry_age <= TIMESTAMP_BOUND -> entry_age + 1 : entry_age);
  require(ACTION_WITHIN_BOUND, waited <= BOUND)
}

#define idle (!waiting && watchers == 0)
#define byzantine_leads(g) (!honest(g) && lies && count(signs_in, g) >= Q - F)

/* Notes the stops that a move has made possible, and forgets what is no longer due. */
inline end_move() {
  for (j : 0 .. HONEST - 1) {
    g = successor(voter[j].promised);
    asked = (g > asked && may_stop(j) -> g : asked)
  }
  assert(asked < GENERATIONS || mutant != 0);
  due_promise = (count(promises, due_promise) < HONEST && must_report(due_promise) -> due_promise : 0);
  due_start = (must_start(due_start) -> due_start : 0);
  due_view = (count(has_reached, due_view) < HONEST -> due_view : 0);
  due_end = due_end && must_end;
  reach(PROMISES_ALONE, byzantine_leads(0) && count(promises, 1) == 1 && waited > D);
  reach(SKIPPED_GENERATION_STARTS, byzantine_leads(1) && count(promises, 2) == 1);
  c_code { qsort(now.voter, HONEST, sizeof now.voter[0], compare_voters); }
}

init {
  byte i, g, helped;

  d_step {
    read_settings();
    c_code {
      voters = setting("voters");
      timestamps = setting("timestamps");
      crashes = setting("crashes");
    };
    assert(voters == 4 || voters == 5);
    first = (crashes -> BYZANTINE : 0)
  }

  do
  :: atomic {
    if
    :: may_tick -> choose_helped(); d_step { tick() }
    :: idle && !entry && all_sign && honest(0) && !resigned -> resigned = true

    /* An action comes, and is attested. */
    :: !timestamps && !crashes && idle ->
      waiting = true;
      lagging = byzantine_leads(0)
    :: crashes && idle && byzantine_leads(0) ->
      waiting = true;
      crashed = true
    :: serving -> d_step {
      require(TIMESTAMP_WITHIN_BOUND, signers < Q - F || entry_age <= TIMESTAMP_BOUND);
      end_item();
      end_entry()
    }
    :: waiting && (byzantine_leads(0) || byzantine_leads(1)) -> d_step { end_item(); end_entry() }

    /* A Byzantine leader makes an entry, which may be old already, and attests it when it likes. */
    :: timestamps && idle && !entry && (byzantine_leads(0) || byzantine_leads(1)) -> entry = true; entry_age = TOO_OLD - 1
    :: signers >= Q - F -> d_step {
      require(TIMESTAMP_WITHIN_BOUND, entry_age <= TIMESTAMP_BOUND);
      end_entry()
    }
    :: entry && signers == 0 && all_sign && honest(0) -> d_step { end_entry() }

    /* timestamps.demand, soon after the entry is too old. An earlier demand can be met by an
     * entry before this one, and is then made again. */
    :: late && !waiting -> d_step {
      reach(DEMAND_IS_RENEWED, entry_age > TOO_OLD + D);
      for (j : 0 .. HONEST - 1) {
        voter[j].watches = false;
        voter[j].age = (awaits(j) -> voter[j].age : 0)
      }
      waiting = true;
      renewable = entry_age <= TOO_OLD
    }
    :: renewable && byzantine_leads(0) && entry_age > TOO_OLD -> d_step { end_item() }

    :: choose(i, 0, HONEST - 1);
      if
      /* watchlist.serve, timestamps.serve */
      :: unshared(i) -> voter[i].watches = true
      :: voter[i].watches && !waiting -> voter[i].watches = false; voter[i].age = (awaits(i) -> voter[i].age : 0)
      :: broken(PROGRESS_RESTARTS_TIMER) && byzantine_leads(voter[i].view) && !awaits(i) -> voter[i].age = 0

      /* Machine.doubts. The Byzantine voter has signed, so one honest signer makes f+1. */
      :: entry && !voter[i].has_signed && !awaits(i) && !honest(voter[i].view) &&
        (entry_age <= TOO_OLD || signers != 0 || broken(SIGNS_OLD_TIMESTAMPS)) -> d_step {
        reach(LATE_VOTER_SIGNS, entry_age > TOO_OLD);
        voter[i].has_signed = true
      }

      :: choose(g, 1, GENERATIONS - 1);
        if
        :: g > voter[i].promised && may_report(g) -> d_step { promise() }
        :: g >= voter[i].promised && coordinates(g, lies) -> d_step { started = g; adopt() }
        :: g > voter[i].view && (hears_start(g) || !honest(g) && lies && count(promises, g) >= Q - F) ->
          d_step { adopt() }
        :: else -> goto chosen
        fi
      fi
    fi;
    d_step { end_move() }
chosen:
    i = 0;
    g = 0;
    helped = 0
  }
  od
}
