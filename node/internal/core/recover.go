// When a quorum is lost for good, each survivor closes the epoch with a signed report. A record made from those
// reports then opens the next epoch.

package core

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// These files hold this node's reports for a recovery, so that it makes each only once in an epoch.
const (
	closingFile  = "closing.json"
	droppingFile = "closing-dropped.json" // the report that gives up missing entries
)

// Survivor is a node's part in a recovery. It serves one request at a time.
type Survivor struct {
	cfg         Config
	keys        datadir.Keys
	cluster     string
	log         *slog.Logger
	store       *store.Store
	fsm         *fsm.FSM
	path        *raftpath.Path
	finality    *finality.Service
	peers       *peerBook
	signers     *signers
	missingBase func() uint64

	mu    sync.Mutex
	waits recordWaits
}

// NewSurvivor takes a connected core. Make only one for each, because its lock keeps the requests apart.
func NewSurvivor(n *Core) *Survivor {
	return &Survivor{
		cfg: n.cfg, keys: n.keys, cluster: n.cluster, log: n.log, store: n.store, fsm: n.fsm,
		path: n.path, finality: n.finality, peers: n.peers, signers: n.signers, missingBase: n.MissingBase,
	}
}

// CheckReported refuses unless this node has made a report. It is cheap, so it can precede the reading of a record.
func (s *Survivor) CheckReported() error {
	if !s.hasReported() {
		return notSurvivor()
	}
	return nil
}

// ApplyRecord checks the text of a recovery's record and applies it.
func (s *Survivor) ApplyRecord(ctx context.Context, text []byte) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.waits.context(), cancel)()
	s.mu.Lock()
	defer s.mu.Unlock()
	record, err := recovery.Parse(text)
	if err != nil {
		return err
	}
	return s.apply(ctx, record)
}

