package control

import (
	"cmp"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// NounDevice is the noun of errors about a block device or one of its snapshots.
const NounDevice ais.Noun = "device"

// Limits of devices.
const (
	DeviceSizeMax    = 16 << 40
	ChunkSizeMin     = 4 << 10
	ChunkSizeMax     = ais.InlineMax
	ChunkSizeDefault = 16 << 10

	devicesMax    = 1024 // part of apply
	snapshotsMax  = 64   // part of apply
	initiatorsMax = 32
	deviceNameMax = 48
	iscsiNameMax  = 223
	serialLength  = 16
	sectorSize    = 512
)

// devicePrefix begins the name of a device's bucket. No other bucket can have a colon in its name.
const devicePrefix = "block:"

// targetPrefix begins every iSCSI target name.
const targetPrefix = "iqn.2026-01.internal.ais:"

// DeviceState is the stage of a device's life.
type DeviceState string

// The states. Only a ready device has an owner.
const (
	DeviceReady    DeviceState = "ready"
	DeviceCloning  DeviceState = "cloning"
	DeviceRemoving DeviceState = "removing"
)

// Device is a block device. Its chunks are the objects of the bucket with the same id.
type Device struct {
	ID          ais.BucketID `json:"id"`
	Name        string       `json:"name"`
	Serial      string       `json:"serial"` // 16 random hexadecimal digits
	Size        int64        `json:"size"`   // bytes
	ChunkSize   int          `json:"chunk_size"`
	CreatedUnix int64        `json:"created"` // milliseconds
	Access      DeviceAccess `json:"access"`
	State       DeviceState  `json:"state"`
	Source      *CloneSource `json:"source,omitempty"` // set while State is DeviceCloning
	// Offline is why all I/O fails until an operator accepts a possible loss of data.
	Offline string `json:"offline,omitempty"`
	// Revision is the index of the last command that changed more than Owner and Token.
	Revision ais.ControlIndex `json:"revision"`

	Owner DeviceOwner `json:"owner,omitzero"`
	// Token is the index of a command. Targets serve only requests that carry the newest token.
	Token ais.ControlIndex `json:"token"`

	// Layer is the number of the chunk versions that writes create. It is above the layer of every snapshot.
	Layer     uint64           `json:"layer,omitempty"`
	Snapshots []DeviceSnapshot `json:"snapshots,omitempty"` // oldest first
	Branches  []DeviceBranch   `json:"branches,omitempty"`  // oldest first
	// Untrimmed is the index of the last rollback or removal of a snapshot, until its space is reclaimed.
	Untrimmed ais.ControlIndex `json:"untrimmed,omitempty"`
}

// DeviceAccess says who may log in to a device and its snapshots.
type DeviceAccess struct {
	Initiators []string `json:"initiators,omitempty"` // in lower case; none allows all
	CHAPUser   string   `json:"chap_user,omitempty"`
	Sealed     []byte   `json:"sealed,omitempty"` // the CHAP secret, sealed by the key of the cluster
}

// DeviceOwner is the incarnation of the node that serves a device. Since is the index of its claim.
type DeviceOwner struct {
	Node  ais.NodeID       `json:"node"`
	Epoch ais.Epoch        `json:"epoch"`
	Since ais.ControlIndex `json:"since"`
}

// DeviceSnapshot consists of each chunk's newest version that Layer includes; see Device.Includes.
type DeviceSnapshot struct {
	Name        string `json:"name"`
	Layer       uint64 `json:"layer"`
	Size        int64  `json:"size"`
	CreatedUnix int64  `json:"created"` // milliseconds
}

// CloneSource is the snapshot that a clone is copied from.
type CloneSource struct {
	Device ais.BucketID `json:"device"`
	Layer  uint64       `json:"layer"`
}

// BlockEndpoint is the iSCSI listeners of one incarnation of a node, each as host:port or "".
type BlockEndpoint struct {
	Node   ais.NodeID `json:"node"`
	Epoch  ais.Epoch  `json:"epoch"`
	Portal string     `json:"portal,omitempty"`
	Access string     `json:"access,omitempty"`
}

// IsDeviceBucket reports whether a bucket of this name holds a device. View.Bucket does not find such a bucket.
func IsDeviceBucket(name string) bool { return strings.HasPrefix(name, devicePrefix) }

// Devices returns all devices, oldest first.
func (v *View) Devices() []*Device { return v.devices }

// Device finds a device by name. The error is of kind NotFound.
func (v *View) Device(name string) (*Device, error) {
	i, ok := searchName(v.byName, devicePrefix+name)
	if !ok {
		return nil, ais.NounErrorf(ais.NotFound, NounDevice, "device %.100q does not exist", name)
	}
	return v.DeviceByID(v.byName[i].ID)
}

// DeviceByID finds a device by its id. The error is of kind NotFound.
func (v *View) DeviceByID(id ais.BucketID) (*Device, error) {
	i, ok := v.searchDevice(id)
	if !ok {
		return nil, ais.NounErrorf(ais.NotFound, NounDevice, "the device no longer exists")
	}
	return v.devices[i], nil
}

func (v *View) searchDevice(id ais.BucketID) (int, bool) {
	return slices.BinarySearchFunc(v.devices, id, func(d *Device, id ais.BucketID) int { return cmp.Compare(d.ID, id) })
}

// DeviceByTarget finds the ready device of an iSCSI target name, and the snapshot if the target is one.
func (v *View) DeviceByTarget(target string) (*Device, *DeviceSnapshot, error) {
	name, _, _ := strings.Cut(strings.TrimPrefix(target, targetPrefix), ":")
	if d, err := v.Device(name); err == nil && d.State == DeviceReady {
		if d.Target(nil) == target {
			return d, nil, nil
		}
		if s, err := d.Snapshot(target[strings.LastIndexByte(target, ':')+1:]); err == nil && d.Target(s) == target {
			return d, s, nil
		}
	}
	return nil, nil, ais.NounErrorf(ais.NotFound, NounDevice, "target %.300q does not exist", target)
}

// Target returns the iSCSI name of the device, or of a snapshot if s is not nil. It contains the serial number, so an
// initiator that reconnects never reaches a later device of the same name.
func (d *Device) Target(s *DeviceSnapshot) string {
	if s != nil {
		return d.Target(nil) + ":" + s.Name
	}
	return targetPrefix + d.Name + ":" + d.Serial
}

// Snapshot finds a snapshot by name. The error is of kind NotFound.
func (d *Device) Snapshot(name string) (*DeviceSnapshot, error) {
	i := slices.IndexFunc(d.Snapshots, func(s DeviceSnapshot) bool { return s.Name == name })
	if i < 0 {
		return nil, ais.NounErrorf(ais.NotFound, NounDevice, "device %q has no snapshot %.100q", d.Name, name)
	}
	return &d.Snapshots[i], nil
}

// HasSnapshotIn reports whether a snapshot has a layer from first up to, but not including, end.
func (d *Device) HasSnapshotIn(first, end uint64) bool {
	return slices.ContainsFunc(d.Snapshots, func(s DeviceSnapshot) bool { return first <= s.Layer && s.Layer < end })
}

// BlockEndpoints returns the endpoints of the nodes that are alive, by node id.
func (v *View) BlockEndpoints() []BlockEndpoint {
	return slices.DeleteFunc(slices.Clone(v.endpoints), func(e BlockEndpoint) bool { return !v.alive(e.Node, e.Epoch) })
}

// OwnerOf returns the endpoint of a device's owner, if that is alive.
func (v *View) OwnerOf(d *Device) (BlockEndpoint, bool) {
	return v.accessNode(d.Owner.Node, d.Owner.Epoch)
}

func (v *View) accessNode(id ais.NodeID, epoch ais.Epoch) (BlockEndpoint, bool) {
	i, ok := v.searchEndpoint(id)
	if !ok || v.endpoints[i].Epoch != epoch || v.endpoints[i].Access == "" || !v.alive(id, epoch) {
		return BlockEndpoint{}, false
	}
	return v.endpoints[i], true
}

func (v *View) searchEndpoint(id ais.NodeID) (int, bool) {
	return slices.BinarySearchFunc(v.endpoints, id, func(e BlockEndpoint, id ais.NodeID) int { return cmp.Compare(e.Node, id) })
}

func (v *View) alive(id ais.NodeID, epoch ais.Epoch) bool {
	n, ok := v.nodes.Node(id)
	return ok && n.Epoch == epoch && n.State == cmap.Alive
}

// suspendDevices prepares all devices for a new generation, and takes them offline if there is a reason. The old one may
// have written layers that this state does not know, and new writes must go above them.
func (v *View) suspendDevices(reason string) {
	v.devices = slices.Clone(v.devices)
	for i, old := range v.devices {
		d := *old
		d.Offline, d.Revision, d.Token, d.Owner = cmp.Or(reason, d.Offline), v.index, v.index, DeviceOwner{}
		d.Layer = uint64(v.nodes.Generation()) << 32
		v.devices[i] = &d
	}
}

func checkPortal(s string) error {
	if s == "" {
		return nil
	}
	host, port, err := net.SplitHostPort(s)
	if n, _ := strconv.ParseUint(port, 10, 32); err != nil || n == 0 || n > 65535 || host == "" || len(s) > textMax ||
		strings.ContainsFunc(host, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune("/,@=", r) }) {
		return ais.Errorf(ais.Invalid, "%.100q is not a host and port, such as iscsi.example.com:3260", s)
	}
	return nil
}

func (s *snapshot) blockDevices(v *View) error {
	for _, d := range s.Devices {
		if d == nil || d.check() != nil || d.Token > s.Index {
			return s.corrupt("holds an invalid device")
		}
		b, ok := v.BucketByID(d.ID)
		if at, _ := v.searchDevice(d.ID); !ok || b.Name != devicePrefix+d.Name || at != len(v.devices) {
			return s.corrupt("holds device %q twice, out of order or without its bucket", d.Name)
		}
		v.devices = append(v.devices, d)
	}
	for _, e := range s.Endpoints {
		if at, _ := v.searchEndpoint(e.Node); at != len(v.endpoints) {
			return s.corrupt("holds the iSCSI addresses of node %s twice or out of order", e.Node)
		}
		v.endpoints = append(v.endpoints, e)
	}
	return nil
}

// WholeSectors rounds the size of a device up. One that no device can have stays as it is, for the error to name.
func WholeSectors(size int64) int64 {
	if size <= 0 || size > DeviceSizeMax {
		return size
	}
	return (size + sectorSize - 1) / sectorSize * sectorSize
}
