/*
 * The rules of an honest node. Each step is a guard, may_X, and an effect. cluster.pml and
 * disk.pml search the steps that the guards allow, and trace.pml checks the steps of the real
 * views.Machine with the same guards.
 *
 * Byzantine voters have no state: they have signed everything, and lead and coordinate every
 * view. So a quorum is a number of honest voters, and a node may be given any log and any valid
 * start. Messages have no state either: what has been sent can arrive at any later time, or never.
 *
 * The including file defines NODES, READERS, EPOCHS, GENERATIONS and HEADS, the types SET (of
 * heads) and CLAIM, LAST_VIEW (in use), COUNT (a sum over the nodes), and signed_with (the heads
 * that a signature counts for).
 */

#include "harness.pml"

/* Properties. */
#define AGREEMENT 1              /* all attested heads are in one log */
#define BASES_EXTEND_ATTESTED 2  /* a view's base extends all that earlier views attest */
#define FRESH_READS 3            /* a read sees all that was attested before it began */

/* Mutants. */
#define QUORUM_IS_F_PLUS_1 10
#define SIGNS_TWO_LOGS 11
#define SEEN_NOT_JOURNALED 12
#define SENT_BEFORE_SYNC 13
#define ATTESTED_BY_SEEN 14
#define FINAL_NOT_JOURNALED 15
#define REPORT_NOT_JOURNALED 16
#define SIGNS_AFTER_REPORT 17
#define REPORTS_TOO_LOW 18
#define START_FROM_F_PLUS_1 19
#define START_BELOW_A_REPORT 20
#define BASE_WITHOUT_CERTIFICATE 21
#define RANKS_BY_SIZE 22
#define BASE_NOT_SIGNED_FIRST 23
#define EPOCH_BY_CERTIFICATE 24
#define SIGNS_PAST_CLOSING 25
#define START_NOT_JOURNALED 26
#define ADOPTS_OLDER_START 27
#define TOO_FEW_ANSWERS 28
#define ANSWERS_TOO_LOW 29
#define ANSWERS_AFTER_CLOSING 30
#define ANSWERS_WHEN_BEHIND 31
#define READ_IGNORES_BASE 32
#define QUESTION_REPEATS 33

/* ---- Logs. They form a tree of heads, which is constant during a search. Head 0 is the genesis. */

hidden SET log_of[HEADS];     /* the heads in a head's log, itself included */
hidden byte size_of[HEADS];
hidden SET closing[EPOCHS];   /* the heads that end an epoch */

#define only(h) (1 << (h))
#define has(set, h) (((set) >> (h)) & 1)
#define within(part, whole) (((part) & ~(whole)) == 0)
#define extends(a, b) has(log_of[a], b)
#define agree(a, b) (extends(a, b) || extends(b, a))

inline add_entry(new_head, parent, leaves) {
  log_of[new_head] = log_of[parent] | only(new_head);
  size_of[new_head] = size_of[parent] + leaves
}

/* ---- Views are numbered from 1 through all epochs. A claim is a view and a head, and names a
 * statement or a certificate. With view 0 it names an epoch's opening head, which ranks lowest. */

#define VIEWS (1 + EPOCHS * GENERATIONS)
#define first_view(e) (1 + (e) * GENERATIONS)
#define epoch_of(v) (((v) - 1) / GENERATIONS)

#define claim(v, h) ((v) * HEADS + (h))
#define view_of(c) ((c) / HEADS)
#define head_of(c) ((c) % HEADS)
#define larger(a, b) (size_of[head_of(a)] > size_of[head_of(b)])
#define outranks(a, b) (view_of(a) > view_of(b) || view_of(a) == view_of(b) && larger(a, b))

hidden short members[EPOCHS];  /* the honest voters, a bit each */
hidden byte quorum[EPOCHS];    /* q, less the Byzantine voters */
hidden byte answers[EPOCHS];   /* n - q + f + 1, less the Byzantine voters */

/* ---- State. */

typedef Journal {
  CLAIM seen;     /* the last one signed */
  CLAIM final;    /* the last one signed, with its certificate */
  byte reported;  /* the view of the last report */
  byte view;      /* of the last start */
  CLAIM base      /* of the last start */
}

