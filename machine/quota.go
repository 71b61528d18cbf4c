package machine

import "math/bits"

// Quota bounds what somebody sends and keeps open. An hour's worth can be spent
// at once; it comes back evenly over the next hour.
type Quota struct {
	Actions int64 `json:"actions_per_hour" minimum:"60" maximum:"1000000000" doc:"Actions an hour, refused ones included."`
	Bytes   int64 `json:"bytes_per_hour" minimum:"4194304" maximum:"1000000000000" doc:"Bytes of signed actions an hour."`
	Open    int64 `json:"open" minimum:"1" maximum:"1000000000" doc:"Rounds, proposals and Coalitions that have not ended."`
}

// The quotas of who has been given no other. An operator's is for all that it
// answers for together, itself included.
var (
	PrincipalQuota = Quota{Actions: 10_000, Bytes: 32 << 20, Open: 1_000}
	OperatorQuota  = Quota{Actions: 200_000, Bytes: 512 << 20, Open: 20_000}
	NodeQuota      = Quota{Actions: 500_000, Bytes: 2 << 30, Open: 10_000}
)

// CodeOverQuota is the refusal of an action beyond a quota. It is not kept: the
// same action is taken after the milliseconds in data.wait_ms.
const CodeOverQuota = "over_quota"

// QuotaOf is the quota in force for a principal.
func (p Principal) QuotaOf() Quota {
	switch {
	case p.Quota != nil:
		return *p.Quota
	case p.Kind == Operator:
		return OperatorQuota
	case p.Kind == Node:
		return NodeQuota
	}
	return PrincipalQuota
}

// Began says that the newest event begins something of somebody's that will end
// by another: it counts against his quota until then.
func (s *Step) Began(who string) { s.Events[len(s.Events)-1].Begins = who }

// Ended says that the newest event ends what [Step.Began] has counted.
func (s *Step) Ended(who string) { s.Events[len(s.Events)-1].Ends = who }

const hour = 3_600_000_000 // µs

// Usage is what of a quota is used up. Two buckets are kept as the moment at
// which each will be full again, in microseconds of replicated time.
type Usage struct {
	Actions, Bytes int64
	Open           int64
}

// Charge takes one action of so many bytes. When a bucket lacks room it takes
// nothing and says how many milliseconds to wait.
func (u *Usage) Charge(q Quota, size int, now Stamp) (wait int64) {
	at, held := int64(now)*1000, u.at(now)
	actions := max(held.Actions, at) + hour/q.Actions
	bytes := max(held.Bytes, at) + int64(size)*hour/q.Bytes
	if over := max(actions, bytes) - at - hour; over > 0 {
		return (over + 999) / 1000
	}
	u.Actions, u.Bytes = actions, bytes
	return 0
}

// at is the usage at a moment. What was charged before the time was set back by more than
// an hour would block its sender until then, and is forgotten.
func (u Usage) at(now Stamp) Usage {
	if max(u.Actions, u.Bytes) > int64(now)*1000+hour+setBackSlack {
		return Usage{Open: u.Open}
	}
	return u
}

// setBackSlack covers a node's own charges by a clock that differs from cluster time.
const setBackSlack = 60_000_000 // µs

// Used is how much of a quota is used up at one moment.
type Used struct {
	Actions int64 `json:"actions"`
	Bytes   int64 `json:"bytes"`
	Open    int64 `json:"open"`
}

// Of says how much of a quota is used up at a moment.
func (u Usage) Of(q Quota, now Stamp) Used {
	u = u.at(now)
	part := func(full, quota int64) int64 {
		missing := min(max(0, full-int64(now)*1000), hour)
		hi, lo := bits.Mul64(uint64(missing), uint64(quota))
		lo, carry := bits.Add64(lo, hour/2, 0) // to the nearest: charges are rounded down
		n, _ := bits.Div64(hi+carry, lo, hour)
		return int64(n)
	}
	return Used{Actions: part(u.Actions, q.Actions), Bytes: part(u.Bytes, q.Bytes), Open: u.Open}
}
