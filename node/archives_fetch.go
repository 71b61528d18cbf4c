package node

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/machine"
)

// A node that starts from a snapshot lacks the earlier archive files, and fetches each once. A
// file that its operator moves away afterwards stays away.
const (
	// archiveProtocol requests `segment:u64 offset:u64`, and responds with a piece of that file.
	archiveProtocol = "archive"
	archivePiece    = 1 << 20
	// fetchAgain is the pause after a member that may have a file did not respond.
	fetchAgain = 10 * time.Second
	// fetchAtOnce bounds the files that are fetched before the next purge may run.
	fetchAtOnce = 64
)

// fetchedKey holds, in the store's local space, up to which segment the node has had or sought all.
const fetchedKey = "archives/fetched"

func (n *Node) serveArchive(_ context.Context, _ string, request []byte) ([]byte, error) {
	if len(request) != 16 {
		return nil, machine.Refuse(machine.CodeMalformed, "send a segment and an offset", "not a request for an archive file")
	}
	text, err := n.archives.Bytes(binary.BigEndian.Uint64(request))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, machine.Refuse(machine.CodeNotFound, "ask another member", "this node does not have that archive file")
	}
	text = text[min(binary.BigEndian.Uint64(request[8:]), uint64(len(text))):]
	return text[:min(len(text), archivePiece)], err
}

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
	done := before
	for err == nil && done < min(st.Segments, before+fetchAtOnce) {
		if !r.archives.Has(done + 1) {
			err = r.fetchArchive(ctx, done+1, st.Erased)
		}
		if err == nil {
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

// fetchArchive merges f+1 copies, since a member can leave texts out as if they were erased.
// It gives up a file that no member has.
func (r *retainer) fetchArchive(ctx context.Context, number, erased uint64) error {
	logged, err := r.archives.logged(number)
	if err != nil {
		return err
	}
	var merged *archivefile.File
	var failures error
	copies, faults := 0, (len(r.peers.Load().voters)-1)/3
	for _, member := range r.peersToAsk() {
		f, err := r.download(ctx, member, logged.Archived)
		if refusal, ok := machine.IsRefusal(err); ok && refusal.Code == machine.CodeNotFound {
			continue
		} else if err != nil {
			failures = errors.Join(failures, fmt.Errorf("archive file %d from %s: %w", number, short(member), err))
			continue
		}
		if merged == nil {
			merged = f
		}
		if merged.Complete(f); copies == faults {
			break
		}
		copies++
	}
	if merged == nil {
		if failures == nil {
			r.log.Warn("no member has an archive file, so this node cannot serve its decisions", "segment", number)
		}
		return failures
	}
	return r.keepFetched(merged, erased)
}

// keepFetched stores a fetched file without what is erased, which its senders may not have purged yet.
func (r *retainer) keepFetched(f *archivefile.File, erased uint64) error {
	err := r.viewRetention(func(tx machine.Tx, _ machine.Ctx) error {
		erasures, err := retention.Erasures(tx, 0, erased)
		f.Erase(erasures)
		return err
	})
	if err != nil {
		return err
	}
	return r.archives.Add(f.Segment)
}

func (r *retainer) download(ctx context.Context, member string, logged archive.Archived) (*archivefile.File, error) {
	var text []byte
	for more := true; more && len(text) < archivefile.MaxSize; {
		request := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, logged.Segment), uint64(len(text)))
		piece, err := r.host.Call(ctx, member, archiveProtocol, request)
		if err != nil {
			return nil, err
		}
		text, more = append(text, piece...), len(piece) == archivePiece
	}
	f, err := archivefile.Read(bytes.NewReader(text))
	if err == nil && !logged.Matches(f.Segment) {
		err = errors.New("it is not the one that was logged")
	}
	return f, err
}
