package membership

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestBodiesAndParametersAreWhatTheirSchemasSay(t *testing.T) {
	x, y, z := keyOf(t, "x").Public().X(), keyOf(t, "y").Public().X(), keyOf(t, "z").Public().X()
	node := nodeID(t, "x")
	jws := strings.Repeat("h", 90) + ".." + strings.Repeat("s", 86)
	invite := func(key, role, expires, more string) string {
		return fmt.Sprintf(`{"key":%s,"role":%s,"expires_in_ms":%s%s}`, key, role, expires, more)
	}
	join := func(more string) string {
		return fmt.Sprintf(`{"invitation":"%s","role":"voter","pbft_key":"%s","attest_key":"%s","proof":"%s"%s}`, x, y, z, jws, more)
	}
	many := `["/dns/a/tcp/1"`
	for i := range MaxAddrs {
		many += fmt.Sprintf(`,"/dns/a/tcp/%d"`, i+2)
	}
	key := `"` + x + `"`
	machinetest.Bodies(t, New(), map[string]machinetest.Texts{
		string(KindInvite): {[]string{invite(key, `"voter"`, "1", ""), invite(key, `"observer"`, "604800000", `,"operator":"a/b@c"`), invite(key, `"observer"`, "1e3", "")},
			[]string{invite(key, `"voter"`, "0", ""), invite(key, `"voter"`, "604800001", ""), invite(key, `"voter"`, "1.5", ""), invite(key, `"voter"`, `"1"`, ""),
				invite(key, `"voter"`, "1e21", ""), invite(key, `"joining"`, "1", ""), invite(key, `null`, "1", ""), invite(`"short"`, `"voter"`, "1", ""), invite(`7`, `"voter"`, "1", ""),
				invite(key, `"voter"`, "1", `,"operator":""`), invite(key, `"voter"`, "1", `,"operator":null`), invite(key, `"voter"`, "1", `,"operator":"a b"`),
				invite(key, `"voter"`, "1", `,"more":1`), invite(key, `"voter"`, "1", `,"Operator":"a"`), `{"role":"voter","expires_in_ms":1}`, `{}`, `[]`, `null`, `"x"`}},
		string(KindUninvite): {[]string{`{"key":` + key + `}`}, []string{`{"key":"short"}`, `{}`, `{"key":` + key + `,"x":1}`}},
		string(KindApprove): {[]string{`{"change":"01KE0000000000000000000001"}`},
			[]string{`{"change":"01ke0000000000000000000001"}`, `{"change":"81KE0000000000000000000001"}`, `{"change":"01KE000000000000000000000"}`, `{"change":""}`, `{}`, `{"change":null}`}},
		string(KindJoin): {[]string{join(""), join(`,"addrs":["/ip4/10.0.0.1/tcp/1","/dns4/x/tcp/1"]`)},
			[]string{join(`,"addrs":null`), join(`,"addrs":["/ip4/10.0.0.1/tcp/1","/ip4/10.0.0.1/tcp/1"]`), join(`,"addrs":["a"]`), join(`,"addrs":["/"]`), join(`,"addrs":["/3:"]`), join(`,"addrs":["/ä"]`),
				join(`,"addrs":` + many + `]`), join(`,"addrs":["/dns/` + strings.Repeat("a", 246) + `/tcp/1"]`), join(`,"x":1`), strings.Replace(join(""), "..", ".", 1), strings.Replace(join(""), "voter", "removed", 1),
				strings.Replace(join(""), `"proof"`, `"Proof"`, 1), `{}`}},
		string(KindRestate):         {[]string{`{}`}, []string{`{"x":1}`}},
		string(KindSwitch):          {[]string{`{}`}, []string{`{"x":1}`}},
		string(KindReady):           {[]string{`{}`}, []string{`{"x":1}`, `null`, `[]`}},
		string(KindRemove):          {[]string{`{"node":"` + node + `"}`}, []string{`{"node":"` + node[:51] + `"}`, `{"node":"` + node[:51] + `0"}`, `{"node":"agent"}`, `{}`}},
		string(KindUpgrade):         {{`{"version":2}`, `{"version":9,"without":["` + node + `"]}`}, {`{}`, `{"version":1}`, `{"version":"2"}`, `{"version":2,"without":["x"]}`, `{"version":2,"without":["` + node + `","` + node + `"]}`}},
		string(KindWithdraw):        {[]string{`{"version":2}`}, []string{`{}`, `{"version":1}`, `{"version":"2"}`, `{"version":2,"x":1}`}},
		string(KindAnnounce):        {[]string{`{"addrs":["/ip4/10.0.0.1/tcp/1"]}`}, []string{`{"addrs":[]}`, `{}`, `{"addrs":null}`, `{"addrs":[1]}`, `{"addrs":"/ip4/10.0.0.1/tcp/1"}`, `{"addrs":["/3:"]}`, `{"addrs":["/ip4/10.0.0.1/tcp/1","/ip4/10.0.0.1/tcp/1"]}`}},
		string(KindRenew):           {[]string{`{"node":"` + nodeID(t, "node0") + `"}`}, []string{`{}`, `{"node":"x"}`}},
		string(KindRetain):          {[]string{`{"after_ms":0}`, `{"after_ms":86400000}`}, []string{`{}`, `{"after_ms":-1}`}},
		string(KindLimit):           {[]string{`{"principal":"b","total_bytes":5}`}, []string{`{}`, `{"principal":"b","total_bytes":-1}`}},
		string(QueryUsage):          {[]string{`{}`, `{"principal":"b"}`}, []string{`{"x":1}`}},
		string(KindEraseLeftBehind): {[]string{`{"kind":"agora","id":"ada/pay"}`}, []string{`{"kind":"agora"}`}},
		string(KindErase):           {[]string{`{"kind":"agora","id":"ada/pay"}`}, []string{`{"kind":"agora"}`, `{"kind":"node","id":"x"}`}},
		string(KindClaim):           {[]string{`{"pattern":"a.*","owners":["b"]}`}, []string{`{"pattern":"a","owners":[]}`, `{"pattern":"a","owners":["b","b"]}`}},
		string(KindConfirm):         {[]string{`{"node":"` + node + `","proof":"` + jws + `"}`}, []string{`{"node":"` + node + `"}`, `{"node":"x","proof":"` + jws + `"}`}},

		"membership.revoke_invitation": {[]string{`{"key":` + key + `}`}, []string{`{"key":"short"}`, `{}`}},
		string(KindCancel):             {[]string{`{"change":"01KE0000000000000000000001"}`}, []string{`{}`, `{"change":"x"}`}},
		string(KindReject):             {[]string{`{"change":"01KE0000000000000000000001"}`}, []string{`{}`, `{"change":"x"}`}},
		string(KindAddOperator):        {[]string{`{"id":"b","key":` + key + `}`, `{"id":"b","name":"B","key":` + key + `}`}, []string{`{"id":"b"}`, `{"id":"a b","key":` + key + `}`}},
		string(KindRekeyOperator):      {[]string{`{"id":"b","key":` + key + `}`}, []string{`{"id":"b","key":"short"}`}},
		string(KindRetireOperator):     {[]string{`{"id":"b"}`, `{"id":"b","successor":"c"}`}, []string{`{}`, `{"id":"b","successor":""}`}},
		string(QueryOperators):         {[]string{`{}`}, []string{`{"x":1}`}},
		string(QueryPreview):           {[]string{`{"what":"invite","operator":"b"}`}, []string{`{"what":"dissolve"}`, `{"change":"x"}`}},
		"membership.recover":           {[]string{`{"record":{}}`}, []string{`{}`, `{"record":"x"}`, `{"record":{},"x":1}`}},
		"membership.members":           {[]string{`{}`}, []string{`{"x":1}`}},
		"membership.genesis":           {[]string{`{}`}, []string{`{"x":1}`}},
		"membership.changes":           {[]string{`{}`}, []string{`{"x":1}`}},
		"membership.invitations":       {[]string{`{}`, `{"state":"open"}`, `{"state":"pending_approval"}`}, []string{`{"state":""}`, `{"state":"closed"}`, `{"state":null}`, `{"x":1}`}},
	})
}

