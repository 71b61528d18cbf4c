package embedded_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/proof"
)

// post calls a route of node i with the admin token.
func (l *lab) post(i int, path string, body []byte) ([]byte, error) {
	l.Helper()
	token, err := l.AdminToken()
	l.must(err)
	req, err := http.NewRequestWithContext(l.ctx, http.MethodPost, l.urls[i]+path, bytes.NewReader(body))
	l.must(err)
	req.Header.Set("Authorization", "Bearer "+token)
	req.Close = true // nodes restart
	res, err := http.DefaultClient.Do(req)
	l.must(err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode == http.StatusOK {
		return text, err
	}
	var failure struct{ Error *machine.Refusal }
	l.must(json.Unmarshal(text, &failure))
	return nil, failure.Error
}

// record closes the epoch at these nodes, and makes and signs the record.
func (l *lab) record(survivors ...int) *recovery.Record {
	l.Helper()
	var reports []*recovery.Report
	for _, i := range survivors {
		reports = append(reports, l.report(i, recovery.ClosePath))
	}
	r, err := recovery.Make(reports, nil, nil)
	l.must(err)
	l.must(r.Sign(embedded.OperatorID, l.Operator().Key()))
	return r
}

func (l *lab) applyRecord(r *recovery.Record, survivors ...int) {
	l.Helper()
	for _, i := range survivors {
		_, err := l.post(i, recovery.ApplyPath, r.Encode())
		l.must(err)
	}
}

// provenWrite writes through node i, as a client that verifies proofs and accepts these recoveries.
func (l *lab) provenWrite(i int, accepted ...string) error {
	c, err := client.New(l.urls[i:i+1], client.As(l.cast["ada"]), client.AcceptRecovery(accepted...), client.Proven(), client.WithPatience(patience))
	l.must(err)
	_, err = c.Do(l.ctx, "acp.submit", observation(0))
	return err
}

func TestTwoSurvivorsOfFourKeepAllThatWasAttestedThoughOneLacksIt(t *testing.T) {
	if ranVirtually(t, TestTwoSurvivorsOfFourKeepAllThatWasAttestedThoughOneLacksIt) {
		return
	}
	l := newLab(t, quick, nil)
	observer := l.join(membership.RoleObserver, &progress{})
	_, err := l.post(0, recovery.ClosePath, nil)
	l.refused(err, finality.CodeQuorumAvailable, "deliberd remove")
	l.must(l.Kill(1))
	ids := l.write(3, l.urls[0]).wait()
	l.must(l.Kill(2))
	l.must(l.Kill(3))
	for _, other := range []*node.Node{l.Node(0), observer} {
		other.Cut(l.idOf(1))
	}
	l.must(l.Revive(l.ctx, 1))

	r := l.record(0, 1)
	l.must(l.Kill(0))
	l.must(l.Revive(l.ctx, 0))
	if again := l.record(1, 0); again.Hash() != r.Hash() {
		t.Fatal("closing again after a restart gives another record")
	}
	l.applyRecord(r, 1, 0, 1)
	observer.Heal(l.idOf(1))
	ids = append(ids, l.write(1, l.urls[:2]...).wait()...)
	l.applyRecord(r, 0) // must not stop the new group
	if err := l.provenWrite(1); client.CodeOf(err) != proof.CodeRecovered {
		t.Errorf("without accepting the recovery: %v", err)
	}
	l.must(l.provenWrite(1, r.Hash()))

	l.must(l.Revive(l.ctx, 2))
	l.stopsAsRemoved(l.Node(2))
	l.must(l.Kill(2))
	joiner := l.join(membership.RoleVoter, &progress{})
	l.await("three voters", func() bool { return len(l.status(joiner).Voters) == 3 })
	l.must(l.provenWrite(0, r.Hash()))
	l.agree(l.Node(0), l.Node(1), observer, joiner)
	for _, url := range []string{l.urls[1], observer.URL(), joiner.URL()} {
		l.holds(url, ids)
	}
}

func (l *lab) idOf(i int) string {
	keys, err := node.LoadKeys(l.dir(i))
	l.must(err)
	return keys.ID()
}

func TestARecoverySubmitsAgainWhatWasOnlyOrderedAndCanBeRepeated(t *testing.T) {
	testmode.LongOnly(t)
	if ranVirtually(t, TestARecoverySubmitsAgainWhatWasOnlyOrderedAndCanBeRepeated) {
		return
	}
	l := newLabOf(t, 5, quick, nil) // three order, four attest
	l.must(l.Kill(3))
	l.must(l.Kill(4))
	ids := l.writeAs(l.ordered, 1, l.urls[0]).wait()
	first := l.record(0, 1)
	_, err := l.post(2, recovery.ApplyPath, first.Encode())
	l.refused(err, recovery.CodeBad, "survivors")
	l.must(l.Kill(2))
	l.applyRecord(first, 0, 1)
	l.await("the revoked actions", func() bool {
		return !slices.ContainsFunc(ids, func(id string) bool {
			return l.as("kim", l.urls[1]).Query(l.ctx, "acp.get", object{"proposal_id": id}, new(json.RawMessage)) != nil
		})
	})

	l.must(l.Kill(1))
	second := l.record(0)
	l.applyRecord(second, 0)
	l.must(l.provenWrite(0, first.Hash(), second.Hash()))
	l.holds(l.urls[0], ids)
}

func TestASurvivorTakesOneRecordSignedByTheOperatorsCurrentKey(t *testing.T) {
	if ranVirtually(t, TestASurvivorTakesOneRecordSignedByTheOperatorsCurrentKey) {
		return
	}
	l := newLab(t, quick, nil)
	l.cast[embedded.OperatorID] = l.Operator()
	l.rotate(embedded.OperatorID)
	l.attested(l.living()...)
	l.cut([]int{0, 1}, true)
	current := l.cast[embedded.OperatorID].Key()
	ours, theirs := l.record(0, 1), l.record(2, 3)
	_, err := l.post(0, recovery.ApplyPath, ours.Encode())
	l.refused(err, machine.CodeRevoked, "current key")
	_, err = l.post(0, recovery.ApplyPath, []byte(`{"v":1}`))
	l.refused(err, recovery.CodeBad, "deliberd recover")

	for _, r := range []*recovery.Record{ours, theirs} {
		l.must(r.Sign(embedded.OperatorID, current))
	}
	all := l.record(0, 1, 2, 3)
	l.must(all.Sign(embedded.OperatorID, current))
	_, err = l.post(0, recovery.ApplyPath, theirs.Encode())
	l.refused(err, recovery.CodeBad, "survivors")
	l.applyRecord(ours, 0, 1)
	l.applyRecord(theirs, 2, 3)
	_, err = l.post(0, recovery.ApplyPath, all.Encode())
	l.refused(err, recovery.CodeBad, "deliberd status")

	l.cut([]int{0, 1}, false) // both halves have recovered, and stay apart
	l.must(l.provenWrite(0, ours.Hash()))
	l.must(l.provenWrite(2, theirs.Hash()))
	if err := l.provenWrite(3, ours.Hash()); client.CodeOf(err) != proof.CodeRecovered {
		t.Errorf("at the other half: %v", err)
	}
}
