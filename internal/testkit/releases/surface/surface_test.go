package surface

import (
	"encoding/json"
	"errors"
	"io/fs"
	"reflect"
	"slices"
	"testing"
)

func method(t *testing.T, params, result string) Facts {
	t.Helper()
	facts := Facts{}
	for path, text := range map[string]string{"params": params, "result": result} {
		var s jsonSchema
		if err := json.Unmarshal([]byte(text), &s); err != nil {
			t.Fatal(err)
		}
		facts.addSchema(path, &s)
	}
	return facts
}

func TestOnlyChangesThatBreakACallerAreBreaks(t *testing.T) {
	t.Parallel()
	object := func(fields, required string) string {
		return `{"type":"object","properties":{` + fields + `},"required":[` + required + `]}`
	}
	const id, n = `"id":{"type":"string"}`, `"n":{"type":"integer"}`
	params, result := object(id+`,`+n+`,"c":{"enum":["a","b"]}`, `"id"`), object(id, `"id"`)
	for name, c := range map[string]struct {
		params, result string
		want           []string
	}{
		"nothing changes":  {params, result, nil},
		"it accepts more":  {object(`"id":true,"n":{"type":"number"},"c":{"type":"string"},"new":`+object(id, `"id"`), ``), result, nil},
		"it returns more":  {params, object(id+`,`+n, `"id","n"`), nil},
		"a value is gone":  {object(id+`,`+n+`,"c":{"enum":["a"]}`, `"id"`), result, []string{`rpc m: lost params.c ="b"`}},
		"a type changes":   {object(id+`,"n":{"type":"string"},"c":true`, `"id"`), result, []string{"rpc m: lost params.n integer"}},
		"it requires more": {object(id+`,`+n+`,"c":true`, `"id","n"`), result, []string{"rpc m: newly requires params.n"}},
		"a result is renamed": {params, object(`"ID":{"type":"string"}`, `"ID"`),
			[]string{"rpc m: lost result.id required", "rpc m: lost result.id string"}},
		"a result may be absent": {params, object(id, ``), []string{"rpc m: lost result.id required"}},
	} {
		got := Breaks(Surface{"rpc m": method(t, params, result)}, Surface{"rpc m": method(t, c.params, c.result)})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got breaks %q, want %q", name, got, c.want)
		}
	}
}

func TestADeprecatedFormServesARelease(t *testing.T) {
	t.Parallel()
	then, now := Facts{"params.round_id string": true}, Facts{"params.roundId string": true}
	got := Breaks(Surface{"rpc m": then, "rpc gone": {}}, Surface{"rpc m": now, "rpc m" + deprecatedForm: then})
	if want := []string{"rpc gone: is gone"}; !slices.Equal(got, want) {
		t.Errorf("got breaks %q, want %q", got, want)
	}
}

func TestAFrozenListIsNeverReplaced(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := (Surface{"route GET /": {}}).Freeze(dir, "r"); err != nil {
		t.Fatal(err)
	}
	if err := (Surface{}).Freeze(dir, "r"); !errors.Is(err, fs.ErrExist) {
		t.Errorf("freezing a release again: got %v, want %v", err, fs.ErrExist)
	}
}

func FuzzAListReadsBackAsItWasWritten(f *testing.F) {
	f.Add("command deliberd\n\t--help\t-h\tbool\n\t--json\tbool\nroute GET /healthz\n")
	f.Add("\tno\titem\n")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := parse(text)
		if err != nil {
			return
		}
		if again, err := parse(s.String()); err != nil || !reflect.DeepEqual(again, s) {
			t.Errorf("read back %v, %v; want %v", again, err, s)
		}
	})
}