func TestEveryKindAndQueryHasASchema(t *testing.T) {
	for _, k := range New().Kinds() {
		if machinetest.Schema(t, k.Schema) == nil || k.Summary == "" || len(k.By) == 0 || !strings.HasPrefix(k.Name, Name+".") {
			t.Errorf("%s is not described", k.Name)
		}
		if k.Strangers != (k.Name == string(KindJoin) || k.Name == "membership.recover") {
			t.Errorf("%s: strangers %v", k.Name, k.Strangers)
		}
	}
	for _, q := range New().Queries() {
		if machinetest.Schema(t, q.Schema) == nil || q.Summary == "" || q.Run == nil {
			t.Errorf("%s is not described", q.Name)
		}
	}
}

func TestMalformedBodiesAreRefusedByTheMachine(t *testing.T) {
	c := newCluster(t, 1, 0)
	for _, k := range New().Kinds() {
		actor := "op0"
		if k.By[0] == machine.Node {
			actor = nodeID(t, "node0")
		}
		c.Refused("malformed", actor, k.Name, map[string]any{"more": 1})
	}
	c.Refused("out_of_range", "op0", KindInvite, Invite{Key: keyOf(t, "x").Public().X(), Role: RoleVoter, ExpiresInMS: MaxExpiryMS + 1})
	c.Refused("unknown_kind", "op0", "membership.dissolve", struct{}{})
}
