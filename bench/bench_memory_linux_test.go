package bench

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/node/embedded"
)

var resolvedProposals = flag.Int("proposals", 10_000, "how many proposals BenchmarkResolvedProposals resolves")

// BenchmarkResolvedProposals has one node resolve proposals, each by one response, and
// list them all. It reports the process's resident memory, mapped files included,
// so it is to be run by itself:
//
//	go test ./bench -run '^$' -bench ResolvedProposals -benchtime 1x -proposals 1000000 -timeout 0
func BenchmarkResolvedProposals(b *testing.B) {
	const clients = 250
	for b.Loop() {
		s := startFixture(b, embedded.Config{Nodes: 1}, 3*time.Hour)
		s.register(1)
		s.liftQuota(embedded.OperatorID)
		s.liftQuota(s.agents[0].ID)
		together(clients, func(w int) {
			for i := w; i < *resolvedProposals && s.err() == nil; i += clients {
				id := s.submit(s.sign(s.author, "acp.submit", object{"type": "proposal", "domain": benchDomain, "quorum": 1, "payload": object{"n": i}})).ActionID
				s.submit(s.sign(s.agents[0], "acp.respond", object{"proposal_id": id, "response_type": "endorse", "confidence": 0.8}))
			}
		})
		b.ReportMetric(float64(s.countResolved()), "resolved")
		b.ReportMetric(memoryMiB(b, "VmHWM"), "peak-resident-MiB")
		b.ReportMetric(memoryMiB(b, "RssAnon"), "anonymous-MiB")
		files, _ := filepath.Glob(filepath.Join(s.dir, "*", "state.db"))
		state, err := os.Stat(files[0])
		if err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(state.Size()>>20), "state-file-MiB")
		if err := errors.Join(s.cluster.Kill(0), s.cluster.Revive(s.ctx, 0)); err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(memoryMiB(b, "VmHWM"), "restart-peak-MiB")
		b.ReportMetric(memoryMiB(b, "VmRSS"), "restarted-MiB")
		s.stop()
	}
}

func (s fixture) countResolved() (n int) {
	for params := (acp.ListParams{Status: acp.Resolved, Limit: acp.MaxPage}); ; {
		text, err := json.Marshal(params)
		if err == nil {
			text, err = s.leader.Query(s.ctx, "acp.list", s.author.ID, text, true)
		}
		var page acp.Page
		if err := errors.Join(err, json.Unmarshal(text, &page)); err != nil {
			s.b.Fatal(err)
		}
		n += len(page.Proposals)
		if params.After = page.Next; page.Next == "" {
			return n
		}
	}
}

// memoryMiB reads a field of /proc/self/status.
func memoryMiB(b *testing.B, field string) float64 {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		b.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(status), field+":")
	var kiB float64
	if _, err := fmt.Sscan(rest, &kiB); err != nil {
		b.Fatal(err)
	}
	return kiB / 1024
}
