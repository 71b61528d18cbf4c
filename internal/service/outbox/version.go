package outbox

import (
	"context"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// witnesses is how many nodes in turn must make a claim that has no proof. One of them is honest in a
// cluster of up to 24 voters. A client with fewer addresses asks some again.
const witnesses = 8

// checkVersion spares the log of a cluster that is too old the actions that it would refuse. One node that
// says otherwise is enough to send, since a confirmation has a proof.
func (s Sender) checkVersion(ctx context.Context, st *state) error {
	if st.Previous != "" || s.versionChecked != nil && *s.versionChecked {
		return nil
	}
	var failed error
	old := 0
	for range witnesses {
		members, err := client.Query(ctx, s.Client, membership.QueryMembers, membership.None{})
		switch {
		case err == nil && members.FSMVersion >= feature.Activity:
			if s.versionChecked != nil {
				*s.versionChecked = true
			}
			return nil
		case err == nil:
			old++
		case ctx.Err() != nil || client.CodeOf(err) == client.CodeUnreachable: // the client has tried all nodes
			return err
		default:
			failed = err
		}
		s.Client.Failover()
	}
	if old <= witnesses/2 {
		return failed
	}
	if genesis, err := s.genesis(ctx); err != nil || genesis.FSMVersion() >= feature.Activity {
		return err
	}
	return machine.Refuse(CodeTooOld, "see `deliberd upgrade`; the calls are sent after that",
		"the cluster keeps no activity before state-machine version %d", feature.Activity)
}

// genesis needs no trust in a node, since the queue has its hash.
func (s Sender) genesis(ctx context.Context) (membership.Genesis, error) {
	answer, err := client.Query(ctx, s.Client, membership.QueryGenesis, membership.None{}, client.Stale())
	if err == nil && answer.Genesis.Hash() != s.Queue.Cluster {
		err = machine.Refuse(client.CodeUnproven, "check the nodes' addresses", "a node has sent the genesis of another cluster")
	}
	return answer.Genesis, err
}

// submit turns to other nodes if one claims not to know batches.
func (s Sender) submit(ctx context.Context, batch *activity.Batch) (err error) {
	for range witnesses {
		_, err = s.Client.Do(ctx, string(activity.KindLog), batch)
		_, unproven := client.UnknownOutcome(err)
		if code := client.CodeOf(err); code != "method_not_found" && (code != machine.CodeUnknownKind || !unproven) {
			break
		}
		s.Client.Failover()
	}
	return err
}
