package panel

import (
	"context"
	"strings"

	"github.com/deliberd/deliberd/agent"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// Measurement is the answer that a command such as a test run has printed. An evaluator with a key of its own
// signs it. The models are not told, so that their answers stay independent of it.
type Measurement struct {
	Evaluator string        `json:"evaluator"`
	Answer    string        `json:"answer,omitempty"`  // empty: inconclusive
	HeldBy    []string      `json:"held_by"`           // the models that hold it
	Output    string        `json:"output,omitempty"`  // the end of the command's standard error
	Failure   *client.Error `json:"failure,omitempty"` // why it is inconclusive

	silent bool // the command has succeeded, and printed nothing
}

const evaluatorPrefix = "measure:"

// evaluator is the ID of the asker's evaluator. Askers in one cluster do not share keys.
func (t terms) evaluator() string { return agentID(evaluatorPrefix+"ask", "://"+t.asker) }

// measure runs [Rules.Measure]; nil if there is none.
func (p *Panel) measure(ctx context.Context, q Question) *Measurement {
	if p.rules.Measure == "" {
		return nil
	}
	line := command(p.rules.Measure)
	p.tell("Measuring with %s", line.name())
	late := machine.Refuse(agent.CodeCommandFailed, "", "no result within the --model-timeout of %s", p.rules.Timeout)
	ctx, cancel := context.WithTimeoutCause(ctx, p.rules.Timeout, late)
	defer cancel()
	out, stderr, err := agent.Shell{Line: string(line), MaxOutput: maxAnswer}.Run(ctx, strings.NewReader(""))
	r := reader{Question: q, redact: func(text string) string { return line.Redact(p.redact(text)) }}
	m := &Measurement{Evaluator: p.terms.evaluator(), HeldBy: []string{}, Output: cut(r.clean(lastWords(stderr, 1500)), 3000)}
	answer := r.clean(string(out))
	m.silent = err == nil && answer == ""
	if m.silent {
		err = unreadable("the command printed no answer")
	}
	if err == nil {
		m.Answer, err = r.allowed(Statement{Answer: answer})
	}
	if err != nil {
		m.Failure = p.failure(err)
		m.Failure.Fix = "have it print only the answer and exit with 0, as in: make test >&2 || echo no"
		if m.silent {
			m.Failure.Fix = ""
		}
		p.tell("  inconclusive: %s", m.Failure.Message)
	}
	return m
}

// measuredHolders are the models that hold the measured answer, in any wording that counts as it.
func (q Question) measuredHolders(accounts []*Account) []*Account {
	if q.measured == nil || q.measured.Answer == "" {
		return nil
	}
	group := where(answered(accounts), func(a *Account) bool {
		sameNumber := a.Last().value != "" && a.Last().value == exactValue(q.measured.Answer)
		return sameNumber || q.names(q.measured.Answer, a.Answer, accounts)
	})
	if len(holders(group)) != 1 {
		return nil
	}
	return group
}

// measured has the evaluator sign the measurement.
func (r *recording) measured(ctx context.Context) error {
	m := r.result.Measurement
	if m == nil {
		return nil
	}
	for _, a := range r.result.question.measuredHolders(r.accounts) {
		m.Answer, m.HeldBy = a.Answer, append(m.HeldBy, a.Model)
	}
	// The line itself may hold a secret.
	body := deliberatic.MeasureBody{Round: r.round.ID, Text: "Measured with " + command(r.panel.rules.Measure).name()}
	if m.Failure == nil {
		body.Answer = vote{text: m.Answer}.position()
	} else {
		body.Text += ", inconclusive: " + cut(m.Failure.Message, 500)
	}
	body.Text = strings.TrimSpace(body.Text + ".\n" + m.Output)
	_, _, err := client.Do(ctx, r.as[m.Evaluator], deliberatic.KindMeasure, body)
	return err
}
