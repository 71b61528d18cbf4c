package cli

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/node"
)

// rooms reads the settings of rooms. bad makes the error for a key.
func (s *Settings) rooms(bad func(key, format string, args ...any) error) (c node.RoomConfig, err error) {
	c = node.RoomConfig{Model: s.RoomModel, ImageModel: s.ImageModel, StandingGoal: s.StandingGoal, StandingPack: s.StandingPack}
	if _, err := llm.ParseSpec(c.Model); err != nil && c.Model != "" {
		return c, bad("room_model", "%s", Describe(err).Message)
	}
	c.ModelInputs, c.VoiceModel = strings.Join(s.RoomInputs, ","), s.VoiceModel
	if _, err := llm.ParseInputs(c.ModelInputs); err != nil {
		return c, bad("room_model_inputs", "%s", Describe(err).Message)
	}
	if _, err := llm.ParseSpec(c.VoiceModel); err != nil && c.VoiceModel != "" {
		return c, bad("room_voice_model", "%s", Describe(err).Message)
	}
	if c.Budget, err = strconv.ParseFloat(s.RoomBudget, 64); err != nil || !(c.Budget >= 0.01 && c.Budget <= 1e6) {
		return c, bad("room_budget", "%q is no number of dollars from 0.01 to 1000000", s.RoomBudget)
	}
	if c.Price, err = strconv.ParseFloat(s.RoomPrice, 64); err != nil || !(c.Price > 0 && c.Price <= 1e6) {
		return c, bad("room_model_price", "%q is no number of dollars above 0; for a free model, give a small one such as 0.01", s.RoomPrice)
	}
	if _, err := llm.ParseSpec(c.ImageModel); err != nil && c.ImageModel != "" {
		return c, bad("room_image_model", "%s", Describe(err).Message)
	}
	if c.ImagePrice, err = strconv.ParseFloat(s.ImagePrice, 64); err != nil || !(c.ImagePrice > 0 && c.ImagePrice <= 1e4) {
		return c, bad("room_image_price", "%q is no number of dollars above 0 and up to 10000; for a free model, give a small one such as 0.001", s.ImagePrice)
	}
	if _, err := coalitionstart.Read(coalitionstart.Request{Goal: c.StandingGoal}, nil, time.Now()); err != nil && c.StandingGoal != "" {
		return c, bad("standing_goal", "%s", Describe(err).Message)
	}
	if c.StandingLife, err = input.Duration(s.StandingLife); err != nil || c.StandingLife < time.Minute || c.StandingLife > 24*time.Hour {
		return c, bad("standing_life", "%q is no duration from 1m to 24h", s.StandingLife)
	}
	if c.StandingGathering, err = input.Duration(s.StandingWait); err != nil || c.StandingGathering <= 0 || c.StandingGathering >= c.StandingLife {
		return c, bad("standing_gathering", "%q is no duration above 0 and below standing_life", s.StandingWait)
	}
	if c.StandingSeats, err = strconv.Atoi(s.StandingSeats); err != nil || c.StandingSeats < 1 || c.StandingSeats >= coalitionstart.MaxPeople {
		return c, bad("standing_seats", "%q is no number from 1 to %d", s.StandingSeats, coalitionstart.MaxPeople-1)
	}
	return c, nil
}

// CheckedRooms is [settings.rooms] of settings that have passed their check.
func (s *Settings) CheckedRooms() node.RoomConfig {
	c, _ := s.rooms(func(_, format string, args ...any) error { return fmt.Errorf(format, args...) })
	return c
}

// DevGoalAccess lets local clients start rooms in a development cluster, unless a setting says otherwise.
func (s *Settings) DevGoalAccess() string {
	if s.Source["coalition_start"] != "" {
		return s.GoalAccess
	}
	return coalitionstart.Local
}
