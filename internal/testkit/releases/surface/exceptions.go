package surface

// Exception is a break that cannot be repaired, because two releases need different
// things under one name, or the removal of something that never worked.
type Exception struct {
	Release string
	Break   string // how the lines of [Breaks] begin
	Reason  string
}

// Exceptions are the accepted breaks. The guard fails on one that matches nothing.
var Exceptions = []Exception{
	{"7ac96ee", "command deliberd acp submit: lost --quorum int", "e12b547 made it unsigned; a negative quorum was never valid"},
	{"7ac96ee", "rpc cluster.join: is gone", nodesOnly},
	{"7ac96ee", "rpc cluster.ready: is gone", nodesOnly},
	{"7ac96ee", "rpc cluster.address: is gone", nodesOnly},
	{"e12b547", "mcp acp_submit: lost params.proposal_id string", "every value was refused, because it must equal an id that the server chooses"},
}

const nodesOnly = "only nodes send it, and a node of 7ac96ee cannot run the state machine of e12b547; it is refused with advice"
