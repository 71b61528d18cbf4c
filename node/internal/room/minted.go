package room

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/service/mint"
)

// A device is its owner's mint document, whose event id names it, and what its seat has sent since.
// Any node rebuilds it from the log.

const (
	maxDevices   = 8
	deviceSuffix = " (device)"
)

// The states of a device.
const (
	deviceMinting = "minting" // only in the response; the feed has the outcome
	deviceTested  = "tested"
	deviceSeated  = "seated"
	deviceLate    = "late"
)

// Device is a minted device or resource, and its seat.
type Device struct {
	Device        string    `json:"device"`
	Label         string    `json:"label"`
	Template      string    `json:"template"` // device or resource
	Owner         string    `json:"owner"`
	Seat          string    `json:"seat,omitempty"`
	State         string    `json:"state"` // tested (its owner may approve it), seated, or late (it can get no seat any more)
	Needs         []string  `json:"needs"` // that require it
	Readings      []Reading `json:"readings"`
	Hours         []string  `json:"hours"`               // when a resource can be booked, such as 09:00-12:00
	TimeZone      string    `json:"time_zone,omitempty"` // of those hours
	Minutes       int       `json:"minutes,omitempty"`   // of one of its slots
	Limit         int       `json:"limit,omitempty"`     // holds at a time
	Prerequisites []string  `json:"prerequisites"`       // for which its owner vouches by approving it
	Holds         []Hold    `json:"holds"`               // the latest for each need
}

// Reading is the latest value of a device's field.
type Reading = mint.Measurement

// Hold is a time that a resource has taken for a need.
type Hold struct {
	ID     string `json:"id"`
	NeedID string `json:"need_id"`
	Label  string `json:"label"`
	Start  string `json:"start"`
	End    string `json:"end"`
	Status string `json:"status"` // held, confirmed or cancelled
}

// minting is a mint document with a valid configuration.
type minting struct {
	label  string
	named  []string // ids of needs
	config mintconfig.Config
	zone   *time.Location // nil: the configuration names none
}

// booking is the document in which a resource's seat records one call that changed a hold.
type booking struct {
	Booking   int             `json:"booking"` // 1
	NeedID    string          `json:"need_id"`
	Hold      mint.Hold       `json:"hold"` // as the minted server returned it
	From      time.Time       `json:"starts_at"`
	Until     time.Time       `json:"ends_at,omitzero"`
	Signed    *mint.Operation `json:"signed,omitempty"`
	Signature string          `json:"signature,omitempty"` // the owner's
}

// readMinted is a *minting or a *booking; nil for any other observation. d is the observation as a document.
func readMinted(from string, o coalition.Observe, d *document) any {
	if d.Mint == 1 {
		if config, problems := mintconfig.Parse(d.Config); problems == nil {
			zone, _ := mint.Zone(config) // a thing with an unknown one cannot be approved
			return &minting{clip(d.Name, maxName), d.Needs, config, zone}
		}
	}
	if b := new(booking); strings.HasPrefix(from, kindDevice+"-") && json.Unmarshal([]byte(o.Content), b) == nil && b.Booking == 1 {
		return b
	}
	return nil
}

// device is what the log says of a minted device or resource.
type device struct {
	*minting
	id, owner string
	seat      string // that is meant for it
	readings  []Reading
	holds     []*hold // cancelled ones too
	bookings  int
}

// hold is a resource's time for one need.
type hold struct {
	mint.Hold
	need        *need
	from, until time.Time
	taken       *event
	byRelease   bool // 0.4.0 or earlier took it
}

func (h *hold) dated() mint.Dated { return mint.Dated{Span: h.Span, From: h.from, Until: h.until} }

func (h *hold) label() string {
	const layout = "Mon 2 Jan, 15:04"
	if h.End > mintconfig.Day || h.End-h.Start == mintconfig.Day {
		return h.from.Format(layout) + " to " + h.until.Format(layout)
	}
	return h.from.Format(layout) + " to " + h.until.Format("15:04")
}

// live are the holds that block their slots.
func (d *device) live() []*hold {
	return slices.DeleteFunc(slices.Clone(d.holds), func(h *hold) bool { return h.Status == mint.Cancelled })
}

