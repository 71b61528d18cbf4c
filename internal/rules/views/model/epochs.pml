/*
 * The end of an epoch, as one node's proof.Trust sees it. The adversary gets every key of an epoch
 * once its closing checkpoint exists. With those it signs any checkpoint, snapshot or link. A forged
 * link names the true next voters, or impostors whose keys the adversary has too.
 *
 * cluster.pml shows that a running epoch attests one log. So here that log is given, and the number
 * of voters does not matter. A statement is an epoch, a kind, a size, and whether it is forged.
 *
 * A node that lags can follow a forged link. The properties hold again once its own log has overruled that.
 */

#include "harness.pml"

/* Properties. */
#define ENDED_EPOCH_FORGES_NOTHING 100  /* at a node that has reached a later one */
#define NOTHING_BEYOND_CLOSING 101      /* at a node that has the epoch's link */
#define TRUE_PROOFS_COUNT 102           /* all links, and all else from the node's epoch on */
#define LEVEL_NODE_IS_SAFE 103          /* whatever it has followed before its log reached the running epoch */

/* Mutants. */
#define ANY_KNOWN_EPOCH_COUNTS 110
#define OWN_LOG_ENDS_NO_EPOCH 111
#define SIGNATURES_END_NO_EPOCH 112
#define LINK_ENDS_AN_EPOCH 113
#define SNAPSHOT_CLOSES 114
#define CLOSING_IS_REFUSED 115
#define END_NOT_CHECKED 116
#define PEERS_LINKS_STAY 117

/* Goals. */
#define REACHES_LAST_EPOCH_BY_SNAPSHOT 120
#define LAGGING_NODE_IS_DECEIVED 121

#define EPOCHS 3
#define last_size(e) (2 * (e))
#define epoch_at(size) ((size) / 2 + 1)  /* whose voters continue a log of that size */
#define SIZES (last_size(EPOCHS) - 1)

/* Kinds of statements. A link is a checkpoint with a leaf that names the next voters. */
#define CHECKPOINT 0
#define SNAPSHOT 1
#define LINK 2
#define LINK_TO_IMPOSTORS 3

byte attested;     /* the size of the true log */
byte own = 1;      /* the epoch of the node's log */
byte reached = 1;  /* that, or a later one in which it has accepted a checkpoint or snapshot */
bool misled;       /* it has followed a forged link */

/* proof.Trust */
byte known = 1;
byte since = 1;
bool impostors[EPOCHS + 1];
byte end_size[EPOCHS + 1];
bool end_forged[EPOCHS + 1];

/* The statement that the node is checking. A forged snapshot may have a true head. */
byte epoch, kind, size;
bool forged;

#define larger(a, b) ((a) > (b) -> (a) : (b))
#define is_link (kind >= LINK)
#define is_true (size <= attested && size >= last_size(epoch - 1) && size <= last_size(epoch) && \
  (!is_link || kind == LINK && size == last_size(epoch)))

/* Voters.Open, Voters.Verify: the statement exists with the keys that the node expects. */
#define verifies (forged -> epoch < epoch_at(attested) || impostors[epoch] : is_true && !impostors[epoch])

/* Trust.signers, epochEnd.excludes */
#define ended (epoch < known)
#define at_end (size == end_size[epoch] && (forged == end_forged[epoch] || forged && kind == SNAPSHOT))
#define excluded (ended && size >= end_size[epoch] && !at_end && !broken(END_NOT_CHECKED))
#define closes (ended && at_end && (kind != SNAPSHOT || broken(SNAPSHOT_CLOSES)) && !broken(CLOSING_IS_REFUSED))
#define counts (epoch <= known && (!excluded && (epoch >= since || closes) || broken(ANY_KNOWN_EPOCH_COUNTS)))

/* Trust.followChange passes over a link to an epoch that it knows. */
inline follow() {
  if
  :: epoch == known && known < EPOCHS ->
    known++;
    impostors[known] = (kind == LINK_TO_IMPOSTORS);
    end_size[epoch] = size;
    end_forged[epoch] = forged;
    misled = misled || forged;
    since = (broken(LINK_ENDS_AN_EPOCH) -> known : since)
  :: else
  fi
}

inline check_accepted() {
  require(ENDED_EPOCH_FORGES_NOTHING, misled || !forged || epoch >= reached);
  require(NOTHING_BEYOND_CLOSING, misled || !ended || size <= last_size(epoch));
  reach(REACHES_LAST_EPOCH_BY_SNAPSHOT, !misled && kind == SNAPSHOT && epoch == EPOCHS && reached == 1);
  reach(LAGGING_NODE_IS_DECEIVED, !misled && forged && kind == SNAPSHOT);
  require(LEVEL_NODE_IS_SAFE, !forged || own < epoch_at(attested))
}

/* Service.CheckLog, Service.CheckState */
inline receive() {
  if
  :: verifies && counts ->
    check_accepted();
    if
    :: is_link -> follow()
    :: else ->
      reached = larger(reached, epoch);
      since = (broken(SIGNATURES_END_NO_EPOCH) -> since : larger(since, epoch))
    fi
  :: else -> require(TRUE_PROOFS_COUNT, misled || forged || !is_true || !is_link && epoch < reached)
  fi
}

/* Service.trustOwn: the node's own log enters the next epoch. */
inline hand_over() {
  if
  :: own < known && end_forged[own] && !broken(PEERS_LINKS_STAY) ->
    known = own;
    since = own;
    reached = own;
    misled = false
  :: else
  fi;
  epoch = own;
  kind = LINK;
  size = last_size(own);
  receive();
  own++;
  reached = larger(reached, own);
  since = (broken(OWN_LOG_ENDS_NO_EPOCH) -> since : larger(since, own))
}

init {
  d_step { read_settings() }

  do
  :: atomic {
    if
    :: attested < SIZES -> attested++
    :: own < epoch_at(attested) -> d_step { hand_over() }
    :: choose(epoch, 1, known);
      choose(kind, CHECKPOINT, LINK_TO_IMPOSTORS);
      choose(size, 1, SIZES);
      choose(forged, 0, 1);
      d_step { receive() }
    fi;
    epoch = 0;
    kind = 0;
    size = 0;
    forged = false
  }
  od
}
