package llm

import (
	"bytes"
	"encoding/base64"
	"net/http"
	"strings"

	"github.com/deliberd/deliberd/machine"
)

// MaxMedia bounds one image or recording, in bytes.
const MaxMedia = 20 << 20

// Media is an image, a recording or a video for a model to read. Not every model takes each.
type Media struct {
	kind string
	data []byte
}

// NewMedia recognizes a file by its content. It fails with malformed.
func NewMedia(data []byte) (Media, error) {
	kind := http.DetectContentType(data)
	if len(data) > 1 && data[0] == 0xff && data[1]&0xe6 == 0xe2 { // an MP3 frame without a tag before it
		kind = "audio/mpeg"
	}
	if soundInMP4(data) {
		return Media{}, machine.Refuse(machine.CodeMalformed, "convert it to WAV or MP3, as with `ffmpeg -i note.m4a note.wav`", "a model cannot be sent an M4A recording")
	}
	switch kind {
	case "image/png", "image/jpeg", "image/webp", "audio/wave", "audio/mpeg", "video/mp4", "video/webm":
		if len(data) <= MaxMedia {
			return Media{kind, data}, nil
		}
	}
	return Media{}, machine.Refuse(machine.CodeMalformed, "use PNG, JPEG, WebP, WAV, MP3, MP4 or WebM, of at most 20 MiB", "a model cannot be sent %d bytes of %s", len(data), kind)
}

// The handler boxes that declare the tracks of an MP4 file.
const (
	soundTrack = "hdlr\x00\x00\x00\x00\x00\x00\x00\x00soun"
	videoTrack = "hdlr\x00\x00\x00\x00\x00\x00\x00\x00vide"
)

// soundInMP4 goes by the tracks too, because Android's voice notes have the brand of a video.
func soundInMP4(data []byte) bool {
	if len(data) < 12 || string(data[4:8]) != "ftyp" {
		return false
	}
	return string(data[8:12]) == "M4A " || bytes.Contains(data, []byte(soundTrack)) && !bytes.Contains(data, []byte(videoTrack))
}

// adviseOnMedia names the likely cause when a server refuses a request with media.
func (p prompt) adviseOnMedia(f *failure) {
	if f == nil || len(p.media) == 0 {
		return
	}
	if strings.Contains(f.message, "input is not supported") { // llama.cpp says so with status 500
		f.code, f.transient = CodeRejected, false
	}
	if f.code == CodeRejected && f.status >= http.StatusBadRequest {
		f.fix = "check that the model reads this kind of file; OpenAI and Ollama take no video, so send them still images"
	}
}

// part is the media as a part of a chat message.
func (m Media) part() map[string]any {
	encoded := base64.StdEncoding.EncodeToString(m.data)
	if format, audio := map[string]string{"audio/wave": "wav", "audio/mpeg": "mp3"}[m.kind]; audio {
		return map[string]any{"type": "input_audio", "input_audio": map[string]string{"data": encoded, "format": format}}
	}
	class, _, _ := strings.Cut(m.kind, "/")
	return map[string]any{"type": class + "_url", class + "_url": map[string]string{"url": "data:" + m.kind + ";base64," + encoded}}
}