// state is the holds as the minted server keeps them.
func (d *device) state() (all []mint.Hold) {
	for _, h := range d.live() {
		all = append(all, h.Hold)
	}
	return all
}

// serves reports whether a need requires the device: its owner has named it, or its requirements name the device.
func (d *device) serves(n *need) bool {
	named := slices.ContainsFunc(n.job.needs, func(place *need) bool { return slices.Contains(d.named, place.NeedID) })
	return n.public() && (named || mint.Requires(n.Need, d.config.Name, d.label, d.seat))
}

func (h *history) deviceAt(seat string) *device {
	if i := slices.IndexFunc(h.minted, func(d *device) bool { return d.seat == seat }); i >= 0 {
		return h.minted[i]
	}
	return nil
}

func (h *history) noteMinting(e *event, m *minting) {
	if e.public() && len(h.minted) < maxDevices {
		h.minted = append(h.minted, &device{minting: m, id: e.id, owner: e.from, seat: fmt.Sprint(kindDevice, "-", len(h.minted)+1)})
	}
}

func (h *history) noteReadings(e *event, fresh []Reading) {
	if d := h.deviceAt(e.from); d != nil && e.public() {
		d.readings = append(slices.DeleteFunc(d.readings, func(r Reading) bool {
			return slices.ContainsFunc(fresh, func(f Reading) bool { return f.Field == r.Field })
		}), fresh...)
	}
}

func (h *history) noteBooking(e *event, b *booking) {
	d, n := h.deviceAt(e.from), h.need(b.NeedID)
	if d == nil || n == nil {
		return
	}
	d.bookings++
	held, from := b.Hold, fixedZone(b.From) // releases up to 0.4.0 logged neither the date nor the end
	held.Date = cmp.Or(held.Date, from.Format(time.DateOnly))
	until := cmp.Or(b.Until, from.Add(time.Duration(held.End-held.Start)*time.Minute))
	if i := slices.IndexFunc(d.holds, func(old *hold) bool { return old.ID == b.Hold.ID }); i >= 0 {
		d.holds[i].Hold = held
	} else {
		d.holds = append(d.holds, &hold{held, n, from, fixedZone(until), e, b.Until.IsZero()})
	}
}

// fixedZone keeps a time's offset. A parsed time may be in this node's zone, whose offset can change.
func fixedZone(t time.Time) time.Time {
	_, offset := t.Zone()
	return t.In(time.FixedZone("", offset))
}

// devices describes the minted devices. All of it is public.
func (s *snapshot) devices() []Device {
	all := []Device{}
	for _, d := range s.minted {
		if m := s.member(d.seat); m != nil && m.left {
			continue
		}
		out := Device{
			Device: d.id, Label: d.label, Template: d.config.Template, Owner: d.owner, State: deviceTested, Needs: []string{}, Readings: append([]Reading{}, d.readings...),
			TimeZone: d.config.TimeZone,
			Hours:    []string{}, Minutes: d.config.Duration, Limit: d.config.Limit, Prerequisites: append([]string{}, d.config.Prerequisites...), Holds: s.showHolds(d),
		}
		if s.member(d.seat) != nil {
			out.Seat, out.State = d.seat, deviceSeated
		} else if !s.admits() {
			out.State = deviceLate
		}
		for _, n := range s.needs {
			if d.serves(n) && n.current() {
				out.Needs = append(out.Needs, n.NeedID)
			}
		}
		for _, w := range d.config.Windows {
			out.Hours = append(out.Hours, mint.Clock(w))
		}
		all = append(all, out)
	}
	return all
}

func (s *snapshot) showHolds(d *device) []Hold {
	all := []Hold{}
	for i, h := range d.holds {
		if !h.taken.public() || slices.ContainsFunc(d.holds[i+1:], func(later *hold) bool { return later.need.origin() == h.need.origin() }) {
			continue
		}
		out := Hold{h.ID, h.need.NeedID, h.label(), h.from.Format(time.RFC3339), h.until.Format(time.RFC3339), h.Status}
		if s.calledOff(d.seat) || s.head.Ended && h.Status == mint.Held { // no key is left that could confirm it
			out.Status = mint.Cancelled
		}
		all = append(all, out)
	}
	return all
}
