package parties

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/machine"
)

// reach says whose affairs a kind of action can change when one party signs it.
type reach int

const (
	// decisions: those that the signer has opened or takes part in, or that its operator oversees.
	decisions reach = iota
	// principals: the signer's own keys, or its principals with their keys, grants and settings.
	principals
	// agreement: everybody's, but only once a quorum, a majority or a record's members agree.
	agreement
	// rooms: Coalitions that the signer has created or that its node hosts. The histories here have
	// none; package coalition/host tests who may act in them.
	rooms
	// nodes: the signer's own node and what that node has observed.
	nodes
)

// reaches classifies every kind of action. Before you add a kind, ask whose decision one party
// could change with it; the generated tests then send it.
var reaches = map[reach]string{
	decisions: `acp.submit acp.respond acp.escalate acp.resolve
		agora.propose agora.vote agora.veto agora.evaluate agora.delegate agora.revoke agora.acknowledge
		bounce.start bounce.pass bounce.abort
		deliberatic.open deliberatic.position deliberatic.support deliberatic.challenge deliberatic.relate
		deliberatic.evidence deliberatic.withdraw deliberatic.done deliberatic.decline deliberatic.resolve
		deliberatic.confirm deliberatic.review deliberatic.outcome deliberatic.check deliberatic.measure
		gate.use gate.allow gate.revoke gate.hold gate.release gate.consume gate.report
		gate.start gate.finish gate.withdraw gate.log gate.redeem gate.retract`,
	principals: `registry.register registry.rotate registry.revoke registry.grant registry.ungrant registry.own
		registry.invite registry.enrol registry.delegate registry.spare registry.passkey registry.quota
		acp.configure membership.confirm webhook.add webhook.add_push webhook.add_slack webhook.remove webhook.resume webhook.test`,
	agreement: `registry.set_domain registry.withdraw_domain registry.agree_reset membership.claim
		deliberatic.ratify deliberatic.amend deliberatic.vote
		membership.add_operator membership.retire_operator membership.rekey_operator membership.approve membership.cancel membership.reject
		membership.invite membership.uninvite membership.revoke_invitation
		membership.remove membership.renew membership.upgrade membership.withdraw membership.switch
		membership.retain membership.erase membership.erase_left_behind membership.recover
		deliberatic.certify clock.report membership.limit`,
	rooms: `coalition.admit coalition.confirm coalition.create coalition.delivered coalition.enroll coalition.install_pack
		coalition.invite coalition.knock coalition.model_call coalition.open_room coalition.originate coalition.plan
		coalition.quarantine coalition.redact coalition.redeem coalition.redeem_hosted coalition.reissue_seat coalition.release_seat
		coalition.remove_seat coalition.renew coalition.replace_code coalition.respond coalition.room_step
		coalition.seat_key coalition.serve coalition.sign coalition.store_picture coalition.store_vault coalition.submit`,
	nodes: `membership.join membership.ready membership.announce membership.restate retention.purged webhook.key webhook.delivered`,
}

// kindsThatReach lists the kinds of some classes.
func kindsThatReach(classes ...reach) (names []string) {
	for _, class := range classes {
		names = append(names, strings.Fields(reaches[class])...)
	}
	return names
}

// allKinds are the state machine's kinds of action by name.
func allKinds() map[string]machine.Kind {
	kinds := map[string]machine.Kind{}
	for _, m := range standard.Machines() {
		for _, kind := range m.Kinds() {
			kinds[kind.Name] = kind
		}
	}
	return kinds
}

func TestEveryKindOfActionIsClassified(t *testing.T) {
	kinds := allKinds()
	for _, name := range kindsThatReach(slices.Sorted(maps.Keys(reaches))...) {
		if _, ok := kinds[name]; !ok {
			t.Errorf("%s is classified twice, or is no kind of action", name)
		}
		delete(kinds, name)
	}
	for _, name := range slices.Sorted(maps.Keys(kinds)) {
		t.Errorf("%s is not classified: add it to reaches in internal/testkit/parties/kinds_test.go", name)
	}
}