/* Phases of a node in its view. */
#define BEGINNING 0  /* it waits for the base */
#define SIGNING 1
#define LEFT 2       /* a quorum has signed another log */
#define BEHIND 3     /* a later view has attested something */

typedef Answers {
  byte question[VIEWS];
  CLAIM highest[VIEWS]
}

typedef Node {
  Journal disk;
  byte opening;  /* on disk: the head that opened its epoch */

  Journal memory;
  byte phase;
  byte tip;      /* the end of the applied log */
  byte stable;   /* the end of its final part */

  /* What it has sent, by view. */
  SET sent_seen[VIEWS];
  SET sent_final[VIEWS];
  CLAIM sent_report[VIEWS];  /* the claim plus 1; 0: none */
  Answers told[READERS]
}

Node node[NODES];
SET certified[VIEWS];  /* the heads for which somebody could hold a certificate */
SET attested[VIEWS];   /* the same for a checkpoint */
byte asked[READERS];   /* a reader's question, which includes the random number of its run */
SET must_see[READERS]; /* what was attested when it asked */

hidden int i_view, i_head, i_node, all_attested, longest;

#define mem(p) node[p].memory
#define epoch(p) epoch_of(mem(p).view)
#define base_head(p) head_of(mem(p).base)
#define votes(p) has(members[epoch(p)], p)
#define is_certified(c) has(certified[view_of(c)], head_of(c))
#define is_attested(c) has(attested[view_of(c)], head_of(c))
#define in_view(p, c) (view_of(c) == mem(p).view)

/* ---- Sending. A statement is sent once it is on disk: Machine.Advance. */

#define saw(p, v, h) has(node[p].sent_seen[v], h)
#define finalized(p, v, h) has(node[p].sent_final[v], h)
#define is_quorum(count, v) ((count) >= quorum[epoch_of(v)] - broken(QUORUM_IS_F_PLUS_1))

/* Engine.weigh, Machine.collect */
inline count_signatures(of_view) {
  for (i_head : 0 .. HEADS - 1) {
    certified[of_view] = certified[of_view] | is_quorum(COUNT(saw, of_view, i_head), of_view) << i_head;
    attested[of_view] = attested[of_view] | is_quorum(COUNT(finalized, of_view, i_head), of_view) << i_head
  }
  attested[of_view] = (broken(ATTESTED_BY_SEEN) -> certified[of_view] : attested[of_view])
}

inline send_seen(p) {
  i_view = view_of(mem(p).seen);
  node[p].sent_seen[i_view] = node[p].sent_seen[i_view] | signed_with(p, head_of(mem(p).seen));
  count_signatures(i_view)
}

inline store_seen(p) {
  node[p].disk.seen = (broken(SEEN_NOT_JOURNALED) -> 0 : mem(p).seen);
  send_seen(p)
}

inline store_final(p) {
  node[p].disk.final = (broken(FINAL_NOT_JOURNALED) -> 0 : mem(p).final);
  i_view = view_of(mem(p).final);
  node[p].sent_final[i_view] = node[p].sent_final[i_view] | signed_with(p, head_of(mem(p).final));
  count_signatures(i_view)
}

inline store_report(p, highest_claim) {
  node[p].disk.reported = (broken(REPORT_NOT_JOURNALED) -> 0 : mem(p).reported);
  node[p].sent_report[mem(p).reported] = highest_claim + 1
}

inline store_start(p, new_view, new_base) {
  if
  :: broken(START_NOT_JOURNALED)
  :: else -> node[p].disk.view = new_view; node[p].disk.base = new_base
  fi
}

/* After a crash the memory has only what the journal has: driver.start. */
inline reload(p) {
  mem(p).seen = node[p].disk.seen;
  mem(p).final = node[p].disk.final;
  mem(p).reported = node[p].disk.reported;
  mem(p).view = node[p].disk.view;
  mem(p).base = node[p].disk.base;
  node[p].phase = BEGINNING
}

/* ---- The log. */

/* Machine.Applied */
#define may_apply(p, h) extends(h, node[p].tip)

/* Machine.attest */
#define may_finalize(p, c) (is_attested(c) && extends(node[p].tip, head_of(c)))

