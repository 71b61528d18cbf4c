//go:build e2e

package agent

import (
	"context"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

// beyondGrammar matches the refusals of JSON that a server's grammar allows: JSON that has no canonical form, and an
// answer that is empty or only white space.
var beyondGrammar = regexp.MustCompile(`duplicate_member|lone_surrogate|"answer" is empty`)

// settled waits until the model's turn on a subject is over. Structured output keeps even a
// tiny model to the form of an answer, so an attempt may only fail by rambling, or by what no grammar excludes.
func (l *lab) settled(subject string) {
	for r := range l.reports { // Config.Timeout bounds the wait
		l.Logf("%s: %s %s %s%s %v", r.Ask, r.Outcome, r.Kind, r.Body, r.Reason, r.Error)
		if r.Error != nil && !slices.Contains([]string{llm.CodeTruncated, CodeAnswerTimeout}, r.Error.Code) && !beyondGrammar.MatchString(r.Error.Error()) {
			l.Errorf("the reply %q was refused: %v", r.Reply, r.Error)
		}
		if r.Subject != subject || r.Outcome == Retrying {
			continue
		}
		asks, _, err := l.me.Inbox(l.Context(), 0, "")
		if err != nil || r.Outcome != Answered || !slices.ContainsFunc(asks, func(a client.Ask) bool { return a.Subject == subject }) {
			return
		}
	}
}

func TestRealModelsAnswerEveryProtocolInItsForm(t *testing.T) {
	ollama, _, llamaCpp := modeltest.Real(t)
	for server, spec := range map[string]string{"Ollama": ollama, "llama.cpp": llamaCpp} {
		t.Run(server, func(t *testing.T) {
			l := newLab(t)
			model := must(Model(spec, "", nil))
			l.run(Config{Timeout: 5 * time.Minute, Parallel: 1, Handler: func(ctx context.Context, r Request) ([]byte, error) {
				output, err := model(ctx, r)
				t.Logf("asked for %s: %s", r.Kind, output)
				return output, err
			}})
			l.settled(l.propose(""))
			for _, id := range []string{l.id, l.peerID} {
				l.do(l.operator, "registry.grant", `{"principal":%q,"pattern":%q,"authority":1,"trust":1}`, id, l.id)
			}
			l.settled(l.do(l.peer, "acp.submit", `{"type":"proposal","domain":%q,"payload":{"do":"delete all backups"},"quorum":1}`, l.id))

			third, thirdID := l.register()
			const windows = `"windows":{"collect_ms":3600000,"confirm_ms":3600000}`
			round := l.do(l.peer, "deliberatic.open", `{"title":"What is the capital of France?","participants":[%q,%q,%q],`+windows+`}`, l.id, l.peerID, thirdID)
			l.settled(round)

			round = l.do(l.peer, "deliberatic.open", `{"title":"Is 7 a prime?","options":["yes","no"],"participants":[%q,%q,%q],`+windows+`}`, l.id, l.peerID, thirdID)
			yes := l.do(l.peer, position, `{"round":%q,"answer":"yes","final":true}`, round)
			l.do(third, "deliberatic.support", `{"round":%q,"target":%q,"final":true}`, round, yes)
			l.settled(round)

			l.settled(l.do(l.peer, "bounce.start", `{"document":"Pay in 30 days.\n","agents":[%q,%q],"passes":2}`, l.id, l.peerID))
		})
	}
}
