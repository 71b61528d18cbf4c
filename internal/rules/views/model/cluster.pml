/*
 * Four or five voters, of which one is Byzantine: attestation, resets, handovers, crashes and reads.
 *
 * The search stays small in ways that only help the adversary, because a further signature or a
 * lower claim disables no step:
 *   - A signature counts for all heads from the view's base up to the signed one.
 *   - A voter signs the base when it begins, and seen before final. It reports for each
 *     generation, also before it adopts the start.
 *   - Nobody adds a signature to a certificate or checkpoint that is complete.
 *   - Reports, answers and readers name the lowest claim that the rules allow.
 * Nobody sees a statement before it is stored, so signing and the write or crash are one move.
 * Voters are interchangeable, so they are sorted after each move, but for the two of a replacement.
 *
 * A replacement exchanges two honest voters, and the old one may be dead or go on running. That
 * covers the replacement of the Byzantine voter too, which may act as an honest successor would.
 */

#define NODES 4
#define READERS 1
#define EPOCHS 2
#define GENERATIONS 4
#define HEADS 6
#define LAST_VIEW last_in_use
#define SET byte
#define CLAIM byte
#define COUNT(f, ...) (f(0, __VA_ARGS__) + f(1, __VA_ARGS__) + f(2, __VA_ARGS__) + f(3, __VA_ARGS__))
#define signed_with(p, h) (log_of[h] & ~log_of[base_head(p)] | only(h) | log_of[h] & only(base_head(p)))

hidden byte last_in_use;

#include "rules.pml"

/* Mutants. */
#define OLD_VOTER_STILL_COUNTS 34
#define NEW_VOTER_COUNTS_EARLY 35

/* Goals. */
#define ATTESTS_AFTER_RESET 50
#define ATTESTS_IN_LAST_GENERATION 51
#define REVOKES_A_CERTIFIED_HEAD 52
#define TWO_STARTS 53
#define ATTESTS_IN_SECOND_EPOCH 54
#define RESETS_IN_SECOND_EPOCH 55
#define READS_AFTER_RESET 56
#define READS_IN_SECOND_RUN 57
#define NEW_VOTER_ATTESTS 58

/* Bounds. */
hidden byte voters;       /* n; with four, the last node is only for a replacement */
hidden byte heads;        /* the first so many of the tree in init */
hidden byte generations;  /* in each epoch */
hidden byte epochs;
hidden byte closer;       /* the head that ends the first epoch; 0: none */
hidden byte replaces;     /* 1: NEW has the seat of OLD in the second epoch */
hidden byte runs;         /* of the reader, with one read each; 0: no reads */

#define HONEST (voters - 1)  /* which is also q */
#define OLD (HONEST - 1)
#define NEW HONEST
#define LAST_NODE (OLD + replaces)

byte reads;      /* begun so far */
byte read_view;  /* the reader's */

hidden int lowest, oldest, its_base;

c_code {
  static int compare_nodes(const void *a, const void *b) { return memcmp(a, b, sizeof now.node[0]); }
}

#define last_view(e) (first_view(e) + generations - 1)
#define signs_in(p) (mem(p).reported > mem(p).view -> mem(p).reported : mem(p).view)

/* Sets lowest to the lowest claim that meets a condition, or to NONE. Heads are numbered by size. */
#define NONE claim(LAST_VIEW + 1, 0)
#define find_lowest(condition) lowest = 0; do :: lowest < NONE && !(condition) -> lowest++ :: else -> break od

/* After a restart the log has what the voter has signed in its view. disk.pml shows why. */
inline crash() {
  reload(p);
  node[p].tip = head_of((in_view(p, mem(p).seen) -> mem(p).seen : mem(p).base))
}

inline begin_and_sign() {
  its_base = base_head(p);
  node[p].tip = (extends(node[p].tip, its_base) -> node[p].tip : its_base);
  assert(may_begin(p));
  begin(p);
  if
  :: may_sign_seen(p, its_base) && !broken(BASE_NOT_SIGNED_FIRST) -> sign_seen(p, its_base); store_seen(p)
  :: else
  fi
}

