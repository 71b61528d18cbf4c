package secret

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

var (
	usual  = Names{"*password", "api_key", "*token", "authorization"}
	marker = regexp.MustCompile(`"` + toolcall.HiddenPrefix + `[0-9a-f]{64}"`)
)

func TestNamedArgumentsAreHiddenAtAnyDepthAndInPairs(t *testing.T) {
	key := NewKey()
	for given, want := range map[string]string{
		`{"user": "kim", "max_tokens": 12345678901234567890}`:                                         `{"user": "kim", "max_tokens": 12345678901234567890}`,
		`{"Password":"s","n":12345678901234567890,"t":"<"}`:                                           `{"Password":#,"n":12345678901234567890,"t":"<"}`,
		`{"a":[{"API-Key":1,"apiKey":{"b":"s"},"pass\u0077ord":""}]}`:                                 `{"a":[{"API-Key":#,"apiKey":#,"password":#}]}`,
		`{"reset_password":true,"token":null}`:                                                        `{"reset_password":true,"token":null}`,
		`{"h":[{"Name":"Authorization","Value":"s"},{"name":"a","value":"b"}]}`:                       `{"h":[{"Name":"Authorization","Value":#},{"name":"a","value":"b"}]}`,
		`{"env":["GH_TOKEN=s","A=b"],"headers":[["Authorization","s"],["a","b"],"authorization: s"]}`: `{"env":[#,"A=b"],"headers":[["Authorization",#],["a","b"],#]}`,
		`{"argv":["TOKEN=x; rm"]}`:                                                                    `{"argv":["TOKEN=x; rm"]}`,
		`{"a":{"password":"s"},"a":1}`:                                                                `#`,
		`"{\"password\":\"s\"}"`:                                                                      `#`,
		`[{"password":"s"}]`:                                                                          `#`,
	} {
		recorded, forged := key.Hide(Call{}, usual, []byte(given))
		if got := marker.ReplaceAllString(string(recorded), "#"); got != want || forged || len(usual.Find([]byte(given))) != strings.Count(want, "#") {
			t.Errorf("%s: %s, forged %v, want %s", given, got, forged, want)
		}
	}
}

func TestAnHMACDependsOnKeyServerToolPathAndValue(t *testing.T) {
	key, seen := NewKey(), map[string]bool{}
	for i, c := range []struct {
		key       Key
		call      Call
		arguments string
	}{
		{key, Call{"a", "b"}, `{"token":"1"}`}, {NewKey(), Call{"a", "b"}, `{"token":"1"}`}, {key, Call{"ab", ""}, `{"token":"1"}`},
		{key, Call{"a", "c"}, `{"token":"1"}`}, {key, Call{"a", "b"}, `{"x":{"token":"1"}}`}, {key, Call{"a", "b"}, `{"token":1}`},
	} {
		recorded, _ := c.key.Hide(c.call, usual, []byte(c.arguments))
		again, _ := c.key.Hide(c.call, usual, []byte(c.arguments))
		mac := string(marker.Find(recorded))
		if seen[mac] || !bytes.Equal(recorded, again) {
			t.Errorf("call %d: %s, then %s", i, recorded, again)
		}
		seen[mac] = true
	}
}

func TestAKeyFileIsPrivateAndKeptAndNeverPrinted(t *testing.T) {
	path := filepath.Join(t.TempDir(), "key")
	first, err := OpenKey(path)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := OpenKey(path); err != nil || !bytes.Equal(first.bytes(), again.bytes()) {
		t.Errorf("another key: %v", err)
	}
	if info, _ := os.Stat(path); runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Error(info.Mode())
	}
	if printed := fmt.Sprintf("%+v", first); len(printed) > keySize {
		t.Error(printed)
	}
	os.WriteFile(path, []byte("abcdef"), 0o600)
	if _, err := OpenKey(path); err == nil || strings.Contains(err.Error(), "abcdef") {
		t.Error(err)
	}
}

func FuzzARecordHasOnlyHMACsWhereSecretsWere(f *testing.F) {
	f.Add(`{"a":[{"name":"token","value":1}],"env":["TOKEN=s"],"password":"s"}`)
	key := NewKey()
	f.Fuzz(func(t *testing.T, arguments string) {
		recorded, _ := key.Hide(Call{}, usual, []byte(arguments))
		if !json.Valid(recorded) {
			t.Fatalf("%s", recorded)
		}
		args, _ := decode(recorded)
		usual.walk(args, nil, func(at []string, value any, _ bool) any {
			if !marker.Match(encode(value)) {
				t.Errorf("%q stays in %s", at, recorded)
			}
			return value
		})
	})
}