inline finalize(p, h) {
  node[p].stable = (extends(h, node[p].stable) -> h : node[p].stable)
}

/* Machine.abandon, because of the certificate or checkpoint c. */
#define contradicts(p, c) (node[p].phase != BEGINNING && !agree(head_of(c), node[p].tip))
#define other_start(p, c) (!extends(node[p].tip, base_head(p)) && \
  (in_view(p, c) -> !extends(head_of(c), base_head(p)) : !agree(head_of(c), base_head(p))))
#define may_leave(p, c) (is_certified(c) && in_view(p, c) && contradicts(p, c) || \
  is_attested(c) && (view_of(c) > mem(p).view || contradicts(p, c) || other_start(p, c)))

inline leave(p, c) {
  node[p].phase = (view_of(c) > mem(p).view || node[p].phase == BEHIND -> BEHIND : LEFT)
}

/* Machine.Revoked */
#define may_revoke(p) (node[p].phase != SIGNING)

inline revoke(p) {
  node[p].tip = node[p].stable
}

/* ---- Attestation. */

/* Machine.mayVote, Engine.ground */
#define keeps_to(p, c) (!in_view(p, c) || extends(node[p].tip, head_of(c)) || broken(SIGNS_TWO_LOGS))
#define may_vote(p, h) (votes(p) && node[p].phase == SIGNING && extends(node[p].tip, h) && \
  (mem(p).reported <= mem(p).view || broken(SIGNS_AFTER_REPORT)) && \
  keeps_to(p, mem(p).seen) && keeps_to(p, mem(p).final) && \
  ((log_of[h] & ~only(h) & closing[epoch(p)]) == 0 || broken(SIGNS_PAST_CLOSING)))

/* Engine.next */
#define may_sign_seen(p, h) (may_vote(p, h) && \
  (in_view(p, mem(p).seen) -> larger(h, mem(p).seen) : h == base_head(p) || broken(BASE_NOT_SIGNED_FIRST)))

inline sign_seen(p, h) {
  mem(p).seen = claim(mem(p).view, h);
  if
  :: broken(SENT_BEFORE_SYNC) -> send_seen(p)
  :: else
  fi
}

/* Engine.advance */
#define may_sign_final(p, h) (may_vote(p, h) && has(certified[mem(p).view], h) && \
  outranks(claim(mem(p).view, h), mem(p).final))

inline sign_final(p, h) {
  mem(p).final = claim(mem(p).view, h)
}

/* ---- Resets. Stops and timers only decide when a voter reports, so here it may do so at any time. */

/* checkClaim: c is proven, and of a view before t in the epoch that begins with the head o. */
#define proven(c, t, o) (view_of(c) == 0 -> (c) == (o) : view_of(c) < (t) && epoch_of(view_of(c)) == epoch_of(t) && \
  (is_certified(c) || broken(BASE_WITHOUT_CERTIFICATE)))

/* Machine.decide */
#define may_report(p, t, c) (votes(p) && epoch_of(t) == epoch(p) && (t) > mem(p).reported && \
  proven(c, t, node[p].opening) && (view_of(mem(p).final) == 0 || !outranks(mem(p).final, c) || broken(REPORTS_TOO_LOW)))

inline report(p, t) {
  mem(p).reported = t
}

/* Start.Check */
#define above_base(r, c) (broken(RANKS_BY_SIZE) -> larger(r, c) : outranks(r, c) && !broken(START_BELOW_A_REPORT))
#define supports(p, t, c) (node[p].sent_report[t] > 0 && !above_base(node[p].sent_report[t] - 1, c))
#define valid_start(t, c, o) (proven(c, t, o) && is_quorum(COUNT(supports, t, c) + broken(START_FROM_F_PLUS_1), t))

/* Machine.stepStart */
#define may_adopt(p, t, c) (epoch_of(t) == epoch(p) && valid_start(t, c, node[p].opening) && \
  ((t) > mem(p).view || (t) < mem(p).view && broken(ADOPTS_OLDER_START)))

inline adopt(p, t, c) {
  mem(p).view = t;
  mem(p).base = c;
  node[p].phase = BEGINNING
}

