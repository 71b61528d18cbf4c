/*
 * One honest voter with its journal, Raft log, tails, store and memory. It may crash between any
 * two writes, and its leaders append, replace and offer whatever they like. The other voters are
 * an environment that does anything within what cluster.pml proves: a view certifies heads of one
 * log, and each base extends all that is attested.
 *
 * The property is that the disk holds every entry that the voter owes. It owes the log of each
 * head that it signs before that head is attested. A certificate has an honest signer, and
 * precedes its checkpoint, so an honest disk holds every certified head. A debt ends only if
 *   - the entry contradicts an attested one, or a later view attests something and no earlier one
 *     has attested the entry: no start can then name its certificate; or
 *   - the voter learns that a quorum has signed another log in the view, or signs a longer log
 *     that is attested already: the first signers of that log owe what counts of this one.
 */

#define NODES 1
#define READERS 1
#define EPOCHS 1
#define GENERATIONS 3
#define HEADS 5
#define LAST_VIEW (VIEWS - 1)
#define SET byte
#define CLAIM byte
#define COUNT(f, ...) 0  /* the environment decides what a quorum has signed */
#define signed_with(p, h) 0

#include "rules.pml"

/* Properties. */
#define DISK_HOLDS_SIGNED 4

/* Mutants. */
#define APPLIES_BEFORE_SYNC 40
#define OVERWRITES_APPLIED 41
#define RESTART_WITHOUT_REPLAY 42
#define CUTS_ABOVE_STORE 43
#define OFFER_CHECKED_BEFORE_WAIT 44
#define OFFER_WITHOUT_FLUSH 45
#define REVOKED_NOT_KEPT 46
#define BASE_NOT_KEPT 47
#define DROPS_ALL_TAILS 48

/* Goals. */
#define OFFER_EMPTIES_LOG 60
#define OWED_ONLY_IN_TAILS 61
#define TAILS_ARE_DROPPED 62

/* Bounds. */
hidden byte heads;
hidden byte generations;

/* On disk, beside the journal. */
byte store;        /* the head of the stored state */
byte raft_view;    /* of the Raft directory */
byte raft_anchor;  /* the Raft log has the entries after this head */
byte raft_end;     /* up to this one */
SET tails;

/* In memory, beside node[0]. */
bool raft_runs;
bool aligned;      /* the log has been brought to the base of the view */
byte offered;      /* the head of an offer that waits; 0: none */

byte newest = 1;   /* the environment's view */
SET owed[VIEWS];   /* by the view in which it was signed */

hidden int so_far, held, possible, debt, later;

#define me node[0]
#define raft_log (log_of[raft_end] & ~log_of[raft_anchor])
#define on_disk (log_of[store] | raft_log | tails)

/* Sets so_far to the entries that views before a limit have attested. */
inline attested_before(limit) {
  so_far = only(0);
  for (i_view : 1 .. limit - 1) {
    for (i_head : 0 .. HEADS - 1) {
      so_far = so_far | (has(attested[i_view], i_head) -> log_of[i_head] : 0)
    }
  }
}

/* Store.Flush */
inline flush() {
  store = me.stable
}

/* Path.keepTail */
inline keep_tail() {
  flush();
  tails = tails | log_of[me.tip] & ~log_of[me.stable]
}

inline stop_raft() {
  raft_runs = false;
  offered = 0
}

/* driver.replay, Path.Replay: the Raft log and the tails up to its base, as far as the voter has signed. */
inline crash() {
  reload(0);
  stop_raft();
  aligned = false;
  me.stable = store;
  h = head_of(mem(0).seen);
  held = log_of[store] | raft_log | tails & log_of[raft_anchor];
  me.tip = (within(log_of[h], held) && extends(h, store) && !broken(RESTART_WITHOUT_REPLAY) -> h : store)
}

/* Signing and the journal's write are one move, because nobody sees the signature in between. */
inline sign() {
  sign_seen(0, h);
  store_seen(0);
  attested_before(VIEWS);
  if
  :: !has(so_far, h) -> owed[mem(0).view] = owed[mem(0).view] | log_of[h] & ~only(0)
  :: has(so_far, h) && !has(owed[1] | owed[2] | owed[3], h) ->
    for (i_view : 1 .. VIEWS - 1) {
      owed[i_view] = owed[i_view] & ~log_of[h]
    }
  :: else
  fi
}

/* Path.Abandon */
inline abandon() {
  owed[mem(0).view] = (in_view(0, reason) -> 0 : owed[mem(0).view]);
  leave(0, reason);
  stop_raft();
  keep_tail();
  revoke(0)
}

/* Path.align: what the voter revokes, and what it fetches, go to the tails. */
inline align() {
  stop_raft();
  if
  :: broken(REVOKED_NOT_KEPT)
  :: else -> keep_tail()
  fi;
  me.tip = (extends(base_head(0), me.stable) -> base_head(0) : me.stable);
  if
  :: broken(BASE_NOT_KEPT)
  :: else -> keep_tail()
  fi;
  aligned = true
}

/* keeper.replaceHome deletes the Raft log of the view before. */
inline replace_home() {
  raft_view = mem(0).view;
  raft_anchor = base_head(0);
  raft_end = base_head(0)
}

/* keeper.emptyLog */
inline empty_log() {
  if
  :: broken(OFFER_WITHOUT_FLUSH)
  :: else -> flush()
  fi;
  reach(OFFER_EMPTIES_LOG, raft_log != 0);
  raft_anchor = offered;
  raft_end = offered;
  offered = 0
}

