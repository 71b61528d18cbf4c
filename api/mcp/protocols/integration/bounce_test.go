package integration

import "testing"

func TestADocumentIsBouncedWithTools(t *testing.T) {
	ada, ben, cyd := agents(t, start(t))
	run := ada.Call("bounce_start", `{"document":"Pay in 30 days.","agents":["ben","ada"],"passes":2,"private":true}`).At("run")
	cyd.Fails("not_found", "bounce_get", f(`{"run":%q}`, run))
	turn := ben.Call("bounce_get", f(`{"run":%q,"wait_ms":50000}`, run))
	has(t, turn.Text(), "Pay in 30 days.", "bounce_pass")
	has(t, ben.Call("bounce_pass", f(`{"run":%q,"previous":%q,"output":"Pay now."}`, run, turn.At("asks.0.arguments.previous"))).Text(), "has ended: converged")
	is(t, ada.Call("bounce_get", f(`{"run":%q}`, run)), "document", "Pay now.")
}
