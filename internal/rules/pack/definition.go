package pack

import (
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/gardener"
)

// MaxDefinition is the largest [Definition] in bytes: it is installed by one action.
const MaxDefinition = 768 << 10

// Definition is what a host installs of a pack. Evals and the acceptance journey are not
// part of it.
type Definition struct {
	Header
	Roles      []Role                     `json:"roles" minItems:"1" maxItems:"64"` // in the order of pack.yaml
	Vocabulary map[string]json.RawMessage `json:"vocabulary,omitempty"`             // a word, or {one, other}
	Schemas    map[string]json.RawMessage `json:"schemas,omitempty"`                // by need, offer, task and resource; without references
	Policies   []Policy                   `json:"policies,omitempty" maxItems:"64"`
	Templates  []Template                 `json:"task_templates,omitempty" maxItems:"32"`
	Skills     []Skill                    `json:"skills,omitempty" maxItems:"32"`
	Lessons    []Skill                    `json:"lessons,omitempty" maxItems:"16"`
	Views      json.RawMessage            `json:"views,omitempty" type:"object"` // for catalog.ParseViews
	Mint       []MintTemplate             `json:"mint,omitempty" maxItems:"32"`

	// PublicLessons names the Lessons that go to every member of a later Coalition.
	PublicLessons []string `json:"public_lessons,omitempty" minItems:"1" maxItems:"16" uniqueItems:"true"`
}

// Header is the part of a [Definition] that pack.yaml states in the same form.
type Header struct {
	Name       string      `json:"name" pattern:"^[a-z0-9][a-z0-9-]{0,63}$"`
	Version    string      `json:"version" maxLength:"128"`
	Strategy   *Strategy   `json:"strategy,omitempty"`
	Suggest    *Suggest    `json:"suggest,omitempty"`
	Connectors []Connector `json:"connectors,omitempty" maxItems:"32"`
	Compare    []Compared  `json:"compare,omitempty" maxItems:"4"`
	Public     []Public    `json:"public,omitempty" maxItems:"2"`
}

// Ref is how a charter names the pack.
func (h *Header) Ref() *coalition.Pack { return &coalition.Pack{Name: h.Name, Version: h.Version} }

// Ability is something that a role may do.
type Ability string

// The abilities.
const (
	MayCharter   Ability = "charter"
	MayOffer     Ability = "offer"
	MayDecide    Ability = "decide"
	MayDecideOwn Ability = "decide_own"
	MayCommit    Ability = "commit"
)

// Role is a role that a charter may use.
type Role struct {
	ID string `json:"id"`
	Grant
}

// Grant is what pack.yaml says of a role.
type Grant struct {
	Label string    `json:"label,omitempty" minLength:"1" maxLength:"64"`
	May   []Ability `json:"may" enum:"charter,offer,decide,decide_own,commit" minItems:"1" uniqueItems:"true"`
}

// Role finds a role; nil if the pack declares none of this id.
func (d *Definition) Role(id string) *Role {
	if i := slices.IndexFunc(d.Roles, func(r Role) bool { return r.ID == id }); i >= 0 {
		return &d.Roles[i]
	}
	return nil
}

// RoleIDs lists the roles in their order.
func (d *Definition) RoleIDs() (ids []string) {
	for _, r := range d.Roles {
		ids = append(ids, r.ID)
	}
	return ids
}

// Grants reports whether one of the roles has one of the abilities.
func (d *Definition) Grants(roles []string, abilities ...Ability) bool {
	return slices.ContainsFunc(d.Roles, func(r Role) bool {
		return slices.Contains(roles, r.ID) && slices.ContainsFunc(r.May, func(a Ability) bool { return slices.Contains(abilities, a) })
	})
}

// DefaultRole is the first role that may both offer and decide; "" if there is none.
func (d *Definition) DefaultRole() string {
	for _, r := range d.Roles {
		if slices.Contains(r.May, MayOffer) && slices.Contains(r.May, MayDecide) {
			return r.ID
		}
	}
	return ""
}

// Needed lists the abilities of which a member's payload needs one; none for most types.
func Needed(payload any) []Ability {
	switch p := payload.(type) {
	case coalition.Offer:
		return []Ability{MayOffer}
	case coalition.Commit:
		return []Ability{MayCommit}
	case coalition.Decide:
		switch p.Subject.Kind {
		case coalition.SubjectCharter:
			return []Ability{MayCharter, MayDecide}
		case coalition.SubjectCommitment, coalition.SubjectTask:
			return []Ability{MayDecide, MayDecideOwn}
		}
		return []Ability{MayDecide}
	}
	return nil
}

