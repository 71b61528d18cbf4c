// A node that starts from a snapshot lacks the earlier archive files, and fetches each once. A file that its operator
// moves away afterwards stays away.

package core

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/machine"
)

const (
	// archiveProtocol requests `segment:u64 offset:u64`, and responds with a piece of that file.
	archiveProtocol = "archive"
	archivePiece    = 1 << 20
	// fetchAgain is the pause after a member that may have a file did not respond.
	fetchAgain = 10 * time.Second
	// fetchAtOnce bounds the files that are fetched before the next purge may run.
	fetchAtOnce = 64
	// fetchFor bounds that time too, but for the file in progress.
	fetchFor = 10 * time.Second
	// usualArchive bounds a copy, compressed or not, because the log has no file's size. Only a
	// very large decision makes a file larger.
	usualArchive = 16 << 20
	// settleAfter is how long a node waits for silent voters once f+1 have answered, and fewer had the file.
	settleAfter = time.Hour
)

// fetchedKey holds, in the store's local space, up to which segment the node has had or sought all.
const fetchedKey = "archives/fetched"

func (r *retainer) fetchArchives(ctx context.Context, st retention.State) error {
	if st.Segments == 0 || time.Now().Before(r.fetchAfter) {
		return nil
	}
	var before uint64
	err := r.store.Local(func(tx machine.Tx) error {
		_, err := machine.Read(tx, fetchedKey, &before)
		return err
	})
	if err == nil && before < st.Segments {
		err = r.store.Flush(ctx) // which writes the files of this node's own segments
	}
	done, began := before, time.Now()
	for err == nil && done < min(st.Segments, before+fetchAtOnce) && time.Since(began) < fetchFor {
		if err = r.fetchArchive(ctx, done+1); err == nil {
			done++
		}
	}
	if err != nil {
		r.fetchAfter = time.Now().Add(fetchAgain)
	}
	if done == before {
		return err
	}
	return errors.Join(err, r.store.UpdateLocal(func(tx machine.Tx) error { return machine.Save(tx, fetchedKey, done) }))
}

// fetchArchive merges f+1 voters' copies, since a member can leave texts out as if they were
// erased. It gives up a file that no member has.
func (r *retainer) fetchArchive(ctx context.Context, number uint64) error {
	logged, erasures, err := r.archives.logged(number)
	if err != nil {
		return err
	} else if _, err := r.archives.Piece(*logged, erasures, 0, 0); err == nil {
		return nil // this node has it
	}
	voters, members := r.peers.current().Voters, r.peers.peersToAsk()
	c := gatherCopies(voters, members, func(member string, limit int) (*archivefile.File, error) {
		return r.download(ctx, member, logged.Archived, limit)
	})
	if r.soughtSegment != number {
		r.soughtSegment, r.soughtSince = number, time.Now()
	}
	if !c.settled(time.Since(r.soughtSince)) {
		return fmt.Errorf("archive file %d: %w", number, c.failures)
	} else if c.merged == nil {
		r.log.Warn("no member has an archive file, so this node cannot serve its decisions", "segment", number)
		return nil
	}
	c.merged.Erase(erasures) // which its senders may not have purged yet
	return r.archives.Spool(c.merged.Segment.Encode())
}

// archiveCopies is what the members have answered when asked for one archive file.
type archiveCopies struct {
	faults   int // voters that may be Byzantine
	merged   *archivefile.File
	failures error

	// How many voters:
	sent, lacking, failed, oversized int
}

type downloader func(member string, limit int) (*archivefile.File, error)

// gatherCopies asks the members in turn. It takes a file above usualArchive only if more than f
// voters have one, or nobody has a smaller one.
func gatherCopies(voters, members []string, download downloader) (c archiveCopies) {
	for _, limit := range []int{usualArchive, archivefile.MaxSize} {
		c = archiveCopies{faults: (len(voters) - 1) / 3}
		for i := 0; i < len(members) && c.sent <= c.faults; i++ {
			f, err := download(members[i], limit)
			c.count(members[i], slices.Contains(voters, members[i]), f, err)
		}
		if c.oversized <= c.faults && (c.merged != nil || !errors.Is(c.failures, archivefile.ErrTooLarge)) {
			break
		}
	}
	return c
}

func (c *archiveCopies) count(member string, voter bool, f *archivefile.File, err error) {
	weight := 0
	if voter {
		weight = 1
	}
	if refusal, ok := machine.IsRefusal(err); ok && refusal.Code == machine.CodeNotFound {
		c.lacking += weight
	} else if err != nil {
		c.failed, c.failures = c.failed+weight, errors.Join(c.failures, fmt.Errorf("from %s: %w", health.Short(member), err))
		if errors.Is(err, archivefile.ErrTooLarge) {
			c.oversized += weight
		}
	} else {
		c.merged = cmp.Or(c.merged, f)
		c.merged.Complete(f)
		c.sent += weight
	}
}

// settled reports whether to stop asking, after so long.
func (c *archiveCopies) settled(sought time.Duration) bool {
	if c.merged == nil {
		return c.failures == nil
	}
	return c.sent > c.faults || c.failed == 0 || c.sent+c.lacking > c.faults && sought > settleAfter
}

// download allows a member fetchAgain, and four seconds for each piece that it has sent.
func (r *retainer) download(ctx context.Context, member string, logged archive.Archived, limit int) (*archivefile.File, error) {
	var text []byte
	for more, deadline := true, time.Now().Add(fetchAgain); more; deadline = deadline.Add(4 * time.Second) {
		request := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, logged.Segment), uint64(len(text)))
		within, cancel := context.WithDeadline(ctx, deadline)
		piece, err := r.host.Call(within, member, archiveProtocol, request)
		cancel()
		if err != nil {
			return nil, err
		} else if len(text)+len(piece) > limit {
			return nil, archivefile.ErrTooLarge
		}
		text, more = append(text, piece...), len(piece) == archivePiece
	}
	return archivefile.ReadLogged(bytes.NewReader(text), logged, limit)
}