/* keeper.dropTails keeps those that continue the final state. */
inline drop_tails() {
  flush();
  held = 0;
  for (i_head : 0 .. HEADS - 1) {
    held = held | (i_head != store && extends(i_head, store) && !broken(DROPS_ALL_TAILS) -> only(i_head) : 0)
  }
  reach(TAILS_ARE_DROPPED, !within(tails, held | log_of[store]));
  tails = tails & held
}

/* Ends the debts that no start can name, and checks the others. */
inline check_disk() {
  attested_before(VIEWS);
  possible = so_far;
  for (i_head : 0 .. HEADS - 1) {
    possible = possible | (within(so_far, log_of[i_head]) -> only(i_head) : 0)
  }
  for (debt : 1 .. VIEWS - 1) {
    later = (debt < 2 && attested[2] > 0 || debt < 3 && attested[3] > 0);
    attested_before(debt + 1);
    owed[debt] = owed[debt] & (later -> so_far : possible);
    require(DISK_HOLDS_SIGNED, within(owed[debt], on_disk));
    reach(OWED_ONLY_IN_TAILS, !within(owed[debt], log_of[store] | raft_log))
  }
}

init {
  byte h, v, reason;

  d_step {
    read_settings();
    c_code { heads = setting("heads"); generations = setting("generations"); };
    assert(heads <= HEADS && generations <= GENERATIONS);
    /*  0 - 1 - 2 - 4
     *   \
     *    3           */
    log_of[0] = only(0);
    add_entry(1, 0, 1); add_entry(2, 1, 1); add_entry(3, 0, 1); add_entry(4, 2, 1);
    members[0] = 1; quorum[0] = 1;
    enter(0, 0, 0);
    raft_view = 1
  }

  do
  :: atomic {
    if
    :: choose(h, 0, heads - 1);
      if
      /* The other voters. A view's longest certified head is chosen at once. */
      :: certified[newest] == 0 -> d_step {
        attested_before(newest);
        certified[newest] = (within(so_far, log_of[h]) -> log_of[h] & ~so_far | only(h) : 0)
      }
      :: h > 0 && has(certified[newest], h) && attested[newest] < only(h) -> attested[newest] = attested[newest] | only(h)

      /* Machine.adopt, and the journal's write. */
      :: mem(0).view < newest -> choose(v, mem(0).view + 1, newest); d_step {
        attested_before(v);
        if
        :: within(so_far, log_of[h]) -> adopt(0, v, h); store_start(0, v, h); aligned = false
        :: else
        fi
      }

      /* keptLogs.StoreLogs: the leader appends entries, or replaces some that are not applied. */
      :: raft_runs && extends(h, raft_anchor) && !extends(raft_end, h) &&
        (within(raft_log & log_of[me.tip], log_of[h]) || broken(OVERWRITES_APPLIED)) -> raft_end = h
      :: raft_runs && h != me.tip && may_apply(0, h) && extends(me.tip, raft_anchor) &&
        (has(raft_log, h) || broken(APPLIES_BEFORE_SYNC)) -> me.tip = h
      :: may_sign_seen(0, h) -> d_step { sign(); skip }

      /* keeper.advanceAnchor */
      :: raft_runs && has(raft_log, h) && extends((broken(CUTS_ABOVE_STORE) -> me.tip : me.stable), h) ->
        d_step { flush(); raft_anchor = h }

      /* Path.takeOffer waits until the head is final, and meanwhile Raft goes on. The leader may name
       * any index for the head, so it is no help if the log has that entry. */
      :: raft_runs && offered == 0 && larger(h, me.tip) -> offered = h

      /* A checkpoint or a certificate arrives. The sync stream brings attested entries, into memory only. */
      :: has(certified[1] | certified[2] | certified[3], h) -> choose(v, 1, newest); reason = claim(v, h);
        if
        :: is_attested(reason) && h != me.stable && extends(h, me.stable) && agree(h, me.tip) -> d_step {
          me.tip = (may_apply(0, h) -> h : me.tip);
          assert(may_finalize(0, reason));
          finalize(0, h)
        }
        :: me.phase < LEFT && may_leave(0, reason) -> d_step { abandon() }
        :: may_revoke(0) && is_attested(reason) && !agree(h, me.tip) -> d_step { keep_tail(); revoke(0); aligned = false }
        :: else -> goto chosen
        fi
      :: else -> goto chosen
      fi

    :: newest < generations -> newest++
    :: store != me.stable -> d_step { flush() }
    :: tails != 0 -> d_step { drop_tails() }
    :: offered > 0 && extends(me.stable, offered) &&
      (me.tip == me.stable || broken(OFFER_CHECKED_BEFORE_WAIT)) -> d_step { empty_log() }
    :: me.phase == BEGINNING && raft_view < mem(0).view && !aligned && agree(base_head(0), me.stable) -> d_step { align() }
    :: me.phase == BEGINNING && raft_view < mem(0).view && aligned -> d_step { replace_home() }
    :: raft_view == mem(0).view && may_begin(0) -> d_step { begin(0); raft_runs = true; aligned = false }
    :: d_step { crash() }
    fi;
    d_step { check_disk(); skip }
chosen:
    h = 0; v = 0; reason = 0
  }
  od
}
