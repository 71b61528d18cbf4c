package host

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/machine"
)

// What a bound pack changes ("Binding a pack to a Coalition"). Only state-machine version 2
// binds one, so the rules here need no further test of the version.

// bind returns the pack under which an event is judged; nil if there is none. The first
// charter binds it, and package lifecycle keeps later ones from naming another.
func (s *step) bind(r *roomRecord, m incoming) (p *pack.Pack, err error) {
	c, _ := m.Body().(coalition.Charter)
	switch {
	case c.Pack != nil && s.Version < feature.Packs && r.Pack == "":
		return nil, refuse(coalition.PackViolation, "this host has no packs: leave pack out")
	case c.Pack != nil && r.Size == 0 && m.from == coalition.HostParticipant:
		if p, err = s.installed(*c.Pack); err != nil {
			return nil, err
		}
		r.Pack = p.Hash
		if err := s.relyOn(p.Name, r.Operator); err != nil {
			return nil, err
		}
	default:
		if p, err = s.pack(r.Pack); err != nil || p == nil {
			return nil, err
		}
	}
	for _, role := range c.Roles {
		if p.Role(role.ID) == nil {
			return nil, refuse(coalition.NotAuthorized, ucd.Sprintf("the pack has no role %q; its roles are %s", role.ID, strings.Join(p.RoleIDs(), ", ")))
		}
	}
	return p, nil
}

// completePack fills in what a charter that names a pack leaves out: the operator's default
// version, or the bound one, and all the pack's roles.
func (s *step) completePack(r *roomRecord, charter map[string]any) error {
	ref, _ := charter["pack"].(map[string]any)
	name, _ := ref["name"].(string)
	version, written := ref["version"].(string)
	if s.Version < feature.Packs || name == "" || !written && ref["version"] != nil {
		return nil
	}
	p, err := s.pack(r.Pack)
	switch {
	case err != nil || p != nil:
	case version == "":
		p, err = s.defaultPack(name, r.Operator)
	default:
		p, err = s.installed(coalition.Pack{Name: name, Version: version})
	}
	if err != nil {
		return err
	}
	if ref["version"] = cmp.Or(version, p.Version); charter["roles"] == nil {
		var roles []coalition.CharterRole
		for _, id := range p.RoleIDs() {
			roles = append(roles, coalition.CharterRole{ID: id})
		}
		charter["roles"] = roles
	}
	return nil
}

// checkExt is the pack's part of step 5. Without a pack, ext must be absent.
func (s *step) checkExt(m coalition.Message) error {
	offer, _ := m.Body().(coalition.Offer)
	need, _ := m.Body().(coalition.Need)
	if offer.Ext == nil && need.Ext == nil {
		return nil
	}
	p, err := s.packOf(m.CoalitionID)
	if err != nil {
		return err
	}
	if p == nil {
		return refuse(coalition.SchemaInvalid, "ext is for Coalitions with a pack")
	}
	s.Work.Spend(len(m.Payload))
	if no := p.CheckExt(m.Body()); no != nil {
		return refusal(no)
	}
	return nil
}

// applyAble is [step.apply] with the pack's part of step 9: a message needs an ability that
// one of its sender's roles grants.
func (s *step) applyAble(r *roomRecord, p *pack.Pack, m incoming) (*lifecycle.View, error) {
	if p == nil || m.from == coalition.HostParticipant {
		return s.apply(r, m)
	}
	unable, err := s.unable(r, p, m)
	if err != nil {
		return nil, err
	}
	view, err := s.apply(r, m)
	var no *coalition.Refusal
	if unable != "" && (err == nil || errors.As(err, &no) && !slices.Contains(beforeAbilities, no.Code)) {
		return nil, refuse(coalition.NotAuthorized, unable)
	}
	return view, err
}

var beforeAbilities = []coalition.Code{coalition.UnknownParticipant, coalition.StageMismatch, coalition.NotADecider}

// unable says why the roles do not allow a message; "" if they do. A joiner cannot read the
// charter yet, so one who asks for an unknown role is told the choice.
func (s *step) unable(r *roomRecord, p *pack.Pack, m incoming) (string, error) {
	join, _ := m.Body().(coalition.Join)
	for _, role := range join.RolesRequested {
		if p.Role(role) == nil {
			return ucd.Sprintf("the pack has no role %q; its roles are %s", role, strings.Join(p.RoleIDs(), ", ")), nil
		}
	}
	needed := pack.Needed(m.Body())
	if needed == nil {
		return "", nil
	}
	view, err := s.life(r.ID).View(s.Now)
	if err != nil {
		return "", err
	}
	member, err := view.Member(m.from)
	if err != nil || member == nil || p.Grants(member.Roles, needed...) {
		return "", err
	}
	return ucd.Sprintf("none of your roles has one of the abilities %v", needed), nil
}

