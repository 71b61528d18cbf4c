package coalitionstart

import (
	"testing"
	"time"
)

func TestASentenceNamesItsWindow(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 1, 5, 10, 30, 0, 0, time.FixedZone("", 3600)) // a Tuesday
	for sentence, want := range map[string]string{
		"cook dinner on Friday":          "Fri 8 00:00 to Fri 8 23:59",
		"buy wine by Friday":             "Tue 5 10:30 to Fri 8 23:59",
		"camp from Friday until Sunday":  "Fri 8 00:00 to Sun 10 23:59",
		"call today":                     "Tue 5 10:30 to Tue 5 23:59",
		"paint this weekend":             "Sat 9 00:00 to Sun 10 23:59",
		"move next week":                 "Mon 11 00:00 to Sun 17 23:59",
		"plant in March":                 "Mon 1 00:00 to Wed 31 23:59",
		"pay by Sat":                     "Tue 5 10:30 to Sat 9 23:59",
		"sing on 9 January":              "Sat 9 00:00 to Sat 9 23:59",
		"answer in 3 hours":              "Tue 5 10:30 to Tue 5 13:30",
		"sort the photos of 2020-02-02":  "",
		"cook, but not on 2027-02-30 ok": "",
	} {
		got := ""
		if start, end, ok := Window(sentence, now); ok {
			got = start.Format("Mon 2 15:04") + " to " + end.Format("Mon 2 15:04")
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", sentence, got, want)
		}
	}
}

func TestASentencesHourIsReadOrNoticed(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 1, 4, 10, 30, 0, 0, time.UTC) // a Monday
	for sentence, want := range map[string]string{
		"run the soak test on Tuesday at 14:00":       "Tue 14:00 to 15:00",
		"book the rig on Tuesday from 14:00 to 16:00": "Tue 14:00 to 16:00",
		"tennis tomorrow at 7pm for 2 hours":          "Tue 19:00 to 21:00",
		"buy wine by Friday at 17:00":                 "unread",
		"cook for five on Friday":                     "",
	} {
		got := ""
		if start, end, ok := Hours(sentence, now); ok {
			got = start.Format("Mon 15:04") + " to " + end.Format("15:04")
		} else if NamesHour(sentence) {
			got = "unread"
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", sentence, got, want)
		}
	}
}
