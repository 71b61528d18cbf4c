package demo

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/proof"
)

// genesis reads the file that is all a verifier has to trust.
func (s *stage) genesis() (membership.Genesis, error) {
	genesis, err := node.LoadGenesis(filepath.Join(filepath.Dir(s.cluster.KeysDir()), "node1"))
	if err != nil {
		return genesis, fmt.Errorf("read the genesis file: %w", err)
	}
	return genesis, nil
}

// verify checks the call's proof as deliberd proof verify does. It contacts no node.
func (s *stage) verify(text []byte, approvers []string) error {
	genesis, err := s.genesis()
	if err != nil {
		return err
	}
	trust, err := proof.NewTrust(genesis)
	if err != nil {
		return err
	}
	p, err := proof.Parse(text)
	if err != nil {
		return err
	}
	checked, err := trust.Check(p)
	if err != nil {
		return err
	}
	if checked.Record == nil {
		return errors.New("it withholds the record")
	}
	call, err := refundHash(askedEuros)
	if err != nil {
		return err
	}
	record := approval.Read(checked.Record.Type, checked.Record.Data)
	expected := approval.Expected{SHA256: call, Approvals: uint64(len(approvers)), Approvers: approvers}
	if err := expected.Check(record); err != nil {
		return err
	}
	s.say("\nAnybody verifies, offline, with the call's proof and the cluster's genesis file")
	s.say("  verified: %s approved exactly this refund of %d euros", strings.Join(record.By, " and "), askedEuros)
	limit := "no node can forge that alone"
	if checked.Faults == 0 {
		limit = "it takes four nodes to tolerate one that cheats"
	}
	s.say("  signed by %d of %d nodes; %s", len(checked.Signers), s.cluster.Len(), limit)
	s.report.Verification = &VerificationReport{Signers: checked.Signers, Tolerated: checked.Faults, Proof: text}
	return nil
}
