package coalitionstart

import (
	"strings"
	"testing"
)

func TestADraftListsTheWordsThatAreInNoField(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ goal, want string }{
		{"Picnic on Saturday at 1pm for the four of us. We need sandwiches, 2 salads and a blanket.", ""},
		{"Cena el 8 de enero a las 21h en casa de Marta, somos 2. Hay que traer tarta, cava y pan", ""},
		{"Film circle every other Friday at 8:15pm starting Jan 11, we take turns to host", ""},
		{"Fair on 12 January 11-3. Gate shifts 11-1 and 1-3, 2 people each", ""},
		{"Sync: Tue Jan 22 8am, Tue Jan 22 9pm or Wed Jan 23 10pm Berlin time", "8am|9pm|10pm Berlin time"},
		{"Dad's 70th in Lisbon!! Sat 23 March, dinner 8pm at Taberna do Mar, 18 of us incl kids", "dinner 8pm|do Mar|incl kids"},
		{"5-a-side next thurs 8-9pm, first 10 get to play. someone bring bibs + ball", "someone bring bibs + ball"},
		{"Quiz on Friday at 7pm. Reply by Thursday, €7.50 each, viva España", "Reply by Thursday|€7.50 each|viva España"},
	} {
		if got := strings.Join(read(c.goal, "", now).unused, "|"); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.goal, got, c.want)
		}
	}
}
