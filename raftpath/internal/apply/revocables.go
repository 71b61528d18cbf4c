package apply

import (
	"slices"
	"sort"
	"sync"

	"github.com/deliberd/deliberd/internal/sys/waitlock"
)

// The outcome of each entry is kept until it is final, because callers hear of it at each stage.

// applied is an entry's outcome, the size of the decision log after it, and its text.
type applied struct {
	Outcome
	size  uint64
	entry []byte
}

// revocables are the applied entries that are not final.
type revocables struct {
	changing waitlock.Mutex // one finalization or revocation at a time, with its callback
	ordering waitlock.Mutex // the same for State.Order and a revocation; taken after changing

	mu    sync.Mutex
	list  []applied // ascending
	bytes int       // of the entries in list
}

func (r *revocables) add(batch []applied) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = append(r.list, batch...)
	for i := range batch {
		r.bytes += len(batch[i].entry)
	}
}

func (r *revocables) usage() Usage {
	r.mu.Lock()
	defer r.mu.Unlock()
	return Usage{len(r.list), r.bytes}
}

// within is the last of them that ends within size leaves; 0: none.
func (r *revocables) within(size uint64) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := sort.Search(len(r.list), func(i int) bool { return r.list[i].size > size }); n > 0 {
		return r.list[n-1].Seq
	}
	return 0
}

// between returns those after one entry and up to another.
func (r *revocables) between(after, upTo uint64) (outcomes []Outcome, entries [][]byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := sort.Search(len(r.list), func(i int) bool {
		return r.list[i].Seq > after
	}); i < len(r.list) && r.list[i].Seq <= upTo; i++ {
		outcomes, entries = append(outcomes, r.list[i].Outcome), append(entries, r.list[i].entry)
	}
	return outcomes, entries
}

// take removes and returns those up to seq.
func (r *revocables) take(seq uint64) (out []Outcome) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.list) > 0 && r.list[0].Seq <= seq {
		out, r.bytes = append(out, r.list[0].Outcome), r.bytes-len(r.list[0].entry)
		r.list[0], r.list = applied{}, r.list[1:]
	}
	return out
}

func (r *revocables) dropAfter(seq uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = slices.DeleteFunc(r.list, func(a applied) bool { return a.Seq > seq })
	r.bytes = 0
	for i := range r.list {
		r.bytes += len(r.list[i].entry)
	}
}
