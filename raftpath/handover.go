package raftpath

import (
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// rest is a pause in which a leader proposes nothing.
type rest struct {
	begun  chan struct{} // closed when nothing proposed here is under way
	resume chan bool     // false: there is another leader
}

// HandOver has another voter lead, if this node does, and returns when it
// does: for a planned stop, after which the others would otherwise wait for an
// election time-out. What this node has taken is ordered first; what comes
// meanwhile goes to the successor. It errs when ctx ends before, and this node
// then goes on leading. A fixed leader resigns: see [Path.Resign].
func (p *Path) HandOver(ctx context.Context) error {
	return p.handOver(ctx, false, func(s wire.Standing) bool { return s.Raft })
}

// StepDown is [Path.HandOver] for a node that stays as a follower, and so still counts for the majority.
func (p *Path) StepDown(ctx context.Context) error {
	return p.handOver(ctx, true, wire.Standing.HasRoom)
}

// handOver is HandOver to a voter that may succeed. stays says that this node then follows.
func (p *Path) handOver(ctx context.Context, stays bool, may func(wire.Standing) bool) error {
	return p.stepAside(ctx, func(x *run, term uint64) error {
		if x.fixedLeader() != "" {
			return x.resign(ctx, stays)
		}
		return x.succession(ctx, term, may)
	})
}

// stepAside calls replace while this node leads and rests. After an error it proposes again.
func (p *Path) stepAside(ctx context.Context, replace func(x *run, term uint64) error) error {
	x := p.running()
	if x == nil {
		return nil
	}
	term, ok := x.leads()
	if !ok || len(x.group.Voters) < 2 {
		return nil
	}
	r := rest{make(chan struct{}), make(chan bool, 1)}
	select {
	case x.rests <- r:
	case <-x.quit:
		return wire.ErrStopped
	case <-ctx.Done():
		return ctx.Err()
	}
	var err error
	select {
	case <-r.begun:
		err = replace(x, term)
	case <-ctx.Done(): // an entry cannot commit, as when the other voters' disks are full
		err = ctx.Err()
	}
	r.resume <- err != nil
	return err
}

// succession finds a successor, tells the voters of it, and waits until it leads.
func (x *run) succession(ctx context.Context, term uint64, may func(wire.Standing) bool) error {
	heir, err := x.heir(ctx, may)
	if err != nil {
		return err
	}
	x.log.Info("handing leadership over", "to", heir, "term", term)
	if err := x.t.Guard.HandOver(x.id, heir, term); err != nil {
		return err
	}
	request := binary.BigEndian.AppendUint64([]byte{wire.AskSucceed}, term)
	request = append(append(request, x.t.Tag[:]...), heir...)
	// The successor is told last: the others must know when it asks for their votes.
	others := slices.DeleteFunc(x.otherVoters(), func(id string) bool { return id == heir })
	told := make(chan struct{}, len(others))
	for _, id := range others {
		go func() {
			x.tell(ctx, id, request)
			told <- struct{}{}
		}()
	}
	for range min(len(others), len(others)/2+1) { // a slow one is not waited for
		<-told
	}
	x.tell(ctx, heir, request)
	poll := time.NewTicker(time.Millisecond)
	defer poll.Stop()
	for {
		if leader := x.leader(); leader != "" && leader != x.id {
			return nil
		}
		select {
		case <-poll.C:
		case <-x.quit:
			return wire.ErrStopped
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (x *run) tell(ctx context.Context, id string, request []byte) {
	if _, err := x.cfg.Host.Call(ctx, id, p2p.Forward, request); err != nil {
		x.log.Warn("handing leadership over", "told", id, "err", err)
	}
}

// heir is the first voter that may succeed and whose log is as long as this node's.
func (x *run) heir(ctx context.Context, may func(wire.Standing) bool) (string, error) {
	for {
		found := make(chan string, len(x.group.Voters))
		asked, silent := 0, 0
		for _, id := range x.otherVoters() {
			if x.shuns(id) {
				continue
			}
			asked++
			go func() {
				s, err := x.owner.StandingOf(id)
				switch {
				case err != nil:
					found <- ""
				case may(s) && s.Group == x.t.Tag && s.Last >= x.r.LastIndex():
					found <- id
				default:
					found <- x.id // not yet
				}
			}()
		}
		for range asked {
			select {
			case id := <-found:
				switch id {
				case "":
					silent++
				case x.id:
				default:
					return id, nil
				}
			case <-ctx.Done():
				return "", ctx.Err()
			}
		}
		if silent == asked {
			return "", machine.Refuse(CodeNoLeader, "", "no other voter answers")
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-x.quit:
			return "", wire.ErrStopped
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
}

// serveSucceed hears from the leader who shall succeed it. The successor
// stands for election at once, as after a time-out.
func (p *Path) serveSucceed(from string, body []byte) ([]byte, error) {
	r := wire.NewReader(body)
	term := r.Position()
	x, err := p.inGroup(r)
	if err != nil {
		return nil, err
	}
	heir := string(r.Rest)
	if err := x.t.Guard.HandOver(from, heir, term); err != nil {
		return nil, err
	}
	if heir != p.id {
		return nil, nil
	}
	return nil, x.standNow(from)
}
