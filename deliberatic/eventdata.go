package deliberatic

import "github.com/deliberd/deliberd/internal/base/eventdata"

func init() {
	eventdata.Declare[Opened]("deliberatic.opened")
	eventdata.Declare[ArgumentAdded]("deliberatic.positioned", "deliberatic.challenged", "deliberatic.supported")
	eventdata.Declare[Rejection]("deliberatic.position_rejected")
	eventdata.Declare[Related]("deliberatic.related")
	eventdata.Declare[EvidenceAdded]("deliberatic.evidence_added")
	eventdata.Declare[Withdrawal]("deliberatic.withdrawn")
	eventdata.Declare[Finished]("deliberatic.finished")
	eventdata.Declare[Checked]("deliberatic.checked")
	eventdata.Declare[Measured]("deliberatic.measured")
	eventdata.Declare[DeclinedEvent]("deliberatic.declined")
	eventdata.Declare[Evaluated]("deliberatic.evaluated")
	eventdata.Declare[Voted]("deliberatic.confirmed")
	eventdata.Declare[Prepared]("deliberatic.prepared")
	eventdata.Declare[EvidenceClosed]("deliberatic.evidence_closed")
	eventdata.Declare[FrozenEvent]("deliberatic.frozen")
	eventdata.Declare[CertifiedEvent]("deliberatic.certified")
	eventdata.Declare[Escalated]("deliberatic.escalated")
	eventdata.Declare[Reviewed]("deliberatic.reviewed")
	eventdata.Declare[Verdict](DecidedEvent)
	eventdata.Declare[Rated]("deliberatic.rated")
	eventdata.Declare[Learned](LearnedEvent)
	eventdata.Declare[Ratified]("deliberatic.ratified")
	eventdata.Declare[VoteOpened]("deliberatic.vote_opened")
	eventdata.Declare[VoteCast]("deliberatic.vote_cast")
	eventdata.Declare[VoteClosed]("deliberatic.vote_closed")
	eventdata.Declare[Proposal]("deliberatic.amendment_suggested")
}
