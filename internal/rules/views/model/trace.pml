/*
 * Checks that a recorded trace is a behavior of rules.pml: each step must pass its guard, and each
 * state must have the properties. The trace comes from package sim on standard input, one step a
 * line, as a word and four numbers. Step there describes them.
 */

#define NODES 10
#define READERS NODES
#define EPOCHS 3
#define GENERATIONS 12
#define HEADS 31
#define LAST_VIEW (VIEWS - 1)
#define SET int
#define CLAIM short
#define COUNT(f, ...) (f(0, __VA_ARGS__) + f(1, __VA_ARGS__) + f(2, __VA_ARGS__) + f(3, __VA_ARGS__) + \
  f(4, __VA_ARGS__) + f(5, __VA_ARGS__) + f(6, __VA_ARGS__) + f(7, __VA_ARGS__) + f(8, __VA_ARGS__) + f(9, __VA_ARGS__))
#define signed_with(p, h) only(h)

#include "rules.pml"

/* Properties. */
#define FOLLOWS_THE_RULES 5

c_decl {
  static char word[16];
}

hidden int line, ended;
hidden int who, at_view, at_head, other; /* the four numbers */
hidden int named, rank;                   /* named is the claim of the view and the head */
CLAIM reporting[NODES];                   /* the claim of a report that is not stored yet */

#define step(name) c_expr { !(strcmp)(word, name) }  /* Spin would refuse a plain call */
#define allowed(guard) require(FOLLOWS_THE_RULES, guard)
#define own_view (at_view == mem(who).view)

inline read_step() {
  c_code { ended = scanf("%15s %d %d %d %d", word, &who, &at_view, &at_head, &other) != 5; };
  line++;
  printf("line %d\n", line);
  named = claim(at_view, at_head)
}

/* A start shows only the head of its base. Its rank is the lowest one that makes it valid. */
inline check_adopt() {
  rank = 0;
  do
  :: rank < at_view && !may_adopt(who, at_view, claim(rank, at_head)) -> rank++
  :: else -> break
  od;
  allowed(rank < at_view);
  named = claim(rank, at_head);
  adopt(who, at_view, named)
}

/* A voter that reads may count its own answer. */
inline check_settle() {
  if
  :: may_answer(who, named) -> answer(who, who, named)
  :: else
  fi;
  allowed(may_settle(who, mem(who).view, mem(who).base, named));
  settle(who, named)
}

inline check_leave() {
  allowed(node[who].phase >= LEFT || may_leave(who, named));
  leave(who, named)
}

inline check_step() {
  if
  /* The schedule's constants. */
  :: step("entry") -> add_entry(at_head, other, 1)
  :: step("closing") -> closing[epoch_of(at_view)] = closing[epoch_of(at_view)] | only(at_head)
  :: step("voter") -> members[epoch_of(at_view)] = members[epoch_of(at_view)] | only(who)
  :: step("quorum") -> quorum[epoch_of(at_view)] = other
  :: step("answers") -> answers[epoch_of(at_view)] = other

  :: step("start") -> reload(who); restart_reader(who); node[who].tip = at_head; node[who].stable = other
  :: step("apply") -> allowed(may_apply(who, at_head)); node[who].tip = at_head
  :: step("finalize") -> allowed(may_finalize(who, named)); finalize(who, at_head)
  :: step("leave") -> check_leave()
  :: step("outdone") ->
    if
    :: may_revoke(who)
    :: else -> check_leave()
    fi
  :: step("revoke") -> allowed(may_revoke(who)); revoke(who)

  :: step("seen") -> allowed(own_view && may_sign_seen(who, at_head)); sign_seen(who, at_head)
  :: step("final") -> allowed(own_view && may_sign_final(who, at_head)); sign_final(who, at_head)
  :: step("report") -> allowed(may_report(who, other, named)); report(who, other); reporting[who] = named
  :: step("adopt") -> check_adopt()
  :: step("begin") -> allowed(own_view && may_begin(who)); begin(who)
  :: step("enter") -> allowed(may_enter(who, other, named)); enter(who, other, at_head)

  :: step("store-seen") -> allowed(named == mem(who).seen); store_seen(who)
  :: step("store-final") -> allowed(named == mem(who).final); store_final(who)
  :: step("store-report") -> allowed(other == mem(who).reported && named == reporting[who]); store_report(who, named)
  :: step("store-start") -> allowed(at_view > node[who].disk.view && at_view <= mem(who).view);
    named = (own_view -> mem(who).base : at_head);
    store_start(who, at_view, named)

  :: step("send-seen") -> allowed(saw(who, at_view, at_head))
  :: step("send-final") -> allowed(finalized(who, at_view, at_head))
  :: step("send-report") -> allowed(node[who].sent_report[other] == named + 1)

  :: step("ask") -> ask(who)
  :: step("answer") -> allowed(may_answer(who, named)); answer(who, other, named)
  :: step("settle") -> check_settle()
  :: else -> allowed(false)
  fi
}

init {
  d_step {
    read_settings();
    log_of[0] = only(0);
    for (who : 0 .. NODES - 1) {
      enter(who, 0, 0)
    }
    do
    :: read_step();
      if
      :: ended -> break
      :: else -> check_step(); check_attested()
      fi
    od;
    printf("accepted\n")
  }
}