// Strategy selects how the Gardener plans.
type Strategy struct {
	Allocation string    `json:"allocation"`
	Fairness   *Fairness `json:"fairness,omitempty"`
}

// Fairness holds the keys that the strategy auction reads.
type Fairness struct {
	Weight      float64 `json:"weight,omitempty" minimum:"0" maximum:"10"`
	MaxRatio    float64 `json:"max_ratio,omitempty" exclusiveMinimum:"0" maximum:"1000000000"`
	MinuteValue uint64  `json:"minute_value,omitempty" minimum:"1"`
}

// Settings are the strategy's fairness keys as the Gardener takes them.
func (s *Strategy) Settings() gardener.Fairness {
	if s.Fairness == nil {
		return gardener.Fairness{}
	}
	return gardener.Fairness(*s.Fairness)
}

// Suggest lists phrases of the goals that the pack fits.
type Suggest struct {
	Keywords []string `json:"keywords,omitempty" minLength:"1" maxLength:"64" maxItems:"50"`
	Examples []string `json:"examples,omitempty" minLength:"1" maxLength:"500" maxItems:"50"`
}

// Connector is a program that an operator runs for a Coalition. A node never does.
type Connector struct {
	Name    string   `json:"name" pattern:"^[a-z0-9][a-z0-9-]{0,63}$"`
	Command []string `json:"command" minLength:"1" maxLength:"4096" minItems:"1" maxItems:"64"`
}

// Compared is a private set that every seat is asked for.
type Compared struct {
	ID       string   `json:"id" pattern:"^[a-z][a-z0-9-]{0,31}$"`
	Label    string   `json:"label" minLength:"1" maxLength:"60"`
	Question Question `json:"question"`
	Mode     string   `json:"mode,omitempty" enum:"overlap,count"`          // "": overlap
	MinSeats int      `json:"min_seats,omitempty" minimum:"2" maximum:"64"` // 0: every seated person
}

// Public is a question whose answers the whole room sees.
type Public struct {
	ID       string   `json:"id" pattern:"^[a-z][a-z0-9-]{0,31}$"`
	Label    string   `json:"label" minLength:"1" maxLength:"60"`
	Question Question `json:"question"`
	Why      string   `json:"why,omitempty" maxLength:"300"`
	Search   bool     `json:"search,omitempty"`
}

// Question is what a seated person is asked.
type Question struct {
	Text    string   `json:"text" minLength:"1" maxLength:"200"`
	Kind    string   `json:"kind"`
	Options []string `json:"options,omitempty" minLength:"1" maxLength:"60" maxItems:"12" uniqueItems:"true"`
	Why     string   `json:"why,omitempty" maxLength:"300"`
}

// Template is a need that the host publishes once the deciders have accepted the charter.
type Template struct {
	ID           string            `json:"id" pattern:"^[a-z0-9][a-z0-9-]{0,63}$"`
	Title        string            `json:"title" minLength:"1" maxLength:"200"`
	Description  string            `json:"description,omitempty" maxLength:"4000"`
	Role         string            `json:"role,omitempty"` // for whom it is meant; others may offer too
	Requirements []string          `json:"requirements,omitempty" minLength:"1" maxLength:"200" maxItems:"64"`
	Scope        *coalition.Scope  `json:"scope,omitempty"`
	Window       *coalition.Window `json:"window,omitempty"`
	Ext          json.RawMessage   `json:"ext,omitempty" type:"object"`
}

// Need is the template as a need. life is its window unless it has its own.
func (t *Template) Need(id string, life coalition.Window) coalition.Need {
	if t.Window != nil {
		life = *t.Window
	}
	return coalition.Need{NeedID: id, Description: t.Title, Requirements: append([]string{}, t.Requirements...), Window: life, Ext: t.Ext}
}

// Skill is a Markdown text for agents, or the template of a lesson.
type Skill struct {
	Name  string `json:"name" minLength:"1" maxLength:"256"`
	Title string `json:"title" maxLength:"256"`
	Text  string `json:"text"`
}

// MintTemplate is a Mint configuration with the calls that its server must refuse.
type MintTemplate struct {
	Name   string          `json:"name" minLength:"1" maxLength:"256"` // the path of its file
	Config json.RawMessage `json:"config" type:"object"`
	Tests  json.RawMessage `json:"tests" type:"object"`
}
