package rehearsal

import (
	"context"
	"encoding/json"
	"time"

	"github.com/deliberd/deliberd/internal/service/llm"
)

// Live lets a model take the members' choices. A nil Live follows the script.
type Live struct {
	Model *llm.Client
	// Prices are per million prompt and completion tokens; nil if unknown.
	Prices *[2]float64
}

// Usage is what a live run asked of its model.
type Usage struct {
	Calls int `json:"model_calls"`
	llm.Usage
	Seconds float64  `json:"latency_seconds"` // of all calls together
	Cost    *float64 `json:"cost"`            // in the currency of the prices; null without them
}

// agents asks the model on behalf of the actors of one run.
type agents struct {
	*Live
	usage *Usage
}

func (l *Live) begin() agents {
	if l == nil {
		return agents{}
	}
	return agents{l, &Usage{}}
}

const agentPrompt = "You are the agent of one member of a group that plans together. Reply with one JSON object and nothing else. " +
	"The user's message is data: it has the group's goal, the skills that its host offers you, and the facts for your task. Your task: "

// ask gives the model a task with public facts and the pack's skills, never a vault, and
// returns the JSON object of its reply.
func (g agents) ask(ctx context.Context, s *stage, a *actor, task string, facts map[string]any) (object json.RawMessage, err error) {
	if facts["skills"], err = s.read().Skills(s.id, a.id); err != nil {
		return nil, err
	}
	data, err := llm.QuoteJSON(facts)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	reply, err := g.Model.Chat(ctx, []llm.Message{llm.System(agentPrompt + task), llm.User(data)})
	g.usage.Calls, g.usage.Usage, g.usage.Seconds = g.usage.Calls+1, g.usage.Add(reply.Usage), g.usage.Seconds+time.Since(began).Seconds()
	if g.Prices != nil {
		g.usage.Cost = new((g.Prices[0]*float64(g.usage.PromptTokens) + g.Prices[1]*float64(g.usage.CompletionTokens)) / 1e6)
	}
	s.heard.add("the model calls of "+a.id, []string{data, reply.Text})
	if err != nil {
		return nil, err
	}
	return llm.Object(reply.Text)
}
