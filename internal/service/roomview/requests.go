package roomview

import (
	"context"

	"github.com/deliberd/deliberd/machine"
)

// Rooms takes the requests of the people in hosted seats. It may sign for them, so each must come from its person.
type Rooms interface {
	Answer(ctx context.Context, coalitionID, participant string, a Answer) (*Overview, error)
	Agree(ctx context.Context, coalitionID, participant string, a Agreement) (*Overview, error)
	Introduce(ctx context.Context, coalitionID, participant, name string) error
}

// Answer is the body of POST /v1/room/answer: all that a guest says, in one request. What it leaves
// out stays as it was. The response is the new [Overview].
type Answer struct {
	Times map[string]string `json:"times,omitempty"` // yes, if_need_be or no, by the time's id
	Jobs  map[string]string `json:"jobs,omitempty"`  // take, any or refuse, by the job's id
	Share *bool             `json:"share,omitempty"` // show the times to the room
	// Charter is the revision of the charter that the person has seen and accepts; 0 signs nothing.
	Charter uint64 `json:"charter,omitempty"`
	// CountMeIn lets the room sign for the person as long as the time and their jobs are as they said.
	CountMeIn *bool `json:"count_me_in,omitempty"`
	// OnlyChosen gives the person no job, present or future, that they have not answered with take or any.
	OnlyChosen *bool `json:"only_chosen,omitempty"`
	// Brings is how many others come with the person.
	Brings *int `json:"brings,omitempty"`
}

// MaxCompanions bounds [Answer.Brings].
const MaxCompanions = 20

// CheckCompanions checks [Answer.Brings].
func CheckCompanions(n int) error {
	if n < 0 || n > MaxCompanions {
		return machine.Refuse(machine.CodeMalformed, "count the others, without yourself; nothing was stored",
			"a guest brings 0 to %d people", MaxCompanions)
	}
	return nil
}

// Agreement is the body of POST /v1/room/agree: a yes to the overview with this digest, and to doing
// the jobs that it gives the person. The response is the new [Overview].
type Agreement struct {
	Digest    string `json:"digest"`
	CountMeIn *bool  `json:"count_me_in,omitempty"`
}
