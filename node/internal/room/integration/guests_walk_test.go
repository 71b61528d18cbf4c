//go:build e2e

package integration

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
)

// party is a room whose people act at random.
type party struct {
	*rand.Rand
	guests []*guest
	wanted map[string]bool // by seat and job: it was taken or agreed to
}

func TestARoomSettlesWhateverItsGuestsDoAndGivesNobodyAJobUnasked(t *testing.T) {
	shared := newSite(t, 1, func(*node.Config) {})
	for seed := range uint64(testmode.Size(2, 24)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			s := &site{t, shared.cluster, shared.url}
			p := &party{Rand: rand.New(rand.NewPCG(seed, 0)), wanted: map[string]bool{}}
			mia := s.organize(onDays(9, 10)[:1+p.IntN(2)], work{Title: "Main", Places: 2}, work{Title: "Ice"})
			p.guests = []*guest{mia, mia.invites("Ann"), mia.invites("Bob"), mia.invites("Cy")}
			p.answer(mia)
			p.answer(p.guests[1])
			mia.plansNow()
			for range 3 {
				p.change()
				p.change()
				p.check(mia.until("an agreement", p.respond))
			}
		})
	}
}

func (p *party) oneOf(words ...string) string { return words[p.IntN(len(words))] }

// try allows for refusals, since the room may have moved on.
func (g *guest) try(path string, body any) {
	status, text := g.call(g.token, "/v1/room/"+path, body)
	g.t.Logf("%s %s %v: %d", g.name, path, body, status)
	if status >= http.StatusInternalServerError {
		g.t.Errorf("%s: %s", path, text)
	}
}

func (p *party) answer(g *guest) {
	o, in := g.looks(), g.form("", nil)
	in.Share, in.CountMeIn = new(p.IntN(2) > 0), new(p.IntN(4) > 0)
	for _, at := range o.Times {
		in.Times[at.ID] = p.oneOf("yes", "yes", "if_need_be", "no")
	}
	for _, j := range o.Jobs {
		in.Jobs[j.ID] = p.oneOf("any", "any", "refuse")
		if p.IntN(4) == 0 && slices.ContainsFunc(j.Places, func(at roomview.Place) bool { return at.State == "open" }) {
			in.Jobs[j.ID], p.wanted[g.seat+j.ID] = "take", true
		}
	}
	g.try("answer", in)
}

func (p *party) change() {
	mia, g := p.guests[0], p.guests[p.IntN(len(p.guests))]
	o := mia.looks()
	j := o.Jobs[p.IntN(len(o.Jobs))]
	switch p.IntN(8) {
	case 0:
		mia.try("times", object{"times": onDays(9+p.IntN(3), 9+p.IntN(3))})
	case 1:
		mia.try("times", object{"choose": o.Times[p.IntN(len(o.Times))].ID})
	case 2:
		mia.try("jobs", object{"job_id": j.ID, "title": j.Title + p.oneOf("", "!"), "places": 1 + p.IntN(3)})
	case 3:
		mia.try("release", object{"seat": g.seat})
	case 4:
		p.guests = append(p.guests, mia.invites("Lea"))
	default:
		p.answer(g)
	}
}

// respond has everybody do what the room asks of them, and reports whether that was nothing.
func (p *party) respond(seen roomview.Overview) bool {
	settled := seen.State == roomview.Agreed
	for _, g := range p.guests {
		o := g.looks()
		settled = settled && o.You.Next == ""
		switch o.You.Next {
		case "answer":
			p.answer(g)
		case "choose":
			g.try("times", object{"choose": o.Times[0].ID})
		case "agree":
			for _, j := range o.Jobs {
				if slices.ContainsFunc(j.Places, func(at roomview.Place) bool { return at.Seat == g.seat }) {
					p.wanted[g.seat+j.ID] = true
				}
			}
			g.try("agree", roomview.Agreement{Digest: o.Digest})
		}
	}
	return settled
}

func (p *party) check(o roomview.Overview) {
	for _, j := range o.Jobs {
		has := map[string]bool{}
		for _, at := range j.Places {
			if at.State == "agreed" && (has[at.Seat] || !p.wanted[at.Seat+j.ID]) {
				p.guests[0].t.Errorf("%s has %s twice or unasked: %+v", at.Name, j.Title, o)
			}
			has[at.Seat] = true
		}
	}
}
