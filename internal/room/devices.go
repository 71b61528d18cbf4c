package room

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/canon"
	"github.com/deliberd/deliberd/internal/httpapi"
	"github.com/deliberd/deliberd/internal/mint"
	"github.com/deliberd/deliberd/internal/mint/template"
	"github.com/deliberd/deliberd/internal/model"
	"github.com/deliberd/deliberd/machine"
)

// A device is its owner's mint document, whose event id names it. Any node rebuilds it from the log.

const (
	maxDevices   = 8
	maxUpload    = model.MaxMedia + maxVoice + 64<<10
	deviceSuffix = " (device)"
)

// devices lists the minted devices, with their latest readings.
func (s *snapshot) devices() []Device {
	all := []Device{}
	for _, e := range s.events {
		d, ok := e.body.(*document)
		if !ok || !e.public() {
			continue
		}
		if d.Mint == 1 && len(all) < maxDevices {
			all = append(all, Device{Device: e.id, Label: clip(d.Name, maxName), Owner: e.from, State: "tested", Needs: append([]string{}, d.Needs...), Readings: []Reading{}})
		}
		for i := range all {
			if e.from == deviceSeat(i) && d.Readings != nil {
				all[i].Readings = mergeReadings(all[i].Readings, d.Readings)
			}
		}
	}
	for i := range all {
		if s.member(deviceSeat(i)) != nil {
			all[i].Seat, all[i].State = deviceSeat(i), "seated"
		}
	}
	return all
}

func deviceSeat(i int) string { return fmt.Sprint(kindDevice, "-", i+1) }

func mergeReadings(old, fresh []Reading) []Reading {
	return append(slices.DeleteFunc(old, func(r Reading) bool {
		return slices.ContainsFunc(fresh, func(f Reading) bool { return f.Field == r.Field })
	}), fresh...)
}

