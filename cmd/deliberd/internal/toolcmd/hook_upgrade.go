package toolcmd

import (
	"context"
	"fmt"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// A policy keeps its meaning when deliberd is upgraded, so hook install only offers the present starting policy.

// releasedPolicies names the starting policies of 0.5.0 by the SHA-256 of their texts.
var releasedPolicies = map[string]string{
	"9b3b19c38f1bc3403725292f7cd5b5a2640292b9491030fcffd5f5305f00f1fb": holdAll,
	"ba0e7334153d0c6682dd06e1e803fe693df930058bfb824a375794b474bc2929": holdRisky,
	"2580dd2eb964211ef83a3bc743d11f08465c063d0e073d33e3d86c1b5c005dd1": holdTeam,
}

const whatIsNew = "The new starting policy asks git what a call will change, and shows approvers the commits and the lost files."

// askToUpgrade offers a person the present version of the starting policy that the file is.
func (s *setup) askToUpgrade(ctx context.Context) (policyChange, error) {
	typed, err := s.Prompt(ctx, fmt.Sprintf("%s is the starting policy %s of 0.5.0.\n%s\n"+
		"Move the file aside, and write the new one? [y/N] ", s.o.Policy, s.o.hold, whatIsNew))
	if yes, _ := input.Bool(typed); err != nil || !yes {
		return keepPolicy, err
	}
	return replacePolicy, s.o.parseStarting()
}

// upgradeOffer says how to get the present starting policy. It is empty for a policy that asks git.
func upgradeOffer(p *policy.Policy) string {
	var how string
	switch hold, inCluster := releasedPolicies[p.SHA256()], p.Origin() != ""; {
	case p.Git != nil:
		return ""
	case hold == holdTeam:
		how = "Your team has that of 0.5.0. `deliberd hook check --hold team` prints the new one, " +
			"which your lead can paste under Rules in the console."
	case inCluster:
		how = "`deliberd hook check --hold team` prints it, for your lead to compare with your team's."
	case hold != "":
		how = fmt.Sprintf("You have that of 0.5.0. To switch, run this command with --hold %s, for each of your agents.", hold)
	default:
		how = "To have your own policy do so, add the line `git: {}`, and run this command again."
	}
	return whatIsNew + "\n" + how
}
