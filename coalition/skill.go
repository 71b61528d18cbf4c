package coalition

// Skill is a Markdown text that a host offers to a member's agent: instructions from the
// bound pack, or a lesson that a Coalition wrote when it dissolved.
type Skill struct {
	ID    string `json:"id,omitempty"` // of a lesson, as in [Dissolve]
	Name  string `json:"name"`
	Title string `json:"title"`
	Text  string `json:"text"`
}
