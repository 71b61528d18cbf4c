package pack

// maxRoomNeeds is how many task templates a hosted room takes.
const maxRoomNeeds = 6

// RoomTemplates are the task templates that become the needs of a hosted room.
func (d *Definition) RoomTemplates() []Template {
	return d.Templates[:min(len(d.Templates), maxRoomNeeds)]
}
