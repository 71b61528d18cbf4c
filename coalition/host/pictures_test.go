package host_test

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

func TestARoomKeepsFewPicturesUntilItsTokensEnd(t *testing.T) {
	w, create := roomWorld(t)
	room, other := create(), create()
	picture := func(key, file string) host.StorePicture {
		return host.StorePicture{Coalition: room.Coalition, Key: key, JPEG: base64.StdEncoding.EncodeToString([]byte(file)), Width: 2, Height: 1}
	}
	w.Refused(machine.CodeNotFound, w.nodes[0], host.KindStorePicture, picture("0", "no room yet"))
	w.Must(w.nodes[0], host.KindOpenRoom, room)
	w.Refused(machine.CodeNotAuthorized, w.node("observer"), host.KindStorePicture, picture("0", "no voter"))
	largest, garbled := strings.Repeat("p", host.MaxPictureBytes), picture("0", "")
	garbled.JPEG = "not base64"
	w.Refused(machine.CodeMalformed, w.nodes[0], host.KindStorePicture, garbled)
	w.Refused(machine.CodeMalformed, w.nodes[0], host.KindStorePicture, picture("0", largest+"p"))

	var first, again host.Picture
	decode(t, w.Must(w.nodes[1], host.KindStorePicture, picture("0", largest)), &first)
	for i := 1; i < host.MaxPictures; i++ {
		w.Must(w.nodes[0], host.KindStorePicture, picture(fmt.Sprint(i), fmt.Sprint("pixels ", i)))
	}
	w.Refused(machine.CodeOutOfRange, w.nodes[0], host.KindStorePicture, picture("one more", "pixels"))
	decode(t, w.Must(w.nodes[0], host.KindStorePicture, picture("0", "drawn again")), &again)
	if first != (host.Picture{Key: "0", Hash: fmt.Sprintf("%x", sha256.Sum256([]byte(largest))), Width: 2, Height: 1}) || again != first {
		t.Errorf("the picture is %+v, and then %+v", first, again)
	}

	w.Must(w.nodes[0], host.KindOriginate, host.Originate{Coalition: room.Coalition, Type: coalition.TypeDissolve, Payload: json.RawMessage(`{"reason":"completed"}`)})
	w.signAll()
	w.Refused(host.CodeEnded, w.nodes[0], host.KindStorePicture, picture("late", "pixels"))
	for id, want := range map[string]string{room.Coalition: largest, other.Coalition: ""} {
		if file, err := w.read().PictureFile(id, first.Hash); err != nil || string(file) != want {
			t.Errorf("the file has %d bytes, want %d: %v", len(file), len(want), err)
		}
	}
	w.Advance(host.OpenAfterEnd + 1)
	for key := range w.Tx {
		if strings.Contains(key, "picture") {
			t.Errorf("%s is left", key)
		}
	}
}
