package mint

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/machine"
)

const png = "\x89PNG\r\n\x1a\n"

func replying(t *testing.T, replies ...string) (*llm.Client, *modeltest.Server) {
	var all []modeltest.Response
	for _, text := range replies {
		all = append(all, modeltest.Say(text))
	}
	server := modeltest.New(t, modeltest.Models{"m": modeltest.Sequence(all...)})
	return llm.New(llm.Spec{Name: "m", BaseURL: server.URL}, llm.Options{Getenv: func(string) string { return "" }}), server
}

func TestAModelFillsInAConfigurationFromMediaAndIsToldOfOneMistake(t *testing.T) {
	t.Parallel()
	var media []llm.Media
	for _, head := range []string{png, "RIFF\x00\x00\x00\x00WAVE", "\x1a\x45\xdf\xa3"} {
		media = append(media, must(llm.NewMedia([]byte(head))))
	}
	broken := strings.Replace(rig, `"limit":2`, `"limit":0`, 1)
	client, server := replying(t, broken, "Here:\n"+rig, broken, `{"template":"robot"}`)
	if config, err := Describe(t.Context(), client, "Our rig", media); err != nil || config.Limit != 2 {
		t.Fatal(config, err)
	}
	second := server.Requests("m")[1]
	for _, want := range []string{`"Our rig"`, "limit: must be", `"url":"data:image/png;base64,iVBOR`, `"format":"wav"`, `"video_url"`} {
		if sent := second.Prompt() + fmt.Sprint(second.Media); !strings.Contains(sent, want) {
			t.Errorf("the request lacks %s: %s", want, sent)
		}
	}
	_, twice := Describe(t.Context(), client, "Our rig", nil)
	_, none := Describe(t.Context(), nil, "Our rig", nil)
	if _, text := llm.NewMedia([]byte("words")); code(twice) != llm.CodeUnreadable || code(none) != CodeNoModel || code(text) != machine.CodeMalformed {
		t.Error(twice, none, text)
	}
}

func TestAModelReadsOnlyTheFieldsThatItCanSee(t *testing.T) {
	t.Parallel()
	thing, _ := minted(t, rack)
	media := []llm.Media{must(llm.NewMedia([]byte(png)))}
	client, _ := replying(t, `{"temp":"warm"}`, `{"temp":31.5,"fans":null,"smoke":1}`, `{"temp":null}`)
	if values, err := thing.Look(t.Context(), client, media); err != nil || fmt.Sprint(values) != "map[temp:31.5]" {
		t.Error(values, err)
	}
	if _, err := thing.Look(t.Context(), client, media); code(err) != CodeNoReading {
		t.Error(err)
	}
}