// CloseEpoch has the node sign its last statement in the epoch.
func (s *Survivor) CloseEpoch(ctx context.Context, dropMissing bool) (*recovery.Report, error) {
	answering, err := s.otherVoters(ctx, dropMissing)
	if err != nil {
		return nil, err
	}
	if dropMissing {
		defer s.waits.suspend()()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	able := answering
	if dropMissing && s.missingBase() > 0 { // judged under the lock, because a record may have brought the base
		able = nil
	}
	promise, err := s.finality.CloseEpoch(able)
	if err == nil && dropMissing {
		promise, err = s.finality.HeldPromise()
	}
	if err != nil {
		return nil, err
	}
	r, err := s.reportOf(promise, dropMissing)
	if err != nil {
		return nil, err
	}
	if a := s.finality.Attested(); a != nil {
		r.Checkpoint = a.Note()
	}
	r.Answering = answering
	return r, nil
}

// storedReport reads this node's report from a file; nil if that is missing, damaged or of another epoch.
func (s *Survivor) storedReport(file string, epoch uint64) *recovery.Report {
	text, _ := os.ReadFile(s.cfg.path(file))
	r, err := recovery.ParseReport(text)
	if err != nil || r.Epoch.Cluster != s.cluster || r.Epoch.Number != epoch || r.Closing.Node != s.keys.ID() {
		return nil
	}
	return r
}

// reportOf returns the stored report of a promise, or makes one. A report that gives up missing
// entries replaces the ordinary one for the rest of the epoch.
func (s *Survivor) reportOf(promise finality.Promise, dropMissing bool) (*recovery.Report, error) {
	file := droppingFile
	r := s.storedReport(file, promise.Epoch)
	if !dropMissing {
		if r != nil {
			return r, nil
		}
		file = closingFile
		r = s.storedReport(file, promise.Epoch)
	}
	if r != nil && r.Closing.Promise == promise.Signature {
		return r, nil
	}
	return s.newReport(promise, file)
}

// otherVoters returns the other voters that answer. It refuses if they are a quorum, unless the
// caller gives up a missing base: voters that lack it answer, but cannot attest.
func (s *Survivor) otherVoters(ctx context.Context, dropMissing bool) ([]string, error) {
	if dropMissing && s.missingBase() > 0 {
		return s.signers.answeringVoters(), nil
	}
	return s.missQuorum(ctx)
}

// missQuorum asks the other voters for one election timeout, because closing cannot be
// undone. It returns those that answered, or refuses once they are a quorum.
func (s *Survivor) missQuorum(ctx context.Context) (answering []string, err error) {
	for began := time.Now(); ; {
		last := time.Since(began) > s.cfg.election()
		answering = append(answering, s.signers.answeringVoters()...)
		slices.Sort(answering)
		answering = slices.Compact(answering)
		if err := s.finality.MayClose(answering); err != nil || last {
			return answering, err
		}
		if err := sleep.For(ctx, s.cfg.election()/4); err != nil {
			return nil, err
		}
	}
}

// newReport makes the key for the next epoch, and stores the report before anybody sees it.
func (s *Survivor) newReport(promise finality.Promise, file string) (*recovery.Report, error) {
	r := &recovery.Report{V: recovery.Version, Certificate: promise.Certificate}
	r.Closing = recovery.Closing{Node: s.keys.ID(), Highest: signing.ClaimOf(promise.Certificate, promise.Head), Promise: promise.Signature}
	err := s.store.ViewFinal(func(tx machine.Tx) (err error) {
		head, err := fsm.ReadHead(tx)
		if err != nil {
			return err
		}
		stored, _, err := fsm.CheckpointAt(tx, head.Seq)
		if err != nil {
			return err
		}
		r.Closing.Stored, r.Closing.Stamp = attest.Head{Size: stored.Size, Root: stored.Root}, max(head.Stamp, s.cfg.now())
		r.Epoch, _, err = s.epochIn(tx, promise.Epoch)
		return err
	})
	if err != nil {
		return nil, err
	}
	key, err := bftpath.NewAttestKey(rand.Reader, s.cfg.path(datadir.AttestDir))
	if err != nil {
		return nil, err
	}
	r.Closing.AttestKey = key.X()
	if err := r.Closing.Sign(r.Epoch, s.keys.Identity); err != nil {
		return nil, err
	}
	return r, disk.Replace(s.cfg.path(file), r.Encode())
}

// epochIn reads an epoch's voters, and the hash of the recovery that opened it, if one did.
// An epoch that has not begun has no voters.
func (s *Survivor) epochIn(tx machine.Tx, number uint64) (e recovery.Epoch, openedBy string, err error) {
	own, _, err := s.fsm.View(tx, membership.Name)
	if err != nil {
		return e, "", err
	}
	o, _, err := membership.Opened(own, number)
	e = recovery.Epoch{Cluster: s.cluster, Number: number}
	for _, v := range o.Voters {
		e.Voters = append(e.Voters, recovery.Voter{Node: v.Node, Operator: v.Operator, AttestKey: v.AttestKey})
	}
	return e, o.Recovery, err
}

func (s *Survivor) hasReported() bool {
	return slices.ContainsFunc([]string{closingFile, droppingFile}, func(file string) bool {
		_, err := os.Stat(s.cfg.path(file))
		return !errors.Is(err, fs.ErrNotExist)
	})
}

func notSurvivor() error {
	return machine.Refuse(recovery.CodeBad, "apply it at the survivors that it lists; observers follow by themselves", "the record has no report of this node")
}

// apply brings the log to the record's base and appends its entry, unless that is there.
func (s *Survivor) apply(ctx context.Context, r *recovery.Record) error {
	var done bool
	err := s.store.ViewFinal(func(tx machine.Tx) (err error) {
		done, err = s.checkRecord(tx, r)
		return err
	})
	if err != nil || done {
		return err
	}
	action, err := r.Action()
	if err != nil {
		return err
	}
	encode, err := encoder(s.cluster)
	if err != nil {
		return err
	}
	entry := encode(0, r.Epoch.Number, r.Stamp(), [][]byte{action})
	g := raftpath.Group{Epoch: r.Epoch.Number, Size: r.Base().Size, Root: r.Base().Root, Holders: s.peers.peersToAsk()}
	s.log.Warn("applying a recovery", "recovery", r.Hash(), "log_size", g.Size, "lost", r.Lost(), "minority", r.Minority())
	err = s.finality.Recover(ctx, func(ctx context.Context) error {
		return s.path.Force(ctx, g, entry, func(after machine.Tx) error { return s.checkOpened(after, r) })
	})
	if err != nil && ctx.Err() != nil {
		s.log.Error("the recovery is not applied: no running member has sent the entries up to its base", "log_size", g.Size)
		return machine.Refuse(api.CodeTimeout,
			"start all survivors, and run the command again; if no node has the entries, see "+MissingBaseHelp,
			"this node lacks entries up to the record's base")
	}
	return err
}

// checkRecord refuses a record that is not for this node as it stands, before anything is
// stopped. done reports that the state has it already.
func (s *Survivor) checkRecord(tx machine.Tx, r *recovery.Record) (done bool, err error) {
	closed, _, err := s.epochIn(tx, r.Epoch.Number)
	if err == nil {
		err = r.Check(closed)
	}
	if err != nil {
		return false, err
	}
	own, survives := r.Closing(s.keys.ID())
	if !survives {
		return false, notSurvivor()
	}
	next, openedBy, err := s.epochIn(tx, r.Epoch.Number+1)
	if err != nil || openedBy == r.Hash() {
		return true, err
	}
	if voters := s.finality.Voters(); openedBy != "" || voters == nil || voters.Epoch() != r.Epoch.Number {
		return false, machine.Refuse(recovery.CodeBad, "see `deliberd status`; if the cluster still lacks a quorum, begin again with `deliberd recover close`",
			"this node has entered epoch %d by another record or a change of voters", next.Number)
	}
	if last := s.storedReport(droppingFile, r.Epoch.Number); last != nil && last.Closing != own {
		// Otherwise whoever holds the missing entries could apply the earlier record here, and split the survivors.
		return false, machine.Refuse(recovery.CodeBad, "make the record from the survivors' latest reports",
			"this node has replaced its report in the record by `deliberd recover close --drop-missing`")
	}
	head, err := fsm.ReadHead(tx)
	if err != nil {
		return false, err
	}
	if ahead := time.Duration(r.Stamp()-max(head.Stamp, s.cfg.now())) * time.Millisecond; ahead > clockBound {
		return false, machine.Refuse(recovery.CodeBad, "correct the survivors' clocks; where one was ahead, delete closing*.json and repeat its `deliberd recover close`",
			"a report's timestamp is %s ahead of this node's clock", ahead.Round(time.Second))
	}
	for _, a := range r.Approvals { // the state at the base has the last word on the keys
		if err = s.checkApproval(tx, a); err == nil {
			break
		}
	}
	return false, err
}

// checkApproval refuses an approval whose key is not the operator's present one.
func (s *Survivor) checkApproval(tx machine.Tx, a recovery.Approval) error {
	err := s.fsm.Authenticate(tx, a.Operator, sign.Thumbprint(a.Key), func(sign.PublicKey) error { return nil }) // recovery.Parse has verified it
	if r, ok := machine.IsRefusal(err); ok {
		return machine.Refuse(r.Code, "have the operator run `deliberd recover sign` with its current key", "%s signed the record with a key that it does not hold", a.Operator)
	}
	return err
}

// checkOpened sees the state after the record's entry, which is dropped unless it was accepted.
func (s *Survivor) checkOpened(tx machine.Tx, r *recovery.Record) error {
	if _, openedBy, err := s.epochIn(tx, r.Epoch.Number+1); err != nil || openedBy == r.Hash() {
		return err
	}
	for _, a := range r.Approvals {
		if err := s.checkApproval(tx, a); err != nil {
			return err
		}
	}
	return machine.Refuse(recovery.CodeBad, "compare the survivors' logs and clocks, and make the record without the report that differs",
		"the state machine refuses the record: a report names another log, a used key or a wrong time")
}
