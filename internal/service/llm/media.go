package llm

import (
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
	switch kind {
	case "image/png", "image/jpeg", "image/webp", "audio/wave", "audio/mpeg", "video/mp4", "video/webm":
		if len(data) <= MaxMedia {
			return Media{kind, data}, nil
		}
	}
	return Media{}, machine.Refuse(machine.CodeMalformed, "use PNG, JPEG, WebP, WAV, MP3, MP4 or WebM, of at most 20 MiB", "a model cannot be sent %d bytes of %s", len(data), kind)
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