/* Forgets what no later step reads, so that states which differ only in that are one. */
inline forget() {
  oldest = VIEWS;
  for (i_node : 0 .. LAST_NODE) {
    i_view = (votes(i_node) -> signs_in(i_node) : first_view(epoch(i_node) + 1));
    oldest = (i_view < oldest -> i_view : oldest)
  }
  for (i_node : 0 .. LAST_NODE) {
    for (i_view : 1 .. LAST_VIEW) {
      node[i_node].sent_seen[i_view] = (i_view < oldest -> 0 : node[i_node].sent_seen[i_view] & ~certified[i_view]);
      node[i_node].sent_final[i_view] = (i_view < oldest -> 0 : node[i_node].sent_final[i_view] & ~attested[i_view]);
      node[i_node].sent_report[i_view] = (i_view < oldest && runs == 0 -> 0 : node[i_node].sent_report[i_view])
    }
    if
    :: runs == 0 && node[i_node].disk.reported > mem(i_node).view && !broken(SIGNS_AFTER_REPORT) ->
      node[i_node].disk.seen = 0;
      node[i_node].disk.view = first_view(epoch(i_node));
      node[i_node].disk.base = node[i_node].opening;
      node[i_node].tip = node[i_node].opening;
      reload(i_node)
    :: else
    fi
  }
  c_code { qsort(now.node, HONEST - replaces, sizeof now.node[0], compare_nodes); }
}

inline check_goals() {
  reach(ATTESTS_AFTER_RESET, attested[1] > only(0) && attested[2] > attested[1]);
  reach(ATTESTS_IN_LAST_GENERATION, attested[last_view(0)] > only(0));
  reach(REVOKES_A_CERTIFIED_HEAD, has(certified[1], 2) && has(attested[2], 1));
  reach(TWO_STARTS, mem(0).view == mem(1).view && base_head(0) != base_head(1));
  reach(ATTESTS_IN_SECOND_EPOCH, attested[first_view(1)] > only(closer));
  reach(NEW_VOTER_ATTESTS, attested[first_view(1)] > only(closer) && epoch(OLD) == 0 && epoch(0) != epoch(1));
  reach(RESETS_IN_SECOND_EPOCH, attested[2] > 0 && attested[first_view(1) + 1] > only(closer))
}

/* ---- Moves of the voter p. */

/* The leader gives it the log h. Without reads that may be any log, as if a crash had lost the last one. */
inline move_seen() {
  previous = node[p].tip;
  node[p].tip = (runs == 0 || may_apply(p, h) -> h : previous);
  if
  :: may_sign_seen(p, h) ->
    sign_seen(p, h);
    if
    :: fails -> crash(); begin_and_sign()
    :: else -> store_seen(p)
    fi
  :: else -> node[p].tip = previous
  fi
}

/* A final for an attested head only raises the voter's claims. Reads also depend on its view. */
#define worth_a_final(h) (has(certified[mem(p).view], h) && !has(attested[mem(p).view], h) && (runs > 0 || \
  !has(attested[1] | attested[2] | attested[3] | attested[4] | attested[5] | attested[6] | attested[7], h)))

inline move_final() {
  previous = node[p].tip;
  node[p].tip = (may_apply(p, h) -> h : previous);
  if
  :: may_sign_seen(p, h) -> sign_seen(p, h); store_seen(p)
  :: else
  fi;
  if
  :: may_sign_final(p, h) -> sign_final(p, h); store_final(p)
  :: else
  fi
}

inline move_report() {
  t = signs_in(p) + 1;
  find_lowest(may_report(p, t, lowest));
  assert(lowest != NONE);
  report(p, t);
  store_report(p, lowest)
}

/* A voter needs only the head of its base. */
inline move_adopt() {
  adopt(p, t, h);
  store_start(p, t, h);
  node[p].tip = 0;
  begin_and_sign()
}

inline move_enter() {
  previous = node[p].tip;
  node[p].tip = h;
  if
  :: may_enter(p, 1, claim(v, h)) -> enter(p, 1, h); begin_and_sign()
  :: else -> node[p].tip = previous
  fi
}

inline move_answer() {
  find_lowest(may_answer(p, lowest));
  if
  :: lowest != NONE -> answer(p, 0, lowest)
  :: else
  fi
}

#define signed_only_base (head_of(mem(p).seen) == base_head(p) && !in_view(p, mem(p).final))

/* It leaves the view with the log h, for a reason of view v, and answers. With fails it has not
 * begun. Leaving matters to nothing else, so a restart then brings it back. */
inline move_leave_and_answer() {
  node[p].phase = (fails -> BEGINNING : SIGNING);
  node[p].tip = (may_apply(p, h) || fails && signed_only_base -> h : node[p].tip);
  find_lowest(view_of(lowest) == v && may_leave(p, lowest));
  if
  :: lowest != NONE -> leave(p, lowest); revoke(p); move_answer()
  :: else
  fi;
  crash();
  begin_and_sign()
}

/* ---- The reader is an observer, which may be in any view that has a valid start. A voter that
 * reads is the same, but gives one of the answers itself. */

inline move_ask() {
  restart_reader(0);
  ask(0);
  reads++;
  read_view = v
}

hidden int read_base;

