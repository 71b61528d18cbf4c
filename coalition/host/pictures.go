package host

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// A room's pictures last as long as its members' tokens:
//
//	pictures/C         a list of Picture
//	picture/C/<hash>   the bytes of one
const (
	prefixPictures = "pictures/"
	prefixPicture  = "picture/"
)

// Bounds of a room's pictures.
const (
	MaxPictures     = 8
	MaxPictureBytes = 384 << 10
)

// KindStorePicture replicates a picture, which is too large for an event.
var KindStorePicture = machine.DeclareAction(table, "store_picture", nodes, "Keep a picture for a room's result, at most one for each key.",
	(*step).storePicture, machine.Since(feature.Rooms))

// StorePicture is the body of coalition.store_picture.
type StorePicture struct {
	Coalition string `json:"coalition" is:"ulid"`
	Key       string `json:"key" minLength:"1" maxLength:"128" doc:"Names the step that has made it."`
	JPEG      string `json:"jpeg" minLength:"1" maxLength:"524288" doc:"The file, in base64."`
	Width     uint32 `json:"width" minimum:"1" maximum:"4096"`
	Height    uint32 `json:"height" minimum:"1" maximum:"4096"`
}

// Picture is a stored picture, and the answer of coalition.store_picture. A repeated key gets the first one.
type Picture struct {
	Key    string `json:"key"`
	Hash   string `json:"hash"` // SHA-256 of the file
	Width  uint32 `json:"width"`
	Height uint32 `json:"height"`
}

func (s *step) storePicture(b StorePicture) (Picture, error) {
	if _, err := s.voters(); err != nil {
		return Picture{}, err
	}
	if err := s.runningRoom(b.Coalition); err != nil {
		return Picture{}, err
	}
	all, err := Reader{Tx: s.Tx}.Pictures(b.Coalition)
	if err != nil {
		return Picture{}, err
	}
	if i := slices.IndexFunc(all, func(p Picture) bool { return p.Key == b.Key }); i >= 0 {
		return all[i], nil
	}
	if len(all) >= MaxPictures {
		return Picture{}, machine.Refuse(machine.CodeOutOfRange, "describe the picture in words", "a room has at most %d pictures", MaxPictures)
	}
	file, err := base64.StdEncoding.DecodeString(b.JPEG)
	if err != nil || len(file) == 0 {
		return Picture{}, machine.Malformed("jpeg is not a file in base64")
	}
	s.Work.Spend(len(file) >> 10)
	sum := sha256.Sum256(file)
	p := Picture{b.Key, hex.EncodeToString(sum[:]), b.Width, b.Height}
	return p, errors.Join(machine.Save(s.Tx, prefixPictures+b.Coalition, append(all, p)), s.Put([]byte(prefixPicture+b.Coalition+"/"+p.Hash), file))
}

func (s *step) erasePictures(id string) error {
	return errors.Join(s.erase(prefixPictures+id, nil), s.erase(prefixPicture+id+"/", nil))
}

// Pictures lists a room's pictures, the oldest first.
func (r Reader) Pictures(id string) (all []Picture, err error) {
	_, err = machine.Read(r.Tx, prefixPictures+id, &all)
	return all, err
}

// PictureFile is nil unless the room has a picture with this hash.
func (r Reader) PictureFile(id, hash string) ([]byte, error) {
	file, err := r.Tx.Get([]byte(prefixPicture + id + "/" + hash))
	return slices.Clone(file), err
}
