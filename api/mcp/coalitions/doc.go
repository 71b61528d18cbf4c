// Package coalitions lets an MCP client take part in Coalitions: the fourteen tools and
// three resources of Coalition Protocol v0.1, "The CoalitionKit MCP server", and the tools
// say, read_talk and answer_room.
//
// Each seat is an ordinary member (package coalition/member) with an agent key and an
// owner key of its own, so it has the rights and limits of one that speaks A2A. All
// that a tool shows is rebuilt from the log as the host exports it to that member:
// this package never sees what is outside the caller's scope.
//
// The owner key signs a join, and decisions that the person has made in an
// elicitation (package elicit) or at /v1/agent/answers. It signs nothing else.
//
// An [Account] says where a caller's seats are kept: [Local] in folders, [Hosted]
// sealed under a token of one node. A [Node] adds the seats of viewer tokens, which are in
// the replicated state, and serves /v1/agent, where a hosted member's person offers,
// decides and fills the vault without MCP.
package coalitions
