package room

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
)

const (
	kindImage = "image"
	drawTime  = 3 * time.Minute
	maxPrompt = 1000 // characters, which every images endpoint takes

	storeAttempts = 8
)

var errand = lazyregexp.New(`(?i)^\W*(bring|buy|print|hang|put up|collect|take)\b`)

// resultKind is the kind of a need's result. Nothing is drawn for an errand such as "print the posters".
func resultKind(title string) string {
	if kind := kindOf(title).name; kind != kindImage || !errand.MatchString(title) {
		return kind
	}
	return "list"
}

// picturePrompt has only the need and the goal.
func (s *snapshot) picturePrompt(n *need) string {
	return clip(strings.TrimSpace(n.Description+"\n"+s.detail(n))+"\nPurpose: "+s.charter.Goal, maxPrompt)
}

// picture is the data of an image result, and empty if none can be drawn. A picture that another node has stored for the step is not drawn again.
func (r *room) picture(ctx context.Context, m *member, n *need) (resultData, error) {
	key, prompt := r.idOf("picture", n.commitment), r.picturePrompt(n)
	var stored []host.Picture
	err := r.cfg.Read(func(state host.Reader) (err error) {
		stored, err = state.Pictures(r.id)
		return err
	})
	switch i := slices.IndexFunc(stored, func(p host.Picture) bool { return p.Key == key }); {
	case err != nil:
		return resultData{}, err
	case i >= 0:
		return pictureData(stored[i], n, prompt), nil
	case r.cfg.ImageModel == nil || r.charter.Budget == nil || !n.public() || len(stored) >= host.MaxPictures:
		return resultData{}, nil
	}
	private, err := r.cfg.Seats.Private(ctx, r.id)
	if err != nil {
		return resultData{}, err
	}
	if policy := r.screenPrompt(prompt, private); policy != "" {
		return resultData{}, r.stop(ctx, m.id, key, kindImage, policy)
	}
	drawn, called, err := r.drawPicture(ctx, m.id, prompt)
	if drawn.JPEG != nil {
		var kept host.Picture
		if kept, err = r.storePicture(ctx, key, drawn); err == nil {
			return pictureData(kept, n, prompt), nil
		}
		r.cfg.Log.Warn("a room's picture was not stored", "coalition", r.id, "err", err)
	}
	if codeOf(err) != string(coalition.BudgetExhausted) && (!called || ctx.Err() != nil) { // the cluster has failed, so the step is tried again
		return resultData{}, err
	}
	return resultData{}, nil
}

func pictureData(p host.Picture, n *need, prompt string) resultData {
	return resultData{Hash: p.Hash, Alt: "Generated picture: " + clip(n.Description, 200), Prompt: prompt, Width: p.Width, Height: p.Height}
}

// screenPrompt names the policy that keeps a prompt from leaving the host, if any does.
func (s *snapshot) screenPrompt(prompt string, private []string) (policy string) {
	v := steward.Core().ReviewQuery(prompt, s.unpublished(private))
	if s.pack != nil {
		said := canon.MustMarshal(coalition.Observe{Source: "chat", Content: prompt})
		v = v.And(s.pack.Judge(steward.Message{Type: coalition.TypeObserve, From: coalition.HostParticipant, Scope: everybody, Payload: said}).Verdict)
	}
	if v.Action == steward.Allow {
		return ""
	}
	return v.PolicyID
}

// drawPicture charges for every picture that the server has sent, also for one that is of no use or comes too late.
func (r *room) drawPicture(ctx context.Context, seat, prompt string) (drawn llm.Picture, called bool, err error) {
	err = r.charged(ctx, seat, kindImage, r.cfg.ImageModel, func() (dollars float64, err error) {
		called = true
		within, cancel := context.WithTimeout(ctx, drawTime)
		defer cancel()
		if drawn, err = r.cfg.ImageModel.Draw(within, prompt, host.MaxPictureBytes); err == nil || codeOf(err) == llm.CodeBadReply || within.Err() != nil {
			dollars = r.cfg.ImagePrice
		}
		return dollars, err
	})
	return drawn, called, err
}

// storePicture outlasts an election, since the picture is paid for.
func (r *room) storePicture(ctx context.Context, key string, p llm.Picture) (kept host.Picture, _ error) {
	body := host.StorePicture{Coalition: r.id, Key: key, JPEG: base64.StdEncoding.EncodeToString(p.JPEG), Width: uint32(p.Width), Height: uint32(p.Height)}
	for attempt := 1; ; attempt++ {
		answer, err := r.cfg.Act(ctx, string(host.KindStorePicture), body)
		if err == nil {
			err = json.Unmarshal(answer, &kept)
		}
		if err == nil || attempt == storeAttempts || codeOf(err) == machine.CodeOutOfRange || ctx.Err() != nil {
			return kept, err
		}
		pause(ctx, nil, time.Duration(attempt)*leadCheck)
	}
}
