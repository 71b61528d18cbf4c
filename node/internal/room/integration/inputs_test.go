package integration

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

func TestVoiceAndPhotosAreOfferedOnlyWhereTheyWork(t *testing.T) {
	t.Parallel()
	recording := wav(16_000, 1)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /props", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"modalities": {"vision": true}}`)
	})
	mux.HandleFunc("POST /v1/audio/transcriptions", func(w http.ResponseWriter, r *http.Request) {
		if file, _, err := r.FormFile("file"); err == nil && r.FormValue("model") == "m" && bytes.Equal(must(io.ReadAll(file)), recording) {
			_, _ = io.WriteString(w, `{"text": " I bring\nsoup"}`)
		}
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	spec := "m@" + server.URL + "/v1"
	for name, c := range map[string]struct {
		rooms        node.RoomConfig
		voice, photo bool
	}{
		"declared":    {node.RoomConfig{Model: spec}, false, true},
		"configured":  {node.RoomConfig{Model: spec, ModelInputs: "audio"}, true, false},
		"voice model": {node.RoomConfig{VoiceModel: spec, Budget: 0.01}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1, func(cfg *node.Config) { cfg.Rooms = c.rooms })
			mia := s.start("Lunch for two. We need soup", "", "Mia")
			mia.until("what works", func(v room.View) bool { return v.Voice == c.voice && v.Photo == c.photo })
			if c.rooms.VoiceModel == "" {
				return
			}
			if heard := get[room.Heard](s, mia.token, "/v1/room/voice", upload{"audio/wav", recording}); heard.Text != "I bring soup" {
				t.Errorf("heard %q", heard.Text)
			}
			s.refuses(mia.token, "/v1/room/voice", upload{"audio/wav", recording}, 403, "budget_exhausted")
			sign(mia)
			mia.until("no voice without a budget", func(v room.View) bool { return !v.Voice })
		})
	}
}
