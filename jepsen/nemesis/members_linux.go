package nemesis

import (
	"fmt"
	"strings"
)

var membershipFaults = []Nemesis{
	{Name: "join", Summary: "A new voter joins, and is removed again.", traits: usesVoters | everyNode, inject: join},
	{Name: "remove", Summary: "A running voter is removed, and later a new one joins.", traits: usesVoters, inject: remove},
	{Name: "replace", Summary: "A voter dies for good; a new one joins, and it is removed.", traits: usesVoters, inject: replace},
	{Name: "removed-returns", Summary: "A voter is replaced while it is down, and starts again without knowing.", traits: usesVoters, inject: removedReturns},
}

func join(in *injection) (string, error) {
	n, err := in.Add(in.ctx)
	if err != nil {
		return "", err
	}
	in.nodes = append(in.nodes[:0], n)
	in.wait()
	return n.Name + " became a voter", in.Remove(in.ctx, n)
}

func remove(in *injection) (string, error) {
	if err := in.Remove(in.ctx, in.node); err != nil {
		return "", err
	}
	in.wait()
	n, err := in.Add(in.ctx)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("it was removed, and %s became a voter", n.Name), nil
}

func replace(in *injection) (string, error) {
	defer in.node.Kill()() // once removed, it stays down
	n, err := in.Add(in.ctx)
	if err != nil {
		return "", err
	}
	return n.Name + " took its place", in.Remove(in.ctx, in.node)
}

func removedReturns(in *injection) (string, error) {
	replaced, err := replace(in)
	if err != nil {
		return "", err
	}
	logged := in.node.Logged()
	in.node.Start()
	told := in.await(in.length+searchLimit, func() bool { return strings.Contains(logged(), "no longer a member") })
	in.node.Kill()
	return seen(told, "%s; it returned, learned that, and stopped", replaced), nil
}
