package demo

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof/evidence"
)

// verifyRound exports an ended round and checks it offline, as deliberd evidence verify does.
func (s *stage) verifyRound(ctx context.Context, round string) (*evidence.Report, error) {
	genesis, err := s.genesis()
	if err != nil {
		return nil, err
	}
	for {
		text, err := client.Query(ctx, s.clients["eve"], deliberatic.QueryExport, deliberatic.RoundParams{Round: round})
		if err != nil {
			return nil, err
		}
		verified, err := evidence.Verify(text, genesis)
		// An export is unsigned until a quorum has signed the log that its node holds.
		refusal, refused := client.AsError(err)
		if !refused || refusal.Code != evidence.CodeUnsigned || sleep.For(ctx, pace) != nil {
			return verified, err
		}
	}
}

// certificate verifies the certificate of a contested round, and reports who had a part in it.
func (s *stage) certificate(ctx context.Context, view deliberatic.View) (*CertificateReport, error) {
	verified, err := s.verifyRound(ctx, view.Round.ID)
	if err != nil {
		return nil, fmt.Errorf("verify round %s: %w", view.Round.ID, err)
	}
	summary, quorum := verified.Verdict.Certificate, verified.Certificate
	status, err := s.clients["eve"].Status(ctx)
	if err != nil {
		return nil, err
	}
	if status.Epoch != quorum.Epoch {
		return nil, fmt.Errorf("the voters have changed since they certified round %s", view.Round.ID)
	}
	frozen := deliberatic.FrozenRound{Round: view.Round.ID, Freeze: *view.State.Freeze}
	primary := pbft.Primary(deliberatic.Instance(verified.Cluster, frozen).Key(), summary.View, quorum.Voters)
	return &CertificateReport{
		View: summary.View, Signers: len(quorum.Signers), SignedBy: quorum.Signers,
		Primary: status.Voters[primary], Voters: quorum.Voters, Tolerated: summary.Tolerance,
	}, nil
}

// tellCertificate goes through the phases of PBFT. A certificate holds only the commit votes, so
// it shows that a quorum has prepared, but not who, nor whether the first primary has spoken.
func (s *stage) tellCertificate(c *CertificateReport) {
	s.say("  the nodes certify the result with PBFT, in view %d:", c.View)
	if c.View == 0 {
		s.say("    pre-prepare  %s is the primary; each node has computed the result, so none waits for its proposal",
			s.name(c.Primary))
	} else {
		s.say("    pre-prepare  after a view change %s is the primary, and proposes the result", s.name(c.Primary))
	}
	s.say("    prepare      a quorum, %d of %d, accepts the result; no honest node commits before that", c.Signers, c.Voters)
	s.say("    commit       signed by %s; these signatures are the certificate", s.names(c.SignedBy))
	if c.Tolerated == 0 {
		s.say("  the certificate verifies offline; it takes four nodes to tolerate one that lies")
	} else {
		s.say("  the certificate verifies offline, and holds even if %d of the %d nodes lied", c.Tolerated, c.Voters)
	}
}

// name is what deliberd dev calls a node.
func (s *stage) name(id string) string {
	for i := range s.cluster.Len() {
		if n := s.cluster.Node(i); n != nil && n.ID() == id {
			return fmt.Sprint("node ", i+1)
		}
	}
	return id // a voter that has joined from outside this process
}

func (s *stage) names(ids []string) string {
	var names []string
	for _, id := range ids {
		names = append(names, s.name(id))
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}