inline check_read() {
  for (read_base : 0 .. claim(read_view, 0) - 1) {
    if
    :: (read_view == 1 -> read_base == 0 : valid_start(read_view, read_base, 0)) ->
      find_lowest(proven(lowest, read_view + 1, 0) && may_settle(0, read_view, read_base, lowest));
      if
      :: lowest != NONE ->
        settle(0, lowest);
        reach(READS_AFTER_RESET, read_view > 1 && must_see[0] > only(0));
        reach(READS_IN_SECOND_RUN, reads > 1 && must_see[0] > only(0))
      :: else
      fi
    :: else
    fi
  }
}

/* With reads, other voters take over after the closing entry, and attest its child. */
#define SUCCESSOR 3
#define successors_may_attest (runs > 0 && closer > 0 && attested[first_view(1)] == 0 && \
  has(attested[1] | attested[2] | attested[3] | attested[4], closer))

init {
  byte p, h, t, v, previous;
  bool fails;

  d_step {
    read_settings();
    c_code {
      voters = setting("voters");
      heads = setting("heads"); generations = setting("generations"); epochs = setting("epochs");
      closer = setting("closer"); runs = setting("runs"); replaces = setting("replaces");
    };
    assert(voters == 4 || voters == 5 && !replaces);
    assert(heads <= HEADS && generations <= GENERATIONS && epochs <= EPOCHS);
    last_in_use = (epochs > 1 -> last_view(1) : (closer > 0 -> first_view(1) : last_view(0)));
    /*  0 - 1 - 3 - 5
     *   \   \
     *    2   4        2 and 4 have two leaves, so 2 is larger than 1 and as large as 3 */
    log_of[0] = only(0);
    add_entry(1, 0, 1); add_entry(2, 0, 2); add_entry(3, 1, 1); add_entry(4, 1, 2); add_entry(5, 3, 1);
    closing[0] = (closer > 0 -> only(closer) : 0);
    for (t : 0 .. EPOCHS - 1) {
      members[t] = only(HONEST) - 1;
      quorum[t] = HONEST - 1;
      answers[t] = 2
    }
    if
    :: replaces ->
      members[0] = members[0] | broken(NEW_VOTER_COUNTS_EARLY) << NEW;
      members[1] = members[1] & ~only(OLD) | only(NEW) | broken(OLD_VOTER_STILL_COUNTS) << OLD
    :: else
    fi;
    for (p : 0 .. LAST_NODE) {
      enter(p, 0, 0);
      begin_and_sign()
    }
    attested[1] = only(0);
    p = 0; t = 0
  }

  do
  :: atomic {
    choose(p, 0, LAST_NODE);
    if
    :: votes(p) && (mem(p).reported <= mem(p).view || broken(SIGNS_AFTER_REPORT)) ->
      choose(h, 0, heads - 1);
      if
      :: !has(certified[mem(p).view], h) && (larger(h, mem(p).seen) || !in_view(p, mem(p).seen)) ->
        choose(fails, 0, 1);
        d_step { move_seen() }
      :: worth_a_final(h) -> d_step { move_final() }
      :: else -> goto chosen
      fi
    :: votes(p) && signs_in(p) < last_view(epoch(p)) -> d_step { move_report() }
    :: mem(p).reported > mem(p).view || mem(p).reported > 0 && broken(ADOPTS_OLDER_START) ->
      choose(t, (runs > 0 -> 2 : mem(p).reported), mem(p).reported);
      choose(h, 0, heads - 1);
      d_step { find_lowest(head_of(lowest) == h && may_adopt(p, t, lowest)); v = (lowest != NONE) }
      if
      :: v -> d_step { move_adopt() }
      :: else -> goto chosen
      fi
    :: epochs > 1 && epoch(p) == 0 -> h = closer; choose(v, 1, last_view(0)); d_step { move_enter() }
    :: d_step { crash(); begin_and_sign() }
    :: mem(p).view == read_view && !has_answered(p, 0, read_view) ->
      if
      :: d_step { move_answer() }
      :: choose(h, 0, heads - 1); choose(v, 1, last_view(0)); choose(fails, 0, 1); d_step { move_leave_and_answer() }
      fi
    :: p == 0 && reads < runs && (reads < runs - 1 || (attested[1] | attested[2] | attested[3]) > only(0)) ->
      choose(v, 1, last_view(0));
      d_step { move_ask() }
    :: p == 0 && successors_may_attest -> attested[first_view(1)] = only(SUCCESSOR)
    fi;
    d_step {
      check_attested();
      check_goals();
      if
      :: reads > 0 && COUNT(has_answered, 0, read_view) >= 2 - broken(TOO_FEW_ANSWERS) -> check_read()
      :: else
      fi;
      forget()
    }
chosen:
    p = 0; h = 0; t = 0; v = 0; previous = 0; fails = false
  }
  od
}
