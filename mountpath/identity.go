package mountpath

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"math/bits"
	"slices"

	"github.com/ais/ais"
)

// formatVersion is the newest format of identity files and of target.json. A file has the lowest that can hold
// what it says: 2 brought states, layouts of before, and revisions; 3 added mirroring and forgotten slots;
// 4 added returning members; 5 added pins; 6 added pools.
const formatVersion = 6

// membersMax bounds a set: the slot table has a byte per slot.
const membersMax = 255

// identity is the content of <mountpath>/.ais/identity, and (without Mountpath) of target.json.
type identity struct {
	Format     int               `json:"format"`
	Cluster    ais.ClusterID     `json:"cluster"`
	Target     ais.TargetID      `json:"target"`
	Mountpath  ais.MountpathID   `json:"mountpath,omitempty"`
	Epoch      ais.Epoch         `json:"epoch"`              // of the last life that wrote this
	Revision   uint64            `json:"revision,omitempty"` // counts the changes within an epoch
	Forming    bool              `json:"forming,omitempty"`  // only in target.json: members may lack their identity
	Mountpaths []memberRecord    `json:"mountpaths"`         // the set; slots are to be dealt among those that are enabled
	Pins       []pinRecord       `json:"pins,omitempty"`     // of the aim; those of a member that is not enabled apply when it is again
	Earlier    []earlierRecord   `json:"earlier,omitempty"`  // by which layouts some slots lie still
	Detached   []string          `json:"detached,omitempty"` // places that were taken out by command, though a start may name them
	Mirrored   ais.MapVersion    `json:"mirrored,omitempty"` // only earlier releases set it; the checksum covers it
	Forgotten  []forgottenRecord `json:"forgotten,omitempty"`
	Checksum   string            `json:"crc32c"` // of the file with "crc32c": "", 8 hexadecimal digits
}

// memberRecord is one mountpath of the set. Id and weight are for ever: slots are dealt by them.
type memberRecord struct {
	ID     ais.MountpathID `json:"id"`
	Weight uint32          `json:"weight"` // size of its filesystem in GiB when it joined, at least 1
	Path   string          `json:"path"`   // where it was seen last
	State  State           `json:"state,omitzero"`
	Pool   Pool            `json:"pool,omitzero"`
	// Held are the slots of which it held, when it was lost, what the others have not had whole since:
	// ais.SlotSet.AppendTo. It keeps them when it is back, until they are brought together.
	Held []byte `json:"held,omitempty"`
	// Since is the newest map, as volume.Mark counts them, when it was lost; 0: nobody has said yet.
	Since ais.MapVersion `json:"since,omitempty"`
	// Mirrored is identity.Mirrored at the time of the loss.
	Mirrored ais.MapVersion `json:"mirrored,omitempty"`
	// Returning: it has missed writes, and its store does not say so yet. See Set.Admitted.
	Returning bool `json:"returning,omitempty"`
}

// earlierRecord is a layout of before: some slots lie by rendezvous among these mountpaths.
type earlierRecord struct {
	Mountpaths []ais.MountpathID `json:"mountpaths"`
	Slots      []byte            `json:"slots"` // ais.SlotSet.AppendTo
	Pins       []pinRecord       `json:"pins,omitempty"`
}

// encode is the file: indented JSON, for people to read, with its checksum.
func (id identity) encode() ([]byte, error) {
	id.Format = id.needs()
	if err := id.check(); err != nil {
		return nil, err
	}
	id.Checksum = ""
	plain, err := marshal(id)
	if err != nil {
		return nil, err
	}
	id.Checksum = fmt.Sprintf("%08x", crc32.Checksum(plain, crc32.MakeTable(crc32.Castagnoli)))
	return marshal(id)
}

// needs is the lowest format that can hold an identity.
func (id *identity) needs() int {
	if slices.ContainsFunc(id.Mountpaths, func(m memberRecord) bool { return m.Pool != Main }) {
		return 6
	}
	if len(id.Pins) > 0 || slices.ContainsFunc(id.Earlier, func(e earlierRecord) bool { return len(e.Pins) > 0 }) {
		return 5
	}
	if slices.ContainsFunc(id.Mountpaths, func(m memberRecord) bool { return m.Returning }) {
		return 4
	}
	if id.Mirrored != 0 || len(id.Forgotten) > 0 || slices.ContainsFunc(id.Mountpaths, func(m memberRecord) bool { return m.Mirrored != 0 }) {
		return 3
	}
	if id.Revision != 0 || len(id.Earlier) > 0 || len(id.Detached) > 0 {
		return 2
	}
	for _, m := range id.Mountpaths {
		if m.State != Enabled || len(m.Held) > 0 || m.Since != 0 {
			return 2
		}
	}
	return 1
}

func marshal(id identity) ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(id); err != nil {
		return nil, ais.Errorf(ais.Internal, "encode identity: %w", err)
	}
	return b.Bytes(), nil
}

