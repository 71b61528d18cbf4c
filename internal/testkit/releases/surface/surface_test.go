package surface

import (
	"encoding/json"
	"maps"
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

func TestEveryReleasedNameIsMissedOnceItIsGone(t *testing.T) {
	t.Parallel()
	release, err := Released()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ item, fact, want string }{
		{"command deliberd agora vote", "", "is gone"},
		{"command deliberd agora vote", "--reason value", "lost --reason value"},
		{"command deliberd", "--json bool", "lost --json bool"},
		{"configuration", "http string", "lost http string"},
		{"rpc acp.submit", "", "is gone"},
		{"rpc agora.veto", "params.body.reason string", "lost params.body.reason string"},
		{"rpc agora.get", "result.actionHash string", "lost result.actionHash string"},
		{"route GET /events", "", "is gone"},
		{"mcp acp_submit", "", "is gone"},
	} {
		today := maps.Clone(release)
		if c.fact == "" {
			delete(today, c.item)
		} else {
			today[c.item] = maps.Clone(release[c.item])
			delete(today[c.item], c.fact)
		}
		if got, want := Breaks(release, today), []string{c.item + ": " + c.want}; !slices.Equal(got, want) {
			t.Errorf("got breaks %q, want %q", got, want)
		}
	}
}

func TestACompactListHasEachSharedFactOnce(t *testing.T) {
	t.Parallel()
	const (
		root = "command deliberd\n\t--as\tvalue\n\t--json\tbool\n\t--version\tbool\n"
		own  = "command deliberd a\n\t--as\tint\tvalue\n\t--version\tbool\n"
		tool = "mcp agora_vote\n\tparams.reason\tstring\n"
		veto = "rpc agora.veto\n\tauth\tsignature\n\tparams.body.reason\tstring\n\tresult.result\tobject\n"
		vote = "rpc agora.vote\n\tauth\tsignature\n\tparams.sig\tstring\n"
		list = "rpc m\n\tauth\tbearer\n\tparams.limit\tinteger\n\tresult.next\tstring\n"
	)
	s, err := parse(root + own + "\t--json\tbool\n" + tool + "\tresult\tobject\n" +
		veto + "\tparams.sig\tstring\n\tresult.seq\tinteger\n" + vote + list)
	if got, want := s.Compact().String(), root+own+tool+veto+vote+list; err != nil || got != want {
		t.Errorf("got %v and\n%s\nwant\n%s", err, got, want)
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
