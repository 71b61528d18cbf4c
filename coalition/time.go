package coalition

import (
	"time"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

// ParseTime reads a time as any payload may write it. Unlike time.Parse it takes
// t and z in lower case, and a leap second as the first second after it. It errs
// with schema_invalid.
func ParseTime(text string) (time.Time, error) {
	upper := ucd.ToUpper(text)
	const seconds = len("2026-12-31T23:59:")
	leap := len(upper) > seconds+2 && upper[seconds:seconds+2] == "60"
	if leap {
		upper = upper[:seconds] + "59" + upper[seconds+2:]
	}
	at, err := time.Parse(time.RFC3339, upper)
	if err != nil {
		return time.Time{}, refuse(SchemaInvalid, "%q is no time as RFC 3339 writes it", text)
	}
	if leap {
		at = at.Truncate(time.Second).Add(time.Second)
	}
	return at, nil
}
