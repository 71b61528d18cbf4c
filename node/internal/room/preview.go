package room

import "context"

// Preview describes a room to somebody who is invited. It leaves out the room's code, because
// a personal invitation admits only one person.
func (s *Service) Preview(ctx context.Context, id string) (Door, error) {
	r, err := s.load(ctx, id)
	if err != nil {
		return Door{}, err
	}
	door := r.door()
	door.Code, door.Link = "", ""
	return door, nil
}
