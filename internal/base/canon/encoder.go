package canon

import (
	"bytes"
	"encoding/json"
	"sync"
)

// encoder is a [json.Encoder] with a buffer that is reused.
type encoder struct {
	buf  bytes.Buffer
	json *json.Encoder
}

var encoders = sync.Pool{New: func() any {
	e := new(encoder)
	e.json = json.NewEncoder(&e.buf)
	return e
}}

// encode returns a text that is valid until release.
func (e *encoder) encode(v any, escapeHTML bool) ([]byte, error) {
	e.buf.Reset()
	e.json.SetEscapeHTML(escapeHTML)
	err := e.json.Encode(v)
	return bytes.TrimSuffix(e.buf.Bytes(), []byte("\n")), err
}

func (e *encoder) release() {
	if e.buf.Cap() <= 64<<10 {
		encoders.Put(e)
	}
}

// Lend passes use the text that [json.Marshal] gives for v, and takes it back afterwards.
func Lend(v any, use func(text []byte)) error {
	e := encoders.Get().(*encoder)
	defer e.release()
	text, err := e.encode(v, true)
	if err == nil {
		use(text)
	}
	return err
}
