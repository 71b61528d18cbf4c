package llm_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm"
	mt "github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/machine"
)

func TestAModelReadsOnlyWhatItsServerDeclares(t *testing.T) {
	t.Parallel()
	const version = `{"version":"0.24.0"}`
	type paths = map[string]string
	for name, c := range map[string]struct {
		bodies  paths
		others  int
		want    llm.Inputs
		settled bool
	}{
		"Ollama, text":       {paths{"/api/version": version, "/api/show": `{"capabilities":["completion"]}`}, 404, llm.Inputs{}, true},
		"Ollama, vision":     {paths{"/api/version": version, "/api/show": `{"capabilities":["vision"]}`}, 404, llm.Inputs{Images: true}, true},
		"Ollama, not pulled": {paths{"/api/version": version}, 404, llm.Inputs{}, false},
		"llama.cpp, audio":   {paths{"/props": `{"modalities":{"vision":false,"audio":true}}`}, 404, llm.Inputs{Audio: true}, true},
		"llama.cpp, loading": {nil, 503, llm.Inputs{}, false},
		"another server":     {nil, 404, llm.Inputs{}, true},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if c.bodies[r.URL.Path] == "" {
				w.WriteHeader(c.others)
			}
			_, _ = io.WriteString(w, c.bodies[r.URL.Path])
		}))
		t.Cleanup(server.Close)
		if got, settled := connect(t, "m@"+server.URL+"/v1", llm.Options{Backoff: 1}).Inputs(t.Context()); got != c.want || settled != c.settled {
			t.Errorf("%s: %+v, settled %v", name, got, settled)
		}
	}
	if _, err := llm.ParseInputs("images,smell"); codeOf(err) != llm.CodeBadModel {
		t.Errorf("an unknown input gives %v", err)
	}
}

func TestThinkingThatOnlyTheTotalShowsIsCounted(t *testing.T) {
	t.Parallel()
	s := mt.New(t, mt.Models{"m": mt.Always(mt.Response{Body: `{"choices":[{"message":{"content":"Yes"}}],"usage":{"prompt_tokens":12,"completion_tokens":2,"total_tokens":500}}`})})
	if reply, err := connect(t, s.Spec("m"), llm.Options{}).Chat(t.Context(), []llm.Message{llm.User("Sure?")}); err != nil || reply.Usage.Total() != 500 {
		t.Errorf("%+v, %v", reply, err)
	}
}

func TestAVoiceNoteIsNoVideoAndARefusedVideoSaysWhy(t *testing.T) {
	t.Parallel()
	mp4 := func(brand string, tracks ...string) []byte {
		file := "\x00\x00\x00\x18ftyp" + brand + "\x00\x00\x00\x00isommp42"
		for _, track := range tracks {
			file += "hdlr" + strings.Repeat("\x00", 8) + track
		}
		return []byte(file)
	}
	for _, note := range [][]byte{mp4("M4A "), mp4("mp42", "soun")} {
		if _, err := llm.NewMedia(note); err == nil || !strings.Contains(err.Error(), "M4A") {
			t.Errorf("%q: %v", note, err)
		}
	}
	video, err := llm.NewMedia(mp4("mp42", "soun", "vide"))
	if err != nil {
		t.Fatal(err)
	}
	s := mt.New(t, mt.Models{"m": mt.Always(mt.Error(400, "invalid_value", "Invalid value: 'video_url'"))})
	err = connect(t, s.Spec("m"), llm.Options{}).Fill(t.Context(), []llm.Message{llm.User("Look")}, []llm.Media{video}, nil)
	if r, ok := machine.IsRefusal(err); !ok || !strings.Contains(r.Fix, "take no video") {
		t.Errorf("got %+v", err)
	}
}

func TestRealModelsOfTextDeclareAndTakeNoImages(t *testing.T) {
	ollama, _, llamaCpp := mt.Real(t)
	for _, spec := range []string{ollama, llamaCpp} {
		if in, settled := connect(t, spec, llm.Options{}).Inputs(t.Context()); in != (llm.Inputs{}) || !settled {
			t.Errorf("%s: %+v, settled %v", spec, in, settled)
		}
	}
	photo, _ := llm.NewMedia(mt.PNG(8, 8))
	if err := connect(t, llamaCpp, llm.Options{}).Fill(t.Context(), []llm.Message{llm.User("Look")}, []llm.Media{photo}, nil); codeOf(err) != llm.CodeRejected {
		t.Errorf("a photo gives %v", err)
	}
}
