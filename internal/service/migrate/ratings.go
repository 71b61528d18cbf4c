package migrate

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

// Format 1 stored ratings without their history. The history is rebuilt from the events;
// the ratings themselves stay as they were stored.

var reasonOfScore = map[int64]deliberatic.ChangeReason{1000: deliberatic.ChangeWon, 500: deliberatic.ChangeSupported, 0: deliberatic.ChangeRejected}

func ratingKey(agent, domain string) string {
	return strings.TrimSuffix("r"+agent+"\x00"+domain, "\x00")
}

// rating is a record as far as it has been replayed. In a new domain it starts at the global rating.
func (h roundHistory) rating(agent, domain string) (deliberatic.Rating, error) {
	r := deliberatic.Rating{Standing: reputation.NewStanding()}
	known, err := machine.Read(h.tx, ratingKey(agent, domain), &r)
	if err != nil || known || domain == "" {
		return r, err
	}
	global, err := h.rating(agent, "")
	r.Standing.Rating = global.Standing.Rating
	return r, err
}

// change appends to the history of a record.
func (h roundHistory) change(e fsm.Record, agent, domain string, c deliberatic.Change) error {
	r, err := h.rating(agent, domain)
	if err != nil {
		return err
	}
	r.Changes++
	c.Number, c.Round, c.Before, c.At = r.Changes, e.Subject, int64(r.Standing.Rating), e.Stamp
	r.Standing.Rating += reputation.Rating(c.Step)
	if e.Type == "deliberatic.rated" {
		r.Standing.Rounds++
	}
	if err := machine.Save(h.tx, fmt.Sprintf("H%s\x00%s\x00%010d", agent, domain, c.Number), c); err != nil {
		return err
	}
	return machine.Save(h.tx, ratingKey(agent, domain), r)
}

func (h roundHistory) rated(e fsm.Record) error {
	var data deliberatic.Rated
	if err := json.Unmarshal(e.Data, &data); err != nil {
		return err
	}
	for _, c := range data.Changes {
		change := deliberatic.Change{Reason: reasonOfScore[c.ScoreMilli], Step: c.After - c.Before, ExpectedNano: c.ExpectedNano}
		if err := h.change(e, c.Agent, c.Domain, change); err != nil {
			return err
		}
	}
	return nil
}

// learned replays a reported outcome. Format 1 did not record which positions were right
// or which dissents were wrong; both follow from the answer.
func (h roundHistory) learned(e fsm.Record) error {
	var news deliberatic.Learned
	if err := json.Unmarshal(e.Data, &news); err != nil {
		return err
	}
	news.Source = deliberatic.SourceAdjudication
	r, v, err := h.ended(e.Subject)
	if err != nil {
		return err
	}
	if news.Answer != nil {
		if err := h.calibrate(e, r, &news); err != nil {
			return err
		}
	}
	for _, d := range v.Dissents {
		if err := h.settle(e, v, d.Agent, &news); err != nil {
			return err
		}
	}
	return update(h.tx, "s"+r.ID, func(s *deliberatic.State) error {
		s.Learned = merge(s.Learned, news)
		return nil
	})
}

// calibrate judges every position by the reported answer.
func (h roundHistory) calibrate(e fsm.Record, r *deliberatic.Round, news *deliberatic.Learned) error {
	hash, err := deliberatic.AnswerHash(news.Answer)
	if err != nil {
		return err
	}
	return inPages(h.tx, "a"+r.ID, func(_ string, a *deliberatic.Argument) error {
		if a.Kind != deliberatic.PositionKind {
			return nil
		}
		news.Results = append(news.Results, deliberatic.Result{Position: a.ID, Right: a.AnswerHash == hash})
		if a.Probability == nil {
			return nil
		}
		c := deliberatic.Change{Reason: deliberatic.ChangeWrong, Probability: int64(math.RoundToEven(float64(*a.Probability * 1e6)))}
		if a.AnswerHash == hash {
			c.Reason = deliberatic.ChangeRight
		}
		for _, domain := range slices.Compact([]string{"", r.Domain}) {
			if err := h.change(e, a.Author, domain, c); err != nil {
				return err
			}
		}
		return nil
	})
}

// settle records what an outcome made of one dissent. A wrong dissent cost nothing in format 1.
func (h roundHistory) settle(e fsm.Record, v *deliberatic.Verdict, agent string, news *deliberatic.Learned) error {
	return update(h.tx, "D"+v.Round+agent, func(d *deliberatic.DissentRecord) error {
		if !slices.Contains(news.Vindicated, agent) {
			if news.Answer != nil && d.Status == deliberatic.DissentOpen {
				d.Status, d.By, d.SettledAt = deliberatic.DissentRefuted, news.By, e.Stamp
				news.Refuted = append(news.Refuted, agent)
			}
			return nil
		}
		d.Status, d.By, d.SettledAt = deliberatic.DissentVindicated, news.By, e.Stamp
		r, err := h.rating(agent, d.Domain)
		if err != nil {
			return err
		}
		after, err := reputation.Vindicate(r.Standing.Rating, r.Standing.K(d.Domain == ""), float64(d.ExpectedNano)/1e9)
		if err != nil {
			return err
		}
		c := deliberatic.Change{Reason: deliberatic.ChangeVindicated, Step: int64(after - r.Standing.Rating), ExpectedNano: d.ExpectedNano}
		if err := h.change(e, agent, d.Domain, c); err != nil {
			return err
		}
		return h.index(v, "v", "v"+agent)
	})
}

// merge adds one report to what is known of a round.
func merge(all *deliberatic.Learned, news deliberatic.Learned) *deliberatic.Learned {
	if all == nil {
		all = &deliberatic.Learned{Round: news.Round}
	}
	answer := all.Answer
	all.Telling, all.Told = news.Telling, append(all.Told, news.Telling)
	if answer != nil {
		all.Answer = answer
	}
	all.Results, all.Calibrated = append(all.Results, news.Results...), append(all.Calibrated, news.Calibrated...)
	all.Vindicated = slices.Sorted(slices.Values(slices.Concat(all.Vindicated, news.Vindicated)))
	all.Refuted = slices.DeleteFunc(slices.Concat(all.Refuted, news.Refuted), func(id string) bool { return slices.Contains(all.Vindicated, id) })
	return all
}

// finishRatings replaces the replayed records by the stored ones, and ranks them.
func (h roundHistory) finishRatings(old machine.Tx) error {
	return machine.EachRecord(old, "r", "", func(key string, r *deliberatic.Rating) (bool, error) {
		agent, domain, _ := strings.Cut(key, "\x00")
		replayed, err := load[deliberatic.Rating](h.tx, "r"+key)
		if err != nil {
			return false, err
		}
		r.Changes = replayed.Changes
		if err := machine.Save(h.tx, "r"+key, r); err != nil {
			return false, err
		}
		return true, h.tx.Put(fmt.Appendf(nil, "L%s\x00%010d%s", domain, reputation.MaxRating-r.Standing.Rating, agent), mark)
	})
}
