package llm

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Providers report some problems of an account under a status that means something else, such as 400 or 429.
// The patterns match from the start of a message, because a server may quote the prompt further on.
var (
	badKeyText = lazyregexp.New(`(?i)^(API key (not valid|expired|not found)|(incorrect|invalid) API key|` +
		`please pass a valid API key|missing (or invalid )?authorization header)`)
	noCreditText = lazyregexp.New(`(?i)^((your )?credit balance is too low|insufficient (balance|credits)|` +
		`you have reached your (specified )?(workspace )?API usage limits|your prepayment credits are depleted|` +
		`your [\w -]{0,60}(used all available credits|doesn't have any credits))`)
	tokenLimitText = lazyregexp.New(`(?i)^request too large.{0,300}?limit:? (\d{1,12}), requested:? (\d{1,12})`)

	noCreditCodes = []string{
		"insufficient_quota", "billing_hard_limit_reached", "billing_not_active", "exceeded_current_quota_error",
	}
)

// badKey reports whether the error says that the key is wrong or missing. A nil error does not.
func (e *apiError) badKey() bool {
	return e != nil && (e.Code == "invalid_api_key" || badKeyText.MatchString(e.text()))
}

// noCredit reports whether the error says that the account's credit or spending limit is used up.
func (e *apiError) noCredit() bool {
	if e == nil {
		return false
	}
	named := func(code string) bool { return e.Code == code || e.Type == code }
	return slices.ContainsFunc(noCreditCodes, named) || noCreditText.MatchString(e.text())
}

// overTokenLimit returns the advice for a request that alone exceeds the account's rate limit, so that no wait
// helps. It is empty for any other error.
func overTokenLimit(message string) string {
	m := tokenLimitText.FindStringSubmatch(message)
	if m == nil {
		return ""
	}
	limit, _ := strconv.ParseInt(m[1], 10, 64)
	if requested, _ := strconv.ParseInt(m[2], 10, 64); requested <= limit {
		return ""
	}
	return fmt.Sprintf("shorten the input, lower max_tokens, or have the account's limit of %d tokens raised", limit)
}
