package decidecmd

import (
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
)

func TestOnlyOneRefusalShowsThatAPositionDoesNotAllow(t *testing.T) {
	for refusal, want := range map[*client.Error]bool{
		nil:                                  false,
		{Code: deliberatic.CodeAlreadyVoted}: false,
		{Code: deliberatic.CodeOtherWinner}:  true,
		{Code: deliberatic.CodeOtherWinner, Data: map[string]any{"winner": "another"}}: false,
	} {
		if got := saysNotAllowing(refusal); got != want {
			t.Errorf("%+v: got %v, want %v", refusal, got, want)
		}
	}
}
