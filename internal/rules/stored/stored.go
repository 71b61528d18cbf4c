// Package stored is the arithmetic of quotas on stored bytes. Package fsm measures the bytes and finds who pays.
package stored

import "github.com/deliberd/deliberd/machine"

// An ordinary action stores at most perAction bytes, and perByte for each signed byte.
const (
	perAction = 8 << 10
	perByte   = 3
)

// MaxPassed is the most that one sender's actions in one decision pass on to its opener. It covers about 20 answers
// to the largest audience, and 256 participants together stay within the default rate.
const MaxPassed = 512 << 10

// smallestAction is less than the size of any signed action.
const smallestAction = 256

// Share is the most that an ordinary action of a signed size stores.
func Share(signed int) int64 { return perAction + perByte*int64(signed) }

// Rate is the bytes that a quota lets its holder store in an hour. It covers the shares of all the actions that the
// quota admits, so ordinary actions alone never lead into debt.
func Rate(q machine.Quota) int64 {
	return perAction*min(q.Actions, q.Bytes/smallestAction) + perByte*q.Bytes
}

// Lengths of time, in seconds.
const (
	hour = 3600
	day  = 24 * hour
)

// A sender may store so many bytes a second from its reserve, and a day's worth at once.
const (
	operatorReserve  = 256
	principalReserve = 1
)

// Terms are the bytes a second by which an account recovers.
type Terms struct{ rate, reserve int64 }

// TermsOf gives a principal's terms.
func TermsOf(p machine.Principal) Terms {
	t := Terms{rate: Rate(p.QuotaOf())/hour + 1, reserve: principalReserve}
	if p.Kind == machine.Operator {
		t.reserve = operatorReserve
	}
	return t
}

// Account is what somebody has stored.
type Account struct {
	Recent   int64 // the charged bytes that time has not paid off
	Held     int64 // those that archiving has not given back
	Drawn    int64 // the used part of its reserve
	Remedies int64 // that of a second reserve, which only remedies use
	Total    int64 // the limit of Held; 0: none
	Second   int64 // the cluster time of Recent and the reserves
}

// Fields lists the numbers in their stored order.
func (a *Account) Fields() [6]*int64 {
	return [...]*int64{&a.Recent, &a.Held, &a.Drawn, &a.Remedies, &a.Total, &a.Second}
}

// At is the account after time has paid off what it can.
func (a Account) At(now machine.Stamp, t Terms) Account {
	const longest = 1 << 30 // keeps the products within 63 bits
	second := int64(now) / 1000
	passed := min(max(0, second-a.Second), longest)
	a.Recent = max(0, a.Recent-passed*t.rate)
	a.Drawn = max(0, a.Drawn-passed*t.reserve)
	a.Remedies = max(0, a.Remedies-passed*t.reserve)
	a.Second = second
	return a
}

// Wait is the milliseconds until an account is within its rate.
func (t Terms) Wait(a Account) int64 { return wait(a.Recent, t.rate, hour) }

// ReserveWait is the milliseconds until a reserve with this used part takes another action.
func (t Terms) ReserveWait(drawn int64) int64 { return wait(drawn, t.reserve, day) }

func wait(used, perSecond, burst int64) int64 {
	return max(0, (used+perSecond-1)/perSecond-burst) * 1000
}
