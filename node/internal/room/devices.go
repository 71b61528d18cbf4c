package room

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/mint"
	"github.com/deliberd/deliberd/machine"
)

// The routes that mint, approve and read devices.

const maxUpload = llm.MaxMedia + maxVoice + 64<<10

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
	return nil, machine.Refuse(machine.CodeMalformed, "`deliberd help reference/rooms` lists the fields", "the form is empty, is cut off, or has too many parts")
}

// errNoDeviceNow follows from the protocol's stages: none after Gather accepts a join.
var errNoDeviceNow = notOpen("report what it shows as a change, with POST /v1/room/say; or start another room, and mint and approve it before the brief ends",
	"a device cannot take a seat any more, because planning has begun")

func (c *caller) mint(ctx context.Context) (any, error) {
	fields, err := c.request.form()
	if err != nil {
		return nil, err
	}
	id := newID()
	if key := c.request.Header.Get("Idempotency-Key"); key != "" {
		id = c.idOf("mint", c.me.id, key)
	}
	out := accepted{Minted{id, deviceMinting}}
	d := document{Mint: 1, Needs: strings.FieldsFunc(string(fields["needs"]), func(r rune) bool { return strings.ContainsRune(`,[]" `, r) })}
	switch d.Name, err = displayName(string(fields["label"])); {
	case err != nil:
		return nil, err
	case c.logged[id] != nil:
		return out, nil
	case c.me.latecomer:
		return nil, errLatecomer
	case !c.admits():
		return nil, errNoDeviceNow
	case len(c.minted) == maxDevices:
		return nil, machine.Refuse(machine.CodeOutOfRange, "use one that is minted", "a room has at most %d devices", maxDevices)
	case len(d.Needs) > len(c.needs) || slices.ContainsFunc(d.Needs, func(id string) bool { return c.need(id) == nil || !c.need(id).public() }):
		return nil, machine.Refuse(machine.CodeMalformed, "give ids from room.needs, separated by commas", "needs names a need that the whole room does not have")
	}
	config, tests, err := c.configure(ctx, d.Name, fields)
	if err != nil {
		return nil, err
	}
	if config.Template == mintconfig.Resource { // one without a time zone gets its owner's
		config.TimeZone = cmp.Or(config.TimeZone, string(fields["time_zone"]))
	}
	if _, err := c.rolesFor(config); err != nil {
		return nil, err
	}
	d.Name, d.Config = cmp.Or(d.Name, clip(config.Name, maxName)), canon.MustMarshal(config)
	thing, _, err := c.thing(ctx, &device{minting: &minting{config: config}, id: id, owner: c.me.id}, tests)
	if err == nil {
		_, err = thing.Attack(ctx)
	}
	if err == nil {
		_, err = c.submit(ctx, c.me.id, id, everybody, d.observe())
	}
	return out, unlessTaken(err)
}

// rolesFor is the role in which a resource joins a room that is bound to a pack. Others need none.
func (s *snapshot) rolesFor(config mintconfig.Config) ([]string, error) {
	if s.pack == nil || config.Template != mintconfig.Resource {
		return nil, nil
	}
	roles := s.settings.visitorRoles()
	for _, role := range s.charter.Roles {
		roles = append(roles, role.ID)
	}
	for _, role := range roles {
		if m := (&member{roles: []string{role}}); s.maySign(m) && s.may(m, pack.MayOffer) && s.may(m, pack.MayCommit) && s.may(m, pack.MayDecide, pack.MayDecideOwn) {
			return m.roles, nil
		}
	}
	return nil, notOpen("mint it in a room without this pack", "the room has no role that may accept the charter, offer, commit and approve its commitments, which a resource needs")
}

