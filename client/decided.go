package client

// The queue of a program's requests that are decided and not finished. It reads the lists of more nodes than may be
// Byzantine, and limits what a false list can cost.

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/service/callform"
	"github.com/deliberd/deliberd/internal/service/changes"
	"github.com/deliberd/deliberd/machine"
)

const (
	fullPage       = 100              // rows of gate.requests
	shortPagesTime = 10 * time.Second // for all pages of one list that are not full
)

// Decided yields each request for one of the tools that is decided and has no reported result: as soon as it is
// decided, and again after every while that holds. With an every of 0 it ends after one pass, and otherwise with ctx.
//
// Each worker gets every request, so expect already_started from [Handle.Run]. When the loop moves on from a refused
// or withdrawn request, that is reported as [NotRun].
//
// An error comes without a handle. It is about an outage, or a request that cannot be proven or for which the policy
// errs, and the sequence continues. Only a mistake in the parameters or the client's options ends it.
func (c *Client) Decided(ctx context.Context, policy Policy, every time.Duration, tools ...string) iter.Seq2[*Handle, error] {
	return func(yield func(*Handle, error) bool) {
		err := c.checkVerifier()
		if len(tools) == 0 || len(tools) > 256 || slices.Contains(tools, "") || every < 0 {
			err = failure(machine.CodeMalformed, `give a tool such as "refund"`,
				"the tools are not 1 to 256 names, or every is negative")
		}
		if err != nil {
			yield(nil, err)
			return
		}
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		q := queue{c: c, policy: policy, tools: tools, every: every, due: map[takeover.RequestBody]time.Time{}}
		q.yield = func(h *Handle, err error) {
			if ctx.Err() == nil && !yield(h, err) {
				cancel()
			}
		}
		if every == 0 {
			q.pass(ctx)
			return
		}
		w := c.watch(func(Record) bool { return true })
		defer w.stop()
		for ctx.Err() == nil {
			w.sleep(ctx, q.pass(ctx))
		}
	}
}

// queue is one loop over [Client.Decided].
type queue struct {
	c      *Client
	policy Policy
	tools  []string
	every  time.Duration
	yield  func(*Handle, error) // ends the context if the loop wants no more

	due  map[takeover.RequestBody]time.Time // when to deliver a request again
	seen map[takeover.RequestBody]bool      // in this pass
}

// pass delivers what is due, and returns the time until the next delivery.
func (q *queue) pass(ctx context.Context) time.Duration {
	q.seen = map[takeover.RequestBody]bool{}
	var err error
	lists, to := 0, q.c.route()
	for range q.c.endpoints {
		if err = q.readList(ctx, to); ctx.Err() != nil {
			return 0
		} else if err != nil {
			q.c.leave(to.at)
		} else if lists++; lists == q.c.witnesses() {
			break
		}
		to = &route{at: to.at + 1, once: true}
	}
	if lists == 0 {
		q.yield(nil, err)
		return changes.FirstPoll
	}
	next := q.every
	for name, due := range q.due {
		if q.seen[name] {
			next = min(next, time.Until(due))
		} else {
			delete(q.due, name)
		}
	}
	return next
}

// readList delivers from one node's list, until that ends or has used up its budget.
func (q *queue) readList(ctx context.Context, to *route) error {
	faulty := unproven("a node's list of the decided requests is false, or too slow")
	params, stale := takeover.RequestsParams{Tools: q.tools}, 0
	for waited := time.Duration(0); waited < shortPagesTime; to.once = true {
		var page takeover.RequestList
		began := time.Now()
		if err := q.c.query(ctx, to, string(takeover.QueryRequests), params, &page, nil); err != nil {
			return err
		}
		if len(page.Requests) < fullPage {
			waited += max(time.Since(began), shortPagesTime/100)
		}
		if !ascends(params.After, page) {
			return faulty
		}
		for _, row := range page.Requests {
			name := takeover.RequestBody{ID: row.ID, CallSHA256: row.CallSHA256}
			early := q.seen[name] || time.Now().Before(q.due[name])
			if q.seen[name] = true; early {
				continue
			}
			switch queued, err := q.deliver(ctx, row); {
			case err != nil:
				delete(q.seen, name) // the next node's list gets its chance
				return err
			case queued: // meanwhile, other workers may have finished the rest of the page
				q.due[name], stale = time.Now().Add(q.every), max(stale-fullPage, 0)
			case stale == 2*fullPage:
				return faulty
			default:
				delete(q.due, name)
				stale++
			}
		}
		if params.After = page.Next; page.Next == "" {
			return nil
		}
	}
	return faulty
}

// ascends reports whether a page continues a list after an id.
func ascends(after string, page takeover.RequestList) bool {
	last := after
	for _, row := range page.Requests {
		if row.ID <= last {
			return false
		}
		last = row.ID
	}
	return page.Next == "" || page.Next >= last && page.Next > after
}

// deliver reads a listed request again, because another worker may have finished it while this one was busy.
// It errs if the rest of the list is not worth reading.
func (q *queue) deliver(ctx context.Context, row takeover.Request) (queued bool, _ error) {
	isQueued := func(r takeover.Request) bool {
		return r.CallSHA256 == row.CallSHA256 && !r.Finished && r.Status != takeover.Pending
	}
	all, err := q.c.readRequest(ctx, row.ID)
	if err != nil || !slices.ContainsFunc(all, isQueued) {
		return false, err
	}
	r, err := q.c.proveNewest(ctx, row.ID, all, record{})
	switch code := CodeOf(err); {
	case api.Unavailable(code):
		return false, err
	case err == nil && isQueued(r.Request) && slices.Contains(q.tools, r.call.Tool):
		err = q.handOver(ctx, r)
	case err == nil, code == machine.CodeNotFound:
		return false, nil
	case q.finishErased(ctx, row):
		return true, nil
	}
	if err != nil { // one request must not hide the others
		q.yield(nil, fmt.Errorf("the request %q is passed over: %w", row.ID, err))
	}
	return true, ctx.Err()
}

// handOver yields a request. Once the program has seen a refused one, it is done with. A voided one may have run.
func (q *queue) handOver(ctx context.Context, r record) error {
	h, err := q.c.handle(ctx, r, callform.Of(r.call), q.policy)
	if err != nil {
		return err
	}
	q.yield(new(*h), nil) // a copy, which the program may pass to another goroutine
	refused := !r.Permits() || CodeOf(h.verdict.shortfall) == approval.CodeEmergency
	if refused && r.Result == "" && ctx.Err() == nil {
		_ = h.Report(ctx, NotRun) // it comes again, unless another process has finished it or asked again
	}
	return nil
}

// finishErased finishes a refused request whose round is erased, and so has no proofs. The refusal of a report on
// no call changes nothing, and proves the record instead.
func (q *queue) finishErased(ctx context.Context, row takeover.Request) bool {
	refused := func(r takeover.Request) bool {
		return r.Subject == row.Subject && !r.Unused() && r.Result == ""
	}
	if _, err := q.c.timelines(ctx, row.Subject); CodeOf(err) != archive.CodeErased || !refused(row) {
		return false
	}
	report := takeover.FinishBody{Result: takeover.NotRun, Unstarted: true}
	report.ID, report.CallSHA256 = row.ID, noCall
	_, _, err := Do(ctx, q.c, takeover.KindFinish, report)
	if r, ok := attestedIn(err); ok && refused(r) {
		report.CallSHA256 = r.CallSHA256
		_, _, err = Do(ctx, q.c, takeover.KindFinish, report)
	}
	return err == nil
}
