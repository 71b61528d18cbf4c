package integration

import "testing"

func TestAnAnswerInAnotherSpellingIsPointedOutUnlessTheCallerInsists(t *testing.T) {
	ada, ben, _ := agents(t, start(t))
	round := ada.Call("deliberatic_open_round", `{"title":"Which valve?","participants":["ada","ben","cyd"]}`).At("round")
	first := ada.Call("deliberatic_submit_position", f(`{"round":%q,"answer":"Valve B"}`, round)).At("argument")
	has(t, ben.Fails("same_answer", "deliberatic_submit_position", f(`{"round":%q,"answer":"valve b.","exact":false}`, round)).Text(),
		`"Valve B"`, "deliberatic_support", `"exact"`, "support: "+first)
	ben.Call("deliberatic_submit_position", f(`{"round":%q,"answer":"valve b.","exact":true}`, round))
}