// form reads a multipart body in memory, so that no upload reaches a disk.
func (r request) form() (map[string][]byte, error) {
	body, err := r.http.ReadBody(r.w, r.Request, maxUpload)
	if err != nil {
		return nil, err
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	parts, err := r.MultipartReader()
	if err != nil {
		return nil, machine.Refuse(httpapi.CodeMediaType, "send Content-Type: multipart/form-data", "the body is not declared as a form")
	}
	fields := map[string][]byte{}
	for range 32 {
		part, err := parts.NextPart()
		if errors.Is(err, io.EOF) && len(fields) > 0 {
			return fields, nil
		} else if err != nil {
			break
		}
		value, err := io.ReadAll(part)
		if err != nil {
			break
		}
		if name := part.FormName(); name == "needs" {
			fields[name] = append(append(fields[name], ','), value...)
		} else if len(value) > 0 {
			fields[name] = value
		}
	}
	return nil, machine.Refuse(machine.CodeMalformed, "docs/rooms.md lists the fields", "the form is empty, is cut off, or has too many parts")
}

var errNoDeviceNow = notOpen("mint devices before the first plan", "the room admits nobody any more")

func (c *caller) mint(ctx context.Context) (any, error) {
	fields, err := c.request.form()
	if err != nil {
		return nil, err
	}
	d := document{Mint: 1, Needs: strings.FieldsFunc(string(fields["needs"]), func(r rune) bool { return strings.ContainsRune(`,[]" `, r) })}
	switch d.Name, err = displayName(string(fields["label"])); {
	case err != nil:
		return nil, err
	case !c.admits():
		return nil, errNoDeviceNow
	case len(c.devices()) == maxDevices:
		return nil, machine.Refuse(machine.CodeOutOfRange, "use one that is minted", "a room has at most %d devices", maxDevices)
	case len(d.Needs) > len(c.needs) || slices.ContainsFunc(d.Needs, func(id string) bool { return c.need(id) == nil || !c.need(id).public() }):
		return nil, machine.Refuse(machine.CodeMalformed, "give ids from room.needs, separated by commas", "needs names a need that the whole room does not have")
	}
	config, tests, err := c.configure(ctx, d.Name, fields)
	if err != nil {
		return nil, err
	}
	if config.Template != template.Device {
		return nil, machine.Refuse(machine.CodeMalformed, "seat it with `deliberd mint join`, which keeps its holds", "a room mints devices, and this is a resource that can be booked")
	}
	id := newID()
	d.Name, d.Config = cmp.Or(d.Name, clip(config.Name, maxName)), canon.MustMarshal(config)
	thing, _, err := c.thing(ctx, id, config, tests)
	if err == nil {
		_, err = thing.Attack(ctx)
	}
	if err == nil {
		_, err = c.submit(ctx, c.me.id, id, everybody, d.observe())
	}
	return accepted{Minted{id, "tested"}}, err
}

// configure takes a configuration from the field template, which is JSON or names one of the pack's, or else from the model.
func (c *caller) configure(ctx context.Context, label string, fields map[string][]byte) (config template.Config, tests []template.Case, err error) {
	if text := fields["template"]; text != nil {
		for i := 0; c.pack != nil && i < len(c.pack.Mint); i++ {
			if t := c.pack.Mint[i]; string(text) == t.Name || string(text) == strings.TrimSuffix(path.Base(t.Name), path.Ext(t.Name)) {
				text = t.Config
				tests, _ = template.ParseTests(t.Tests) // checked when the pack was installed
			}
		}
		config, problems := template.Parse(text)
		if problems != nil {
			return config, nil, machine.Refuse(machine.CodeMalformed, "give a configuration as in docs/mint.md, or the name of one of the pack's templates", "template: %v", problems[0])
		}
		return config, tests, nil
	}
	var media []model.Media
	for _, name := range []string{"video", "voice"} {
		if len(fields[name]) > model.MaxMedia {
			return config, nil, machine.Refuse(string(canon.TooLarge), "send a shorter one", "%s has more than %d bytes", name, model.MaxMedia)
		}
		if m, err := model.NewMedia(fields[name]); err == nil {
			media = append(media, m)
		} else if fields[name] != nil {
			return config, nil, machine.Refuse(httpapi.CodeMediaType, "send MP4, WebM, WAV, MP3, PNG, JPEG or WebP", "%s is no such file", name)
		}
	}
	if media == nil {
		return config, nil, machine.Refuse(machine.CodeMalformed, "add template, video or voice", "the form does not describe a device")
	}
	err = c.metered(ctx, c.me.id, "mint", func(ctx context.Context) (err error) {
		config, err = mint.Describe(ctx, c.cfg.Model, label, media)
		return err
	})
	return config, nil, modelFailed(err)
}

// thing is the caller's minted device, with the owner key that may approve it.
func (c *caller) thing(ctx context.Context, id string, config template.Config, tests []template.Case) (*mint.Thing, coalition.Key, error) {
	owner, err := c.hosted.Unlock(ctx)
	if err != nil {
		return nil, owner, err
	}
	thing, err := mint.New(config, tests, owner.Public(), c.me.id)
	if err == nil {
		thing.Manifest.ArtifactID = id
	}
	return thing, owner, err
}

// ownDevice rebuilds one of the caller's devices, and says which seat is meant for it.
func (c *caller) ownDevice(ctx context.Context, id string) (d Device, thing *mint.Thing, owner coalition.Key, err error) {
	all := c.devices()
	i := slices.IndexFunc(all, func(d Device) bool { return d.Device == id })
	if i < 0 {
		return d, nil, owner, machine.Refuse(machine.CodeNotFound, "use an id from room.devices", "the room has no such device")
	}
	if d = all[i]; d.Owner != c.me.id {
		return d, nil, owner, notYours("the device's owner")
	}
	d.Seat = deviceSeat(i)
	config, _ := template.Parse(c.logged[id].body.(*document).Config) // minting checks it again
	thing, owner, err = c.thing(ctx, id, config, nil)
	return d, thing, owner, err
}

// approve runs the attack suite again, logs the owner's signature of the manifest, and seats the device.
func (c *caller) approve(ctx context.Context, in ApproveRequest) (any, error) {
	d, thing, owner, err := c.ownDevice(ctx, in.Device)
	switch {
	case err != nil:
		return nil, err
	case d.State == "seated":
		return nil, notOpen("send it a frame", "the device is approved already")
	case !c.admits():
		return nil, errNoDeviceNow
	}
	if _, err := thing.Approve(ctx, mint.SignedBy(owner)); err != nil {
		return nil, err
	}
	state, err := thing.State()
	if err == nil {
		_, err = c.submit(ctx, c.me.id, c.idOf("approval", d.Device), self, document{Approve: 1, Device: d.Device, Approval: state.Approval}.observe())
	}
	if err == nil {
		err = c.seatAgent(ctx, d.Seat)
	}
	if err == nil {
		err = c.introduce(ctx, d.Seat, d.Label+deviceSuffix)
	}
	return Minted{d.Device, "seated"}, err
}

// frame reports a device's values, and reopens its needs if one has crossed its threshold.
func (c *caller) frame(ctx context.Context) (any, error) {
	fields, err := c.request.form()
	if err != nil {
		return nil, err
	}
	d, thing, _, err := c.ownDevice(ctx, string(fields["device"]))
	if err != nil {
		return nil, err
	} else if d.State != "seated" {
		return nil, notOpen("approve it first", "the device has no seat")
	}
	values, err := c.values(ctx, d, thing, fields)
	if codeOf(err) == mint.CodeNoReading {
		return Framed{Reading: []Reading{}}, nil
	} else if err = cmp.Or(err, thing.Record(values)); err != nil {
		return nil, err
	}
	out, alarm := Framed{Accepted: true}, ""
	for _, f := range thing.Config.Fields {
		if value, read := values[f.ID]; read {
			out.Reading = append(out.Reading, Reading{f.ID, value, f.Unit, f.Threshold, f.Over(value)})
			if f.Over(value) && !slices.ContainsFunc(d.Readings, func(r Reading) bool { return r.Field == f.ID && r.Over }) {
				alarm = fmt.Sprintf("%s: %s is %v %s, above its threshold of %v.", d.Label, f.ID, value, f.Unit, *f.Threshold)
			}
		}
	}
	needs := slices.DeleteFunc(slices.Clone(c.needs), func(n *need) bool {
		return !n.public() || !slices.Contains(d.Needs, n.origin().NeedID) || c.tasks.byID[n.NeedID].Status == lifecycle.StatusDone
	})
	if out.Rippled = alarm != "" && len(needs) > 0; out.Rippled { // first: once the reading is logged, a retry would see no crossing
		if err := c.report(ctx, d.Seat, newID(), alarm, needs); err != nil {
			return nil, err
		}
	}
	reading := document{Device: d.Label, Readings: out.Reading}.observe()
	reading.Source = "device"
	_, err = c.submit(ctx, d.Seat, newID(), everybody, reading)
	return out, err
}

// values are given in the field values, or read by the model from the image in frame.
func (c *caller) values(ctx context.Context, d Device, thing *mint.Thing, fields map[string][]byte) (values map[string]float64, err error) {
	if text := fields["values"]; text != nil {
		if json.Unmarshal(text, &values) != nil || len(values) == 0 {
			return nil, machine.Refuse(machine.CodeMalformed, `write it like {"temperature": 24.5}`, "values is no JSON object of numbers")
		}
		return values, nil
	}
	frame, err := image(fields["frame"])
	if err != nil {
		return nil, err
	}
	err = c.metered(ctx, d.Seat, "frame", func(ctx context.Context) (err error) {
		values, err = thing.Look(ctx, c.cfg.Model, []model.Media{frame})
		return err
	})
	return values, modelFailed(err)
}