// configure takes a configuration from the field template, which is JSON or names one of the pack's, or else from the model.
func (c *caller) configure(ctx context.Context, label string, fields map[string][]byte) (config mintconfig.Config, tests []mintconfig.Case, err error) {
	if text := fields["template"]; text != nil {
		for i := 0; c.pack != nil && i < len(c.pack.Mint); i++ {
			if t := c.pack.Mint[i]; string(text) == t.Name || string(text) == strings.TrimSuffix(path.Base(t.Name), path.Ext(t.Name)) {
				text = t.Config
				tests, _ = mintconfig.ParseTests(t.Tests) // checked when the pack was installed
			}
		}
		config, problems := mintconfig.Parse(text)
		if problems != nil {
			return config, nil, machine.Refuse(machine.CodeMalformed, "give a configuration as in `deliberd help reference/mint`, or the name of one of the pack's templates", "template: %v", problems[0])
		}
		return config, tests, nil
	}
	var media []llm.Media
	for _, name := range []string{"video", "voice"} {
		if len(fields[name]) > llm.MaxMedia {
			return config, nil, machine.Refuse(string(canon.TooLarge), "send a shorter one", "%s has more than %d bytes", name, llm.MaxMedia)
		}
		if m, err := llm.NewMedia(fields[name]); err == nil {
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

// thing mints a device again, without its state, and returns it with its owner's key.
func (r *room) thing(ctx context.Context, d *device, tests []mintconfig.Case) (*mint.Thing, coalition.Key, error) {
	by, err := r.actor(ctx, d.owner)
	if err != nil {
		return nil, by.owner, err
	}
	thing, err := mint.New(d.config, tests, by.owner.Public(), d.owner)
	if err == nil {
		thing.Manifest.ArtifactID = d.id
	}
	return thing, by.owner, err
}

func (c *caller) ownDevice(id string) (*device, error) {
	i := slices.IndexFunc(c.minted, func(d *device) bool { return d.id == id })
	if i < 0 {
		return nil, machine.Refuse(machine.CodeNotFound, "use an id from room.devices", "the room has no such device")
	}
	if c.minted[i].owner != c.me.id {
		return nil, notYours("the device's owner")
	}
	return c.minted[i], nil
}

// approve runs the attack suite again, logs the owner's signature of the manifest, and seats the device.
func (c *caller) approve(ctx context.Context, in ApproveRequest) (any, error) {
	d, err := c.ownDevice(in.Device)
	switch {
	case err != nil:
		return nil, err
	case c.member(d.seat) != nil:
		return nil, notOpen("follow it in room.devices", "the device is approved already")
	case !c.admits():
		return nil, errNoDeviceNow
	}
	roles, err := c.rolesFor(d.config)
	if err != nil {
		return nil, err
	}
	thing, owner, err := c.thing(ctx, d, nil)
	if err != nil {
		return nil, err
	}
	if _, err := thing.Approve(ctx, mint.SignedBy(owner)); err != nil {
		return nil, err
	}
	state, err := thing.State()
	if err == nil {
		_, err = c.submit(ctx, c.me.id, c.idOf("approval", d.id), self, document{Approve: 1, Device: d.id, Approval: state.Approval}.observe())
	}
	if err == nil {
		err = c.seatAgent(ctx, d.seat, roles...)
	}
	if codeOf(err) == string(coalition.StageMismatch) { // planning has begun meanwhile
		err = errNoDeviceNow
	}
	return Minted{d.id, deviceSeated}, err
}

// frame reports a device's values, and reopens its needs if one has crossed its threshold.
func (c *caller) frame(ctx context.Context) (any, error) {
	fields, err := c.request.form()
	if err != nil {
		return nil, err
	}
	d, err := c.ownDevice(string(fields["device"]))
	switch {
	case err != nil:
		return nil, err
	case d.config.Template != mintconfig.Device:
		return nil, machine.Refuse(machine.CodeMalformed, "send frames for a device whose template is device", "a resource has no readings")
	case c.member(d.seat) == nil:
		return nil, notOpen("approve it first", "the device has no seat")
	}
	thing, _, err := c.thing(ctx, d, nil)
	if err != nil {
		return nil, err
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
			reading, before := mint.Measure(f, value), Reading{}
			out.Reading = append(out.Reading, reading)
			if i := slices.IndexFunc(d.readings, func(r Reading) bool { return r.Field == f.ID }); i >= 0 {
				before = d.readings[i]
			}
			if reading.Crossed(before) {
				alarm = d.label + ": " + reading.Alarm(value) + "."
			}
		}
	}
	needs := slices.DeleteFunc(slices.Clone(c.needs), func(n *need) bool {
		return !d.serves(n) || c.tasks.byID[n.NeedID].Status == lifecycle.StatusDone
	})
	if out.Rippled = alarm != "" && len(needs) > 0; out.Rippled { // first: once the reading is logged, a retry would see no crossing
		if err := c.report(ctx, d.seat, newID(), alarm, needs); err != nil {
			return nil, err
		}
	}
	reading := document{Device: d.label, Readings: out.Reading}.observe()
	reading.Source = "device"
	_, err = c.submit(ctx, d.seat, newID(), everybody, reading)
	return out, err
}

// values are given in the field values, or read by the model from the image in frame.
func (c *caller) values(ctx context.Context, d *device, thing *mint.Thing, fields map[string][]byte) (values map[string]float64, err error) {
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
	err = c.metered(ctx, d.seat, "frame", func(ctx context.Context) (err error) {
		values, err = thing.Look(ctx, c.cfg.Model, []llm.Media{frame})
		return err
	})
	return values, modelFailed(err)
}