/* Machine.Begun */
#define may_begin(p) (node[p].phase == BEGINNING && extends(node[p].tip, base_head(p)) && \
  (node[p].disk.view == mem(p).view || broken(START_NOT_JOURNALED)))

inline begin(p) {
  node[p].phase = SIGNING
}

/* ---- Epochs. */

/* Machine.attest, driver.handOver: the checkpoint c closes the epoch before e. */
#define may_enter(p, e, c) ((e) > epoch(p) && view_of(c) > 0 && epoch_of(view_of(c)) == (e) - 1 && \
  has(closing[(e) - 1], head_of(c)) && extends(node[p].tip, head_of(c)) && \
  (is_attested(c) || broken(EPOCH_BY_CERTIFICATE) && is_certified(c)))

/* Machine.Enter */
inline enter(p, e, h) {
  node[p].opening = h;
  node[p].disk.seen = 0;
  node[p].disk.final = 0;
  node[p].disk.reported = 0;
  node[p].disk.view = first_view(e);
  node[p].disk.base = h;
  reload(p)
}

/* ---- Linearizable reads. */

/* Machine.Inquire */
inline ask(r) {
  asked[r]++;
  for (i_view : 1 .. LAST_VIEW) {
    must_see[r] = must_see[r] | attested[i_view]
  }
}

/* The next run has another random number, so it never repeats a question. */
inline restart_reader(r) {
  asked[r] = (broken(QUESTION_REPEATS) -> 0 : asked[r])
}

/* Machine.answerable, Machine.certificates: c is the highest certificate in the answer. */
#define may_answer(p, c) (votes(p) && node[p].phase != BEGINNING && \
  (node[p].phase != BEHIND || broken(ANSWERS_WHEN_BEHIND)) && \
  ((log_of[node[p].tip] & closing[epoch(p)]) == 0 || broken(ANSWERS_AFTER_CLOSING)) && \
  (!in_view(p, mem(p).final) || !outranks(mem(p).final, c) || broken(ANSWERS_TOO_LOW)))

#define has_answered(p, r, v) (node[p].told[r].question[v] == asked[r])

/* Only a voter's first answer in a view is kept. Later ones are no lower. */
inline answer(p, r, c) {
  if
  :: has_answered(p, r, mem(p).view)
  :: else -> node[p].told[r].question[mem(p).view] = asked[r]; node[p].told[r].highest[mem(p).view] = c
  fi
}

/* Machine.answerQuestions: a reader in view v, whose base is b, will wait for the claim c. */
#define counts(p, r, v, c) (has_answered(p, r, v) && !outranks(node[p].told[r].highest[v], c))
#define may_settle(r, v, b, c) ((view_of(b) == 0 || !outranks(b, c) || broken(READ_IGNORES_BASE)) && \
  COUNT(counts, r, v, c) >= answers[epoch_of(v)] - broken(TOO_FEW_ANSWERS))

/* Fresh.Covers: the read ends at any checkpoint that covers c. With view 0 it ends at once. */
inline settle(r, c) {
  require(FRESH_READS, view_of(c) > 0 || within(must_see[r], log_of[head_of(c)]));
  for (i_view : 1 .. LAST_VIEW) {
    for (i_head : 0 .. HEADS - 1) {
      if
      :: view_of(c) > 0 && has(attested[i_view], i_head) && (i_view > view_of(c) || !larger(c, i_head)) ->
        require(FRESH_READS, within(must_see[r], log_of[i_head]))
      :: else
      fi
    }
  }
}

/* ---- The properties of every state. */

inline check_attested() {
  all_attested = 0;
  for (i_view : 1 .. LAST_VIEW) {
    for (i_node : 0 .. NODES - 1) {
      require(BASES_EXTEND_ATTESTED, mem(i_node).view != i_view || within(all_attested, log_of[base_head(i_node)]))
    }
    all_attested = all_attested | attested[i_view]
  }
  longest = 0;
  for (i_head : 0 .. HEADS - 1) {
    longest = (has(all_attested, i_head) && larger(i_head, longest) -> i_head : longest)
  }
  require(AGREEMENT, within(all_attested, log_of[longest]))
}
