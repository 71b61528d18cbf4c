package llm_test

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"image"
	"image/jpeg"
	"image/png"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm"
	mt "github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

// webP is one pixel.
var webP, _ = base64.StdEncoding.DecodeString("UklGRhoAAABXRUJQVlA4TA0AAAAvAAAAEAcQERGIiP4HAA==")

func TestAPictureIsEncodedAnewWithinItsBounds(t *testing.T) {
	t.Parallel()
	pixels, noise := image.NewGray(image.Rect(0, 0, 200, 100)), new(bytes.Buffer)
	_, _ = rand.Read(pixels.Pix)
	_ = png.Encode(noise, pixels)
	for name, c := range map[string]struct {
		reply         mt.Response
		width, height int
	}{
		"long":     {mt.Image(mt.PNG(2048, 8)), 1024, 4},
		"noisy":    {mt.Image(noise.Bytes()), 112, 56},
		"trailer":  {mt.Image(append(mt.PNG(4, 8), "<script>"...)), 4, 8},
		"webp":     {mt.Image(webP), 1, 1},
		"data-url": {mt.Response{Body: `{"data":[{"url":"data:image/png;base64,` + base64.StdEncoding.EncodeToString(mt.PNG(3, 2)) + `"}]}`}, 3, 2},
	} {
		s := mt.New(t, mt.Models{name: mt.Always(c.reply)})
		p, err := connect(t, s.Spec(name), llm.Options{}).Draw(t.Context(), "a kite", 5000)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got, err := jpeg.Decode(bytes.NewReader(p.JPEG))
		if err != nil || got.Bounds().Max != image.Pt(c.width, c.height) || p.Width != c.width || p.Height != c.height || len(p.JPEG) > 5000 || bytes.Contains(p.JPEG, []byte("<script>")) {
			t.Fatalf("%s: %d bytes of %d×%d: %v", name, len(p.JPEG), p.Width, p.Height, err)
		}
		if red, _, _, _ := got.At(0, 0).RGBA(); name == "long" && red < 0xf000 {
			t.Errorf("what was transparent has %#x of red", red)
		}
	}
}

func TestWhatIsNoPictureIsRefusedAndNoLinkIsFollowed(t *testing.T) {
	t.Parallel()
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a link was followed") }))
	defer elsewhere.Close()
	for why, reply := range map[string]mt.Response{
		"links are not followed":     {Body: `{"data":[{"url":"` + elsewhere.URL + `/a.png"}]}`},
		"redirects are not followed": {Status: http.StatusTemporaryRedirect, Header: http.Header{"Location": {elsewhere.URL}}},
		"no PNG, JPEG or WebP":       mt.Image([]byte("<svg/>")),
		"2049×1 pixels":              mt.Image(mt.PNG(2049, 1)),
		"png: invalid format":        mt.Image(mt.PNG(8, 8)[:45]),
		"has no image":               {Body: `{"data":[]}`},
		"larger than 16 MiB":         {Body: strings.Repeat(" ", 16<<20+1)},
	} {
		s := mt.New(t, mt.Models{"m": mt.Always(reply)})
		if p, err := connect(t, s.Spec("m"), llm.Options{}).Draw(t.Context(), "a kite", 5000); err == nil || p.JPEG != nil || !strings.Contains(err.Error(), why) {
			t.Errorf("got %v, want %s", err, why)
		}
	}
}

func TestDrawAsksForBase64UnlessTheModelRefusesThat(t *testing.T) {
	t.Parallel()
	s := mt.New(t, mt.Models{"m": mt.RequireKey(key, mt.Sequence(mt.Error(400, "unknown_parameter", "Unknown parameter: 'response_format'."), mt.RateLimited("0"), mt.Image(mt.PNG(1, 1))))})
	_, err := connect(t, s.Spec("m"), llm.Options{APIKey: key}).Draw(t.Context(), "a kite", 5000)
	if got := s.Requests("m"); err != nil || len(got) != 3 || string(got[0].ResponseFormat) != `"b64_json"` || got[2].ResponseFormat != nil || got[2].Prompt() != "a kite" {
		t.Errorf("%v after %+v", err, got)
	}
}

// answering is a server without a socket.
type answering string

func (body answering) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(string(body)))}, nil
}

func FuzzADrawnPictureIsABoundedJPEG(f *testing.F) {
	f.Add(mt.PNG(3, 2))
	f.Add(webP)
	f.Add([]byte("\xff\xd8\xff\xc0\x00\x0b\x08\xff\xff\xff\xff\x01\x01\x11\x00"))
	f.Fuzz(func(t *testing.T, file []byte) {
		p, err := connect(t, "m@http://localhost", llm.Options{Transport: answering(mt.Image(file).Body)}).Draw(t.Context(), "a kite", 5000)
		if size, bad := jpeg.DecodeConfig(bytes.NewReader(p.JPEG)); err == nil && (bad != nil || len(p.JPEG) > 5000 || size.Width != p.Width || size.Height != p.Height) {
			t.Fatalf("%d bytes of %+v: %v", len(p.JPEG), size, bad)
		}
	})
}
