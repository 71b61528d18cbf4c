package llm

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"image/png"
	"io"
	"net/http"
	"strings"

	openai "github.com/sashabaranov/go-openai"
	"golang.org/x/image/draw"
	"golang.org/x/image/webp"
)

// Bounds of a picture, in pixels a side.
const (
	maxDrawnSide   = 2048 // as a model returns it
	maxPictureSide = 1024
)

// maxDrawnResponse bounds the response of an images endpoint, in bytes.
const maxDrawnResponse = 16 << 20

// Picture is a model's picture, encoded anew: nothing but its pixels comes from the server.
type Picture struct {
	JPEG          []byte
	Width, Height int
}

// Draw asks the server's /images/generations for one picture, and shrinks it to maxBytes.
// It retries transient failures. A URL in the reply is never fetched.
func (c *Client) Draw(ctx context.Context, prompt string, maxBytes int) (p Picture, err error) {
	err = c.call(ctx, anyObject, func(ctx context.Context, d dialect) *failure {
		file, failed := c.generate(ctx, prompt, d)
		if failed != nil {
			return failed
		}
		pixels, err := decodePicture(file)
		if err == nil {
			p, err = encodePicture(pixels, maxBytes)
		}
		if err != nil {
			return &failure{code: CodeBadReply, message: err.Error()}
		}
		return nil
	})
	return p, err
}

// generate makes one request. Models that always send base64 refuse response_format.
func (c *Client) generate(ctx context.Context, prompt string, d dialect) ([]byte, *failure) {
	request := openai.ImageRequest{Model: c.name, Prompt: prompt, N: 1, Size: openai.CreateImageSize1024x1024}
	if d.format != plainText {
		request.ResponseFormat = openai.CreateImageResponseFormatB64JSON
	}
	body, failed := c.send(ctx, c.url(d, "/images/generations"), request, maxDrawnResponse)
	if failed != nil {
		return nil, failed
	}
	var response openai.ImageResponse
	err := json.Unmarshal(body, &response)
	if err != nil || len(response.Data) == 0 {
		return nil, &failure{code: CodeBadReply, message: "the response has no image"}
	}
	encoded := response.Data[0].B64JSON
	if link := response.Data[0].URL; encoded == "" && strings.HasPrefix(link, "data:") {
		_, encoded, _ = strings.Cut(link, ";base64,")
	}
	file, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || len(file) == 0 {
		return nil, &failure{code: CodeBadReply, message: "the image is not in base64, and links are not followed", fix: "use a server that can answer with b64_json"}
	}
	return file, nil
}

// decodePicture goes by a file's content, and checks the dimensions before it allocates the pixels.
func decodePicture(file []byte) (image.Image, error) {
	var measure func(io.Reader) (image.Config, error)
	var decode func(io.Reader) (image.Image, error)
	switch http.DetectContentType(file) {
	case "image/png":
		measure, decode = png.DecodeConfig, png.Decode
	case "image/jpeg":
		measure, decode = jpeg.DecodeConfig, jpeg.Decode
	case "image/webp":
		measure, decode = webp.DecodeConfig, webp.Decode
	default:
		return nil, errors.New("the image is no PNG, JPEG or WebP")
	}
	size, err := measure(bytes.NewReader(file))
	if err != nil {
		return nil, err
	}
	if min(size.Width, size.Height) < 1 || max(size.Width, size.Height) > maxDrawnSide {
		return nil, fmt.Errorf("the image has %d×%d pixels; a side must have 1 to %d", size.Width, size.Height, maxDrawnSide)
	}
	return decode(bytes.NewReader(file))
}

// encodePicture puts pixels on white, and makes them fewer until their JPEG fits.
func encodePicture(pixels image.Image, maxBytes int) (Picture, error) {
	from := pixels.Bounds()
	long := max(from.Dx(), from.Dy())
	for side := min(long, maxPictureSide); side > 0; side = side * 3 / 4 {
		canvas := image.NewRGBA(image.Rect(0, 0, max(1, from.Dx()*side/long), max(1, from.Dy()*side/long)))
		draw.Draw(canvas, canvas.Rect, image.White, image.Point{}, draw.Src)
		draw.ApproxBiLinear.Scale(canvas, canvas.Rect, pixels, from, draw.Over, nil)
		var file bytes.Buffer
		if err := jpeg.Encode(&file, canvas, &jpeg.Options{Quality: 85}); err != nil {
			return Picture{}, err
		}
		if file.Len() <= maxBytes {
			return Picture{file.Bytes(), canvas.Rect.Dx(), canvas.Rect.Dy()}, nil
		}
	}
	return Picture{}, fmt.Errorf("the image does not fit into %d bytes", maxBytes)
}
