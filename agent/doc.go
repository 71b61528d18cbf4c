// Package agent runs an agent: it waits for what a principal is asked, hands each ask
// to a [Handler], checks the answer, signs it and sends it. [Command] makes a handler
// of any command line and [Model] one of a language model; docs/reference/agents.md describes both.
//
//	err := agent.Run(ctx, agent.Config{Client: c, Handler: agent.Command("python3 judge.py", log)})
//
// A handler reads what others have written and may be misled by it. So it chooses
// only among the actions that answer its ask, and only for that ask's round or proposal.
// Nothing else is signed.
//
// Nothing is kept on disk: the inbox says what is still to be answered.
package agent