// judgeByPack is the first half of step 12.
func (s *step) judgeByPack(r *roomRecord, p *pack.Pack, view *lifecycle.View, m incoming) (steward.Verdict, error) {
	if p == nil || !slices.ContainsFunc(p.Policies, func(x pack.Policy) bool { return slices.Contains(x.AppliesTo, m.Type) }) {
		return steward.Verdict{Action: steward.Allow}, nil
	}
	if err := s.Work.Busy(); err != nil {
		return steward.Verdict{}, err
	}
	q, err := question(view, m)
	if err != nil {
		return steward.Verdict{}, err
	}
	j := p.Judge(q)
	s.Work.Spend(j.Steps / 100)
	if no := j.Refusal(); no != nil {
		return j.Verdict, refusal(no)
	}
	return j.Verdict, s.countOutcome(r, m, j.PolicyID)
}

// templateID is the id of the need that a task template becomes. They ascend in the pack's order.
func (r *roomRecord) templateID(i int) string { return r.numbered("template", i) }

// numbered derives the id of the ith thing of a kind, which is known before the thing exists.
func (r *roomRecord) numbered(kind string, i int) string {
	created, _ := coalition.ParseTime(r.CreatedAt) // the host wrote it
	return ulidOf(machine.Stamp(created.UnixMilli()), append([]byte{byte(i)}, digest(kind, r.ID, strconv.Itoa(i))...))
}

// templates are those of its pack that a Coalition takes: all, or in a room the first few.
func (r Reader) templates(id string, p *pack.Pack) ([]pack.Template, error) {
	if isRoom, err := machine.Has(r.Tx, prefixHostedRoom+id); err != nil || !isRoom {
		return p.Templates, err
	}
	return p.RoomTemplates(), nil
}

// draft has the host publish the pack's task templates once every decider has accepted the
// charter. A template for roles that nobody holds waits until somebody joins in one.
func (s *step) draft(r *roomRecord, p *pack.Pack, view *lifecycle.View, m incoming) error {
	if p == nil || m.Type != coalition.TypeDecide && m.Type != coalition.TypeJoin && m.Type != coalition.TypeCharter {
		return nil
	}
	templates, err := Reader{Tx: s.Tx}.templates(r.ID, p)
	if err != nil || len(r.Drafted) >= len(templates) {
		return err
	}
	charter, err := view.Charter()
	if err != nil || view.Stage() == lifecycle.StageGerminate {
		return err
	}
	members, err := view.Members()
	if err != nil || slices.ContainsFunc(charter.Deciders, func(id string) bool {
		return !slices.ContainsFunc(members, func(m lifecycle.Member) bool { return m.ID == id && m.Accepted })
	}) {
		return err
	}
	for i, t := range templates {
		scope, addressable := heldScope(t.Scope, members)
		if !addressable || slices.Contains(r.Drafted, t.ID) {
			continue
		}
		r.Drafted = append(slices.Clip(r.Drafted), t.ID)
		need := t.Need(r.templateID(i), coalition.Window{Start: r.CreatedAt, End: charter.Deadline})
		if _, err := s.note(r, &utterance{Envelope: coalition.Envelope{Type: coalition.TypeNeed, Scope: scope, Payload: canon.MustMarshal(need)}}); err != nil {
			return err
		}
	}
	return nil
}

// heldScope is a template's scope without the roles that nobody holds, which no scope may name.
func heldScope(declared *coalition.Scope, members []lifecycle.Member) (scope coalition.Scope, addressable bool) {
	if declared == nil {
		return coalition.Scope{Audience: coalition.Everybody}, true
	}
	scope = coalition.Scope{Audience: declared.Audience, Redact: declared.Redact}
	for _, role := range declared.Roles {
		if slices.ContainsFunc(members, func(m lifecycle.Member) bool { return slices.Contains(m.Roles, role) }) {
			scope.Roles = append(scope.Roles, role)
		}
	}
	return scope, scope.Audience != coalition.Roles || scope.Roles != nil
}

// PackMetadata is what a member's feed says of the bound pack, as JSON: name, version, vocabulary,
// the schemas of needs and offers, and details of the template needs that the member may see.
// It is nil without a pack, and for somebody who is no member.
func (r Reader) PackMetadata(id, participant string) (json.RawMessage, error) {
	room, err := r.step().room(id)
	if err != nil || room == nil || room.Pack == "" {
		return nil, err
	}
	v, err := r.viewer(id, participant)
	if err != nil || v.ID == "" {
		return nil, err
	}
	p, err := r.step().pack(room.Pack)
	if err != nil {
		return nil, err
	}
	templates, err := r.templates(id, p)
	if err != nil {
		return nil, err
	}
	schemas, needs, vocabulary := map[string]json.RawMessage{}, map[string]any{}, p.Vocabulary
	if vocabulary == nil {
		vocabulary = map[string]json.RawMessage{}
	}
	for _, kind := range []string{"need", "offer"} {
		if p.Schemas[kind] != nil {
			schemas[kind] = p.Schemas[kind]
		}
	}
	for i, t := range templates {
		if t.Scope == nil && (v.enrolled == nil || v.enrolled.Kind != "edge") || t.Scope != nil && t.Scope.Redact == nil && t.Scope.Reaches(coalition.HostParticipant, v.Member) {
			needs[room.templateID(i)] = map[string]string{"template": t.ID, "detail": t.Description, "role": t.Role}
		}
	}
	return canon.Marshal(map[string]any{"name": p.Name, "version": p.Version, "vocabulary": vocabulary, "schemas": schemas, "needs": needs})
}
