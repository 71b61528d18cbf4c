package integration

import (
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

func TestAnAgentsRevisedOfferWaitsForItsPerson(t *testing.T) {
	cautious := func(modeltest.Request) modeltest.Response { return modeltest.Say(`{"want": "refuse", "job": "ice"}`) }
	models := modeltest.New(t, modeltest.Models{"m": cautious})
	s := newSite(t, 1, func(c *node.Config) { c.Rooms.Model = models.Spec("m") })
	mia := s.organize(onDays(9), work{Title: "Ice"}).says("yes", nil)
	mia.plansNow()
	mia.sees("Waiting for Mia to agree.", "Ice: Mia")

	feed := s.follow(mia.seat, mia.token)
	v := feed.until("the advice", func(v room.View) bool { return v.Mine.Advice != nil })
	mia.post("/v1/room/job", v.Mine.Advice)
	mia.sees("Nobody has taken a job yet.", "Ice: -")
	feed.until("the advice gone", func(v room.View) bool { return v.Mine.Advice == nil })
}
