package evidence

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
)

// outcomes checks that the log includes each reported outcome, after the decision and in order.
func (c *checker) outcomes() error {
	last := c.report.Leaf
	for i, l := range c.signed.Outcomes {
		got, err := c.leaf(l)
		if err != nil {
			return c.blame("outcomes", i, err)
		}
		var told deliberatic.Learned
		if round := c.account.Round.ID; got.Record.Type != deliberatic.LearnedEvent || got.Record.Subject != round || json.Unmarshal(got.Record.Data, &told) != nil {
			return c.blame("outcomes", i, fmt.Errorf("it is not an outcome of round %s", round))
		}
		if got.Record.Index <= last {
			return c.blame("outcomes", i, errors.New("it is repeated or out of order"))
		}
		last = got.Record.Index
		c.report.Outcomes = append(c.report.Outcomes, told)
		c.report.Vindicated = append(c.report.Vindicated, told.Vindicated...)
	}
	slices.Sort(c.report.Vindicated)
	return nil
}

// DissentStatus is what the reported outcomes say of a dissenter.
func (r *Report) DissentStatus(agent string) deliberatic.DissentStatus {
	for _, o := range r.Outcomes {
		switch {
		case slices.Contains(o.Vindicated, agent):
			return deliberatic.DissentVindicated
		case slices.Contains(o.Refuted, agent):
			return deliberatic.DissentRefuted
		}
	}
	return deliberatic.DissentOpen
}

// Finding says in words what one of the reported outcomes adds, and on what it rests.
func (r *Report) Finding(o deliberatic.Learned) string {
	var parts []string
	if o.Answer != nil {
		parts = append(parts, "the correct answer is "+string(o.Answer))
	}
	for _, result := range o.Results {
		proved := " proved wrong"
		if result.Right {
			proved = " proved right"
		}
		if result.Position == r.Verdict.Winner {
			parts = slices.Insert(parts, 0, "the verdict"+proved)
		} else if a := r.Account.Argument(result.Position); a != nil && o.Answer == nil {
			parts = append(parts, "the position of "+a.Author+proved)
		}
	}
	if o.Vindicated != nil {
		parts = append(parts, "vindicated: "+strings.Join(o.Vindicated, ", "))
	}
	source := string(o.Source)
	if o.Reference != "" {
		source += ": " + o.Reference
	}
	return strings.Join(append(parts, fmt.Sprintf("reported by %s (%s)", o.By, source)), "; ")
}
