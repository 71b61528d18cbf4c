package host

import (
	"errors"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// KindEnroll invites a participant that is no person's agent; enrolled.go has its rules.
var KindEnroll = machine.DeclareAction(table, "enroll", openers, "Invite a business, a machine or an edge adapter, which sees and sends less than a member, to a Coalition that you created.",
	(*step).enroll, machine.Binding, machine.Since(feature.Enrollment))

// Keys of enrolled participants. P is a participant.
//
//	enrolled/C/seat/P          Enrollment
//	enrolled/C/party/<task>/P  P has offered on the task, or a plan has named it for the task
//	enrolled/C/shown/<event>/P P receives this Coalition-wide event
const prefixEnrolled = "enrolled/"

func enrolledKey(id, what, participant string) string {
	return prefixEnrolled + id + "/" + what + "/" + participant
}

// Enrollment is what a participant that is no person's agent may do.
type Enrollment struct {
	Kind    string           `json:"kind" enum:"business,machine,edge"`
	Roles   []string         `json:"roles,omitempty" minLength:"1" maxLength:"128" maxItems:"64" uniqueItems:"true" doc:"Roles that the participant may take; none by default."`
	Sources []string         `json:"sources,omitempty" enum:"voice,camera,chat,device,document" uniqueItems:"true" doc:"Of an edge: the sources that it may report; all by default."`
	Scope   *coalition.Scope `json:"scope,omitempty" doc:"Of an edge: who may see its sources, and so the widest scope of its observations."`
}

// Enroll is the body of coalition.enroll.
type Enroll struct {
	Coalition   string `json:"coalition" is:"ulid"`
	Participant string `json:"participant,omitempty" minLength:"1" maxLength:"128" doc:"By default the kind and a number, such as machine-1."`
	Key         string `json:"key" is:"key" doc:"x of the invitation's public key"`
	Enrollment
}

func (s *step) enroll(b Enroll) (Seated, error) {
	r, err := s.running(b.Coalition)
	if err != nil {
		return Seated{}, err
	}
	if b.Kind != "edge" && (b.Sources != nil || b.Scope != nil) {
		return Seated{}, machine.Refuse(machine.CodeMalformed, "leave them out", "only an edge has sources and a scope")
	}
	if b.Scope != nil && (b.Scope.Redact != nil || max(len(b.Scope.Participants), len(b.Scope.Roles)) > MaxAddressed) {
		return Seated{}, machine.Refuse(machine.CodeMalformed, "give only an audience and its list", "an edge's scope takes no redact, and lists at most %d", MaxAddressed)
	}
	if r.Enrolled++; b.Participant == "" {
		b.Participant = fmt.Sprint(b.Kind, "-", r.Enrolled)
	}
	if err := s.checkEnrollable(r, b); err != nil {
		return Seated{}, err
	}
	if err := s.invitations(r, []Invited{{Participant: b.Participant, Key: b.Key, Roles: b.Roles}}); err != nil {
		return Seated{}, err
	}
	return Seated{Coalition: r.ID, Participant: b.Participant}, errors.Join(machine.Save(s.Tx, enrolledKey(r.ID, "seat", b.Participant), b.Enrollment), s.saveRoom(r))
}

// checkEnrollable keeps a participant's kind fixed: it decides what the participant has been shown.
func (s *step) checkEnrollable(r *roomRecord, b Enroll) error {
	old, err := enrollment(s.Tx, r.ID, b.Participant)
	if err != nil {
		return err
	}
	seat, err := s.seat(r.ID, b.Participant)
	if err != nil {
		return err
	}
	if old == nil && seat != nil || old != nil && old.Kind != b.Kind {
		return machine.Refuse(machine.CodeAlreadyExists, "choose another name", "%s is another kind of participant already", b.Participant)
	}
	view, err := s.life(r.ID).View(s.Now)
	if err != nil {
		return err
	}
	charter, err := view.Charter()
	if err != nil {
		return err
	}
	if charter == nil {
		return machine.Refuse(machine.CodeBusy, "send the same action again", "the charter waits for the host's signature").With("wait_ms", 1000).Passing()
	}
	if slices.Contains(charter.Deciders, b.Participant) {
		return machine.Refuse(machine.CodeMalformed, "choose a name that is not among the deciders", "%s is a decider, and only members decide", b.Participant)
	}
	for _, role := range b.Roles {
		if !slices.ContainsFunc(charter.Roles, func(known coalition.CharterRole) bool { return known.ID == role }) {
			return machine.Refuse(machine.CodeNotFound, "name a role of the charter", "the charter has no role %s", role)
		}
	}
	return nil
}

// enrollment is nil for a member, and for a name that nobody has.
func enrollment(tx machine.Tx, id, participant string) (*Enrollment, error) {
	return machine.Load[Enrollment](tx, enrolledKey(id, "seat", participant))
}
