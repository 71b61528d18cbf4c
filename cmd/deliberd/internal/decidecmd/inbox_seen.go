package decidecmd

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
)

// seen names the call that an answer is about, so that the signature holds for no other. Either hash may be empty.
type seen struct{ call, content string }

// seenIn hashes a whole action, given as canonical JSON.
func seenIn(action []byte) seen {
	request := approval.Request("", action, 0)
	return seen{request.CallSHA256, request.ContentSHA256}
}

// flag is the value of --call that names these hashes.
func (s seen) flag() string { return strings.TrimSuffix(s.call+","+s.content, ",") }

// matches reports whether s has each hash that expected names.
func (s seen) matches(expected seen) bool {
	return (expected.call == "" || expected.call == s.call) && (expected.content == "" || expected.content == s.content)
}

// allowing is the answer that a confirmation or a review states if it is a yes to a named call, and is otherwise empty.
func (s seen) allowing(yes bool) string { return cli.Yes(yes && s != seen{}, "allow") }

// namesTheCall reports whether a kind of action takes the hashes.
func namesTheCall(kind string) bool {
	return slices.Contains([]string{
		string(agora.KindVote), string(acp.KindRespond), string(acp.KindResolve),
		string(deliberatic.KindConfirm), string(deliberatic.KindReview),
	}, kind)
}

// warnUnnamed is for a yes under a rule that is given without --call.
func (a *app) warnUnnamed() {
	a.Warn("without --call, your yes names no call, and `proof verify --keys` does not count it; " +
		"`deliberd approve ID` shows the call and signs it")
}

// The help of --call.
const (
	seenHelp     = "sign which call you answer: a JSON object, @FILE, or the hashes that \"deliberd inbox --show\" prints"
	allowingHelp = "sign that you allow this tool call: a JSON object, @FILE, or the hashes that \"deliberd inbox --show\" prints"
)

// seenFlag adds --call to a command that answers a decision, and reads it into s before the command runs.
func (a *app) seenFlag(cmd *cobra.Command, s *seen, help string) *cobra.Command {
	value := cmd.Flags().String("call", "", help)
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) (err error) {
		if cmd.Flags().Changed("call") {
			if *s, err = a.readSeen(*value); err != nil {
				return err
			}
		}
		return run(cmd, given)
	}
	return cmd
}

func (a *app) readSeen(value string) (seen, error) {
	hashes := strings.Split(strings.ToLower(strings.TrimSpace(value)), ",")
	if len(hashes) <= 2 && !slices.ContainsFunc(hashes, func(hash string) bool { return !isSHA256(hash) }) {
		return seen{hashes[0], strings.Join(hashes[1:], "")}, nil
	}
	if !strings.ContainsAny(value, "{@") && !cli.Exists(value) {
		return seen{}, cli.Usage("--call is %q; give a JSON object, @FILE, or the hashes that \"deliberd inbox --show\" prints", value)
	}
	action, err := a.JSONValue("--call", value, false)
	if err != nil {
		return seen{}, err
	}
	hash, err := approval.HashOf(action)
	if err != nil {
		return seen{}, err
	}
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(action, &fields) // HashOf has found an object
	if string(fields["type"]) == `"tool_call"` {
		delete(fields, "type")
	}
	if len(fields) == 3 && fields["server"] != nil && fields["tool"] != nil && fields["arguments"] != nil {
		return seen{content: hash}, nil // a tool call without its id
	}
	text, err := canon.CanonicalizeIntegers(action)
	return seenIn(text), err
}
