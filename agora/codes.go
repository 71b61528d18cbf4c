package agora

// Codes of refusals, named after the errors of Agora's README, which has no
// name for the last five. See package machine for the shared ones.
const (
	CodeInvalidProposal = "invalid_proposal"       // InvalidProposalError
	CodeNotAVoter       = "not_a_voter"            // NotAVoterError
	CodeNotAVetoer      = "not_a_vetoer"           // NotAVetoerError
	CodeResolved        = "round_already_resolved" // RoundAlreadyResolvedError
	CodeReasonRequired  = "veto_reason_required"   // a veto without a visible reason
	CodeInvalidChoice   = "invalid_choice"         // neither yes, no nor abstain
	CodeNoDelegation    = "delegation_not_allowed" // the round has not opted into it
	CodeDelegationCycle = "delegation_cycle"       // a vote would come back to its voter
	CodeAmbiguousID     = "ambiguous_id"           // several rounds have the id; name one as PROPOSER/ID
)
