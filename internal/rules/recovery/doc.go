// Package recovery holds the documents with which a cluster continues after it has lost
// its quorum for good.
//
// Each surviving voter signs a [Closing], its last statement in the epoch, and hands it
// out in a [Report]. [Make] joins the reports of at least n−q+1 voters into a [Record].
// That many voters intersect every quorum: if they are honest, the other voters can attest
// nothing more, and the highest certificate among the reports covers all that was attested.
// Operators sign the record, and every survivor applies [Record.Action] in one entry
// directly after the record's base. That entry opens the next epoch.
//
// The package is pure. What [Record.Check] accepts is a replicated rule.
package recovery

// Version is the format of reports and records.
const Version = 1

// Codes of refusals.
const (
	CodeBad      = "bad_recovery"      // a report or record that is damaged, or does not fit the others or the cluster
	CodeTooFew   = "too_few_survivors" // fewer than n−q+1 voters have reported
	CodeUnsigned = "recovery_unsigned" // an operator that the record names has not signed it
)
