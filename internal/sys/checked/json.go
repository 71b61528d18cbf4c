package checked

import (
	"bytes"
	"fmt"
)

const (
	jsonPrefix = `{"crc32c":"`
	jsonHeader = len(jsonPrefix + `01234567",`)
)

// SealJSON gives a JSON object, which must have a field, a checksum as its first field.
func SealJSON(object []byte) []byte {
	return fmt.Appendf(nil, `%s%08x",%s`, jsonPrefix, checksum(nil, object[1:]), object[1:])
}

// VerifyJSON checks what [SealJSON] has made. It passes an object without a checksum,
// as data format 2 wrote them.
func VerifyJSON(path string, text []byte) error {
	if !bytes.HasPrefix(text, []byte(jsonPrefix)) {
		return nil
	}
	if len(text) < jsonHeader || !bytes.Equal(text, SealJSON(text[jsonHeader-1:])) {
		return damaged(path, "it fails its checksum")
	}
	return nil
}
