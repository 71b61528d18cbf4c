// Package stored is the arithmetic of quotas on stored bytes. Package fsm measures the bytes and finds who pays.
//
// What a vote stores depends on the round's opener, and what a round's end stores depends on its voters. So that
// neither can silence the other, an account has two tabs. Only the one that no other party can inflate stops votes.
package stored

import "github.com/deliberd/deliberd/machine"

// An ordinary action stores at most perAction bytes, and perByte for each signed byte.
const (
	perAction = 8 << 10
	perByte   = 3
)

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

// A sender in debt may store so many bytes a second with remedies, and a day's worth at once.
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

// Tab counts charged bytes.
type Tab struct {
	Recent int64 // those that time has not paid off
	Held   int64 // those that archiving has not given back
}

// Account is what somebody has stored.
type Account struct {
	Own      Tab   // the decisions that it has opened, and its other actions up to their shares
	All      Tab   // those, the rest of its actions, and the deadlines and ends of its decisions
	Remedies int64 // the used part of its reserve
	Total    int64 // the limit of Held; 0: none
	Second   int64 // the cluster time of Recent and Remedies
}

// Fields lists the numbers in their stored order.
func (a *Account) Fields() [7]*int64 {
	return [...]*int64{&a.Own.Recent, &a.Own.Held, &a.All.Recent, &a.All.Held, &a.Remedies, &a.Total, &a.Second}
}

// At is the account after time has paid off what it can.
func (a Account) At(now machine.Stamp, t Terms) Account {
	const longest = 1 << 30 // keeps the products within 63 bits
	second := int64(now) / 1000
	passed := min(max(0, second-a.Second), longest)
	a.Own.Recent = max(0, a.Own.Recent-passed*t.rate)
	a.All.Recent = max(0, a.All.Recent-passed*t.rate)
	a.Remedies = max(0, a.Remedies-passed*t.reserve)
	a.Second = second
	return a
}

// Charge is some stored bytes. All includes Own.
type Charge struct{ Own, All int64 }

// Add charges the account, which may lead into debt.
func (a *Account) Add(c Charge) {
	a.Own = Tab{a.Own.Recent + c.Own, a.Own.Held + c.Own}
	a.All = Tab{a.All.Recent + c.All, a.All.Held + c.All}
}

// GiveBack takes an archived charge off the total.
func (a *Account) GiveBack(c Charge) {
	a.Own.Held, a.All.Held = max(0, a.Own.Held-c.Own), max(0, a.All.Held-c.All)
}

// Wait is the milliseconds until a tab is out of debt.
func (t Terms) Wait(tab Tab) int64 { return wait(tab.Recent, t.rate, hour) }

// RemedyWait is the milliseconds until an account's reserve takes another remedy.
func (t Terms) RemedyWait(a Account) int64 { return wait(a.Remedies, t.reserve, day) }

func wait(used, perSecond, burst int64) int64 {
	return max(0, (used+perSecond-1)/perSecond-burst) * 1000
}