// decodeIdentity reads a file that encode wrote, byte for byte; anything else is of kind Corrupt, a
// newer format of kind Invalid.
func decodeIdentity(b []byte) (*identity, error) {
	var head struct {
		Format int `json:"format"`
	}
	if err := json.Unmarshal(b, &head); err != nil {
		return nil, ais.Errorf(ais.Corrupt, "identity is not readable: %w", err)
	}
	if head.Format > formatVersion && hasFlippedFormat(b, head.Format) {
		return nil, ais.Errorf(ais.Corrupt, "identity has a damaged format number")
	}
	if head.Format > formatVersion {
		return nil, ais.Errorf(ais.Invalid, "identity has format %d, this ais supports up to %d: a newer ais wrote it", head.Format, formatVersion)
	}
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.DisallowUnknownFields()
	var id identity
	if err := dec.Decode(&id); err != nil {
		return nil, ais.Errorf(ais.Corrupt, "identity is not readable: %w", err)
	}
	if _, err := dec.Token(); err != io.EOF {
		return nil, ais.Errorf(ais.Corrupt, "identity has trailing data")
	}
	want, err := id.encode() // which checks it too
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(b, want) {
		return nil, ais.Errorf(ais.Corrupt, "identity does not match its checksum %s: it was damaged or edited", id.Checksum)
	}
	return &id, nil
}

// hasFlippedFormat reports whether a file is intact except for one bit of its format number.
func hasFlippedFormat(b []byte, format int) bool {
	field := func(n int) []byte { return fmt.Appendf(nil, `"format": %d,`, n) }
	for known := 1; known <= formatVersion; known++ {
		if bits.OnesCount(uint(format^known)) != 1 || !bytes.Contains(b, field(format)) {
			continue
		}
		if _, err := decodeIdentity(bytes.Replace(b, field(format), field(known), 1)); err == nil {
			return true
		}
	}
	return false
}

// check holds an identity to what every one keeps to.
func (id *identity) check() error {
	if id.Format != id.needs() || id.Cluster == 0 || id.Target == 0 || id.Epoch > ais.EpochMax || len(id.Mountpaths) > membersMax {
		return ais.Errorf(ais.Corrupt, "invalid identity: format %d, cluster %s, target %s, epoch %d, %d mountpaths",
			id.Format, id.Cluster, id.Target, id.Epoch, len(id.Mountpaths))
	}
	seen := make(map[ais.MountpathID]bool, len(id.Mountpaths))
	for _, m := range id.Mountpaths {
		if m.ID == 0 || m.Weight == 0 || seen[m.ID] {
			return ais.Errorf(ais.Corrupt, "invalid identity: mountpath %s is listed twice, or its weight %d is invalid", m.ID, m.Weight)
		}
		seen[m.ID] = true
		if _, err := ais.ReadSlotSet(m.Held); err != nil || m.State >= states || len(m.Held) == 0 && m.Since != 0 {
			return ais.Errorf(ais.Corrupt, "invalid identity: mountpath %s is %s, and held %d bytes of slots", m.ID, m.State, len(m.Held))
		}
	}
	if _, err := id.forgotten(); err != nil {
		return err
	}
	if err := checkPins(id.Pins, func(m ais.MountpathID) bool { return seen[m] }); err != nil {
		return err
	}
	if err := id.checkEarlier(); err != nil {
		return err
	}
	if id.Mountpath != 0 && (!seen[id.Mountpath] || id.Forming) {
		return ais.Errorf(ais.Corrupt, "invalid identity: mountpath %s is missing from its own mountpath list", id.Mountpath)
	}
	return nil
}

// member finds a mountpath of the set; nil if there is none.
func (id *identity) member(m ais.MountpathID) *memberRecord {
	for i := range id.Mountpaths {
		if id.Mountpaths[i].ID == m {
			return &id.Mountpaths[i]
		}
	}
	return nil
}

// checkEarlier holds the layouts of before to what each keeps to: a slot lies by one layout.
func (id *identity) checkEarlier() error {
	all := &ais.SlotSet{}
	for _, e := range id.Earlier {
		slots, err := ais.ReadSlotSet(e.Slots)
		if err != nil || slots.Count() == 0 || len(e.Mountpaths) == 0 {
			return ais.Errorf(ais.Corrupt, "invalid identity: a layout of %d mountpaths has no slots", len(e.Mountpaths))
		}
		for i := range slots {
			if all[i]&slots[i] != 0 {
				return ais.Errorf(ais.Corrupt, "invalid identity: a slot is in two layouts")
			}
			all[i] |= slots[i]
		}
		for i, m := range e.Mountpaths {
			if r := id.member(m); r == nil || !r.State.Readable() || slices.Contains(e.Mountpaths[:i], m) {
				return ais.Errorf(ais.Corrupt, "invalid identity: slots are assigned to unknown mountpath %s", m)
			}
		}
		if err := checkPins(e.Pins, func(m ais.MountpathID) bool { return slices.Contains(e.Mountpaths, m) }); err != nil {
			return err
		}
	}
	return nil
}

// clone is a copy that can be changed. The byte slices are replaced, never written to.
func (id *identity) clone() identity {
	c := *id
	c.Mountpaths, c.Earlier, c.Detached = slices.Clone(id.Mountpaths), slices.Clone(id.Earlier), slices.Clone(id.Detached)
	return c
}

// newer reports whether id was written later than other.
func (id *identity) newer(other *identity) bool {
	return id.Epoch > other.Epoch || id.Epoch == other.Epoch && id.Revision > other.Revision
}

// enabled are the members among which slots are to be dealt.
func (id *identity) enabled() []ais.MountpathID { return aimAmong(id.Mountpaths) }
