package control

import (
	"slices"
	"strings"

	"github.com/ais/ais"
)

// The commands about block devices.
const (
	KindDeviceCreate   Kind = "device.create"
	KindDeviceUpdate   Kind = "device.update"
	KindDeviceClaim    Kind = "device.claim"
	KindDeviceStep     Kind = "device.step"
	KindSnapshotCreate Kind = "device.snapshot"
	KindSnapshotDelete Kind = "device.unsnapshot"
	KindBlockAnnounce  Kind = "block.announce"
)

type (
	// DeviceCreate creates a device and its bucket. With a Source, the device is a clone that has yet to be copied.
	DeviceCreate struct {
		Name        string       `json:"name"`
		Serial      string       `json:"serial"`
		Size        int64        `json:"size"`
		ChunkSize   int          `json:"chunk_size"`
		Copies      int          `json:"copies"`
		CreatedUnix int64        `json:"created"`
		Access      DeviceAccess `json:"access"`
		Source      *CloneSource `json:"source,omitempty"`
	}

	// DeviceUpdate replaces the size and the access rules of the revision that it names.
	DeviceUpdate struct {
		ID       ais.BucketID     `json:"id"`
		Revision ais.ControlIndex `json:"revision"`
		Size     int64            `json:"size"`
		Access   DeviceAccess     `json:"access"`
	}

	// DeviceClaim replaces the token that it names and makes a node the owner. No other live node may be the owner.
	// With Renew the node must be the owner already, and Owner.Since stays.
	DeviceClaim struct {
		ID    ais.BucketID     `json:"id"`
		Token ais.ControlIndex `json:"token"`
		Node  ais.NodeID       `json:"node"`
		Epoch ais.Epoch        `json:"epoch"`
		Renew bool             `json:"renew,omitempty"`
	}

	// DeviceStep advances a device. Repeating a step has no effect.
	DeviceStep struct {
		ID     ais.BucketID     `json:"id"`
		Step   DeviceStepName   `json:"step"`
		Seen   ais.ControlIndex `json:"seen,omitempty"`   // for StepTrimmed: Device.Untrimmed when the work began
		Reason string           `json:"reason,omitempty"` // for StepOffline
	}

	// SnapshotCreate freezes the current layer of a device, and replaces the token.
	SnapshotCreate struct {
		ID          ais.BucketID `json:"id"`
		Name        string       `json:"name"`
		CreatedUnix int64        `json:"created"`
	}

	// SnapshotDelete removes a snapshot that no clone is being copied from.
	SnapshotDelete struct {
		ID   ais.BucketID `json:"id"`
		Name string       `json:"name"`
	}

	// BlockAnnounce records the iSCSI listeners of a node's current incarnation.
	BlockAnnounce struct {
		Endpoint BlockEndpoint `json:"endpoint"`
	}
)

// DeviceStepName is a step of DeviceStep.
type DeviceStepName string

// The steps.
const (
	StepCloned  DeviceStepName = "cloned"  // all chunks of the source are copied
	StepTrimmed DeviceStepName = "trimmed" // the space of removed snapshots is reclaimed
	StepOffline DeviceStepName = "offline" // data may have been lost
	StepOnline  DeviceStepName = "online"  // an operator accepts that
	StepRemove  DeviceStepName = "remove"  // I/O ends, and the chunks are to be deleted
	StepRemoved DeviceStepName = "removed" // they are deleted: the device and its bucket go
)

// Kind implements Command.
func (DeviceCreate) Kind() Kind { return KindDeviceCreate }

// Kind implements Command.
func (DeviceUpdate) Kind() Kind { return KindDeviceUpdate }

// Kind implements Command.
func (DeviceClaim) Kind() Kind { return KindDeviceClaim }

// Kind implements Command.
func (DeviceStep) Kind() Kind { return KindDeviceStep }

// Kind implements Command.
func (SnapshotCreate) Kind() Kind { return KindSnapshotCreate }

// Kind implements Command.
func (SnapshotDelete) Kind() Kind { return KindSnapshotDelete }

// Kind implements Command.
func (BlockAnnounce) Kind() Kind { return KindBlockAnnounce }

func refuseDevice(kind ais.Kind, format string, args ...any) error {
	return ais.NounErrorf(kind, NounDevice, format, args...)
}

const nameCharacters = "abcdefghijklmnopqrstuvwxyz0123456789.-"

// checkDeviceName admits what an iSCSI name may contain, except the colon that separates its parts.
func checkDeviceName(what, name string) error {
	if name == "" || len(name) > deviceNameMax || strings.Trim(name, nameCharacters) != "" || name[0] == '.' || name[0] == '-' {
		return refuseDevice(ais.Invalid, "%s name %.100q: use up to %d lower-case letters, digits, '.' and '-', starting with a letter or digit", what, name, deviceNameMax)
	}
	return nil
}

func checkDeviceSize(size int64) error {
	if size <= 0 || size > DeviceSizeMax || size%sectorSize != 0 {
		return refuseDevice(ais.Invalid, "size %d: use a positive multiple of %d bytes, up to %s", size, sectorSize, FormatSize(DeviceSizeMax))
	}
	return nil
}

func (d *Device) check() error {
	switch {
	case d.ChunkSize < ChunkSizeMin || d.ChunkSize > ChunkSizeMax || d.ChunkSize&(d.ChunkSize-1) != 0:
		return refuseDevice(ais.Invalid, "chunk size %d: use a power of two from %s to %s", d.ChunkSize, FormatSize(ChunkSizeMin), FormatSize(ChunkSizeMax))
	case len(d.Serial) != serialLength || strings.Trim(d.Serial, "0123456789abcdef") != "":
		return refuseDevice(ais.Invalid, "serial number %.100q: want %d hexadecimal digits", d.Serial, serialLength)
	}
	if err := checkDeviceName("device", d.Name); err != nil {
		return err
	}
	return checkDeviceSize(d.Size)
}

func (a *DeviceAccess) check() error {
	unprintable := func(r rune) bool { return r <= ' ' || r > '~' }
	switch {
	case len(a.Initiators) > initiatorsMax:
		return refuseDevice(ais.Invalid, "%d allowed initiators: at most %d", len(a.Initiators), initiatorsMax)
	case (a.CHAPUser == "") != (len(a.Sealed) == 0) || len(a.Sealed) > sealBytesMax:
		return refuseDevice(ais.Invalid, "CHAP needs both a user and a secret")
	case len(a.CHAPUser) > iscsiNameMax || strings.ContainsFunc(a.CHAPUser, unprintable):
		return refuseDevice(ais.Invalid, "CHAP user %.100q: use up to %d printable ASCII characters without spaces", a.CHAPUser, iscsiNameMax)
	}
	for _, name := range a.Initiators {
		kind, rest, _ := strings.Cut(name, ".")
		if kind != "iqn" && kind != "eui" && kind != "naa" || rest == "" || len(name) > iscsiNameMax || strings.Trim(name, nameCharacters+":_") != "" {
			return refuseDevice(ais.Invalid, "initiator %.300q is not an iSCSI name, such as iqn.2026-01.com.example:host1", name)
		}
	}
	return nil
}

func (c DeviceCreate) device() *Device {
	return &Device{Name: c.Name, Serial: c.Serial, Size: c.Size, ChunkSize: c.ChunkSize, CreatedUnix: c.CreatedUnix, Access: c.Access, State: DeviceReady, Source: c.Source}
}

func (c DeviceCreate) check() error {
	if c.Copies < 1 || c.Copies > ais.CopiesMax {
		return refuseDevice(ais.Invalid, "%d copies: use 1 to %d", c.Copies, ais.CopiesMax)
	}
	if err := c.device().check(); err != nil {
		return err
	}
	return c.Access.check()
}

func (c DeviceCreate) apply(next *View, at ais.ControlIndex) (Result, error) {
	if old, err := next.Device(c.Name); err == nil && old.State == DeviceRemoving {
		return Result{}, refuseDevice(ais.Exists, "device %q is still being removed", c.Name)
	} else if err == nil {
		return Result{}, refuseDevice(ais.Exists, "device %q exists", c.Name)
	}
	if len(next.devices) >= devicesMax {
		return Result{}, refuseDevice(ais.Invalid, "the cluster has reached its limit of %d devices", devicesMax)
	}
	d := c.device()
	if c.Source != nil {
		from, err := next.readyDevice(c.Source.Device)
		switch {
		case err != nil:
			return Result{}, err
		case from.Offline != "":
			return Result{}, refuseDevice(ais.Precondition, "device %q is offline: %s", from.Name, from.Offline)
		case !from.HasSnapshotIn(c.Source.Layer, c.Source.Layer+1) || from.ChunkSize != c.ChunkSize:
			return Result{}, refuseDevice(ais.NotFound, "device %q has no such snapshot", from.Name)
		}
		d.State = DeviceCloning
	}
	created, err := BucketCreate{Bucket: ais.Bucket{Name: devicePrefix + c.Name, CreatedUnix: c.CreatedUnix, Policy: ais.Policy{Copies: c.Copies}.String()}}.apply(next, at)
	if err != nil {
		return Result{}, err
	}
	d.ID, d.Revision, d.Token = created.Bucket.ID, at, at
	next.devices = append(slices.Clone(next.devices), d) // ids only grow
	return created, nil
}

// readyDevice returns a copy of a device that is neither being cloned nor being removed.
func (v *View) readyDevice(id ais.BucketID) (Device, error) {
	d, err := v.DeviceByID(id)
	switch {
	case err != nil:
		return Device{}, err
	case d.State == DeviceCloning:
		return Device{}, refuseDevice(ais.Precondition, "device %q is still being cloned", d.Name)
	case d.State == DeviceRemoving:
		return Device{}, refuseDevice(ais.Precondition, "device %q is being removed", d.Name)
	}
	return *d, nil
}

func (v *View) putDevice(d *Device) (Result, error) {
	i, _ := v.searchDevice(d.ID)
	v.devices = slices.Clone(v.devices)
	v.devices[i] = d
	return Result{}, nil
}

// checkNoClone refuses to take the source away from a clone. layer nil means any snapshot of the device.
func (v *View) checkNoClone(d *Device, layer *uint64) error {
	for _, clone := range v.devices {
		if s := clone.Source; s != nil && s.Device == d.ID && (layer == nil || s.Layer == *layer) {
			return refuseDevice(ais.Precondition, "device %q is being cloned from a snapshot of %q: wait for it, or remove it", clone.Name, d.Name)
		}
	}
	return nil
}

func (c DeviceUpdate) check() error {
	if err := checkDeviceSize(c.Size); err != nil {
		return err
	}
	return c.Access.check()
}

func (c DeviceUpdate) apply(next *View, at ais.ControlIndex) (Result, error) {
	d, err := next.readyDevice(c.ID)
	switch {
	case err != nil:
		return Result{}, err
	case d.Revision != c.Revision:
		return Result{}, refuseDevice(ais.Precondition, "device %q was changed by another request", d.Name)
	case c.Size < d.Size:
		return Result{}, refuseDevice(ais.Invalid, "device %q has %s and cannot shrink", d.Name, FormatSize(d.Size))
	}
	d.Size, d.Access, d.Revision = c.Size, c.Access, at
	return next.putDevice(&d)
}

func (c DeviceClaim) check() error { return nil }

func (c DeviceClaim) apply(next *View, at ais.ControlIndex) (Result, error) {
	d, err := next.readyDevice(c.ID)
	if err != nil {
		return Result{}, err
	}
	_, eligible := next.accessNode(c.Node, c.Epoch)
	_, owned := next.OwnerOf(&d)
	switch own := d.Owner.Node == c.Node && d.Owner.Epoch == c.Epoch; {
	case d.Token != c.Token:
		return Result{}, refuseDevice(ais.Precondition, "device %q has a newer token", d.Name)
	case !eligible:
		return Result{}, refuseDevice(ais.Precondition, "node %s is not a live iSCSI access node", c.Node)
	case !own && (owned || c.Renew):
		return Result{}, refuseDevice(ais.Precondition, "device %q has another owner", d.Name)
	}
	if d.Token = at; !c.Renew {
		d.Owner = DeviceOwner{Node: c.Node, Epoch: c.Epoch, Since: at}
	}
	return next.putDevice(&d)
}

func (c DeviceStep) check() error {
	if !slices.Contains([]DeviceStepName{StepCloned, StepTrimmed, StepOffline, StepOnline, StepRemove, StepRemoved}, c.Step) || (c.Step == StepOffline) != (c.Reason != "") {
		return refuseDevice(ais.Invalid, "invalid device step %.100q", c.Step)
	}
	return checkText(c.Reason)
}

func (c DeviceStep) apply(next *View, at ais.ControlIndex) (Result, error) {
	old, err := next.DeviceByID(c.ID)
	if err != nil {
		return Result{}, err
	}
	d := *old
	d.Revision = at
	switch {
	case c.Step == StepCloned && d.State == DeviceCloning:
		d.State, d.Source, d.Token = DeviceReady, nil, at
	case c.Step == StepTrimmed && d.Untrimmed == c.Seen:
		d.Untrimmed = 0
	case c.Step == StepOffline || c.Step == StepOnline:
		d.Offline = c.Reason
	case c.Step == StepRemove && d.State != DeviceRemoving:
		if err := next.checkNoClone(&d, nil); err != nil {
			return Result{}, err
		}
		d.State, d.Token, d.Owner, d.Source, d.Snapshots, d.Untrimmed = DeviceRemoving, at, DeviceOwner{}, nil, nil, 0
	case c.Step == StepRemoved && d.State == DeviceRemoving:
		next.removeBucket(d.ID)
		next.devices = without(next.devices, func(x *Device) bool { return x == old })
		return Result{}, nil
	default:
		return Result{}, nil
	}
	return next.putDevice(&d)
}

func (c SnapshotCreate) check() error { return checkDeviceName("snapshot", c.Name) }

func (c SnapshotCreate) apply(next *View, at ais.ControlIndex) (Result, error) {
	d, err := next.readyDevice(c.ID)
	if err != nil {
		return Result{}, err
	}
	if _, err := d.Snapshot(c.Name); err == nil {
		return Result{}, refuseDevice(ais.Exists, "device %q already has a snapshot %q", d.Name, c.Name)
	}
	if len(d.Snapshots) >= snapshotsMax {
		return Result{}, refuseDevice(ais.Invalid, "device %q has reached its limit of %d snapshots", d.Name, snapshotsMax)
	}
	d.Snapshots = append(slices.Clone(d.Snapshots), DeviceSnapshot{Name: c.Name, Layer: d.Layer, Size: d.Size, CreatedUnix: c.CreatedUnix})
	d.Layer, d.Token, d.Revision = d.Layer+1, at, at
	return next.putDevice(&d)
}

func (c SnapshotDelete) check() error { return nil }

func (c SnapshotDelete) apply(next *View, at ais.ControlIndex) (Result, error) {
	d, err := next.readyDevice(c.ID)
	if err != nil {
		return Result{}, err
	}
	s, err := d.Snapshot(c.Name)
	if err != nil {
		return Result{}, err
	}
	if err := next.checkNoClone(&d, &s.Layer); err != nil {
		return Result{}, err
	}
	d.Snapshots = slices.DeleteFunc(slices.Clone(d.Snapshots), func(s DeviceSnapshot) bool { return s.Name == c.Name })
	d.Untrimmed, d.Revision = at, at
	return next.putDevice(&d)
}

func (c BlockAnnounce) check() error { return checkText(c.Endpoint.Portal, c.Endpoint.Access) }

// apply also drops the endpoints of incarnations that have ended.
func (c BlockAnnounce) apply(next *View, _ ais.ControlIndex) (Result, error) {
	ended := func(e BlockEndpoint) bool {
		n, ok := next.nodes.Node(e.Node)
		return !ok || n.Epoch != e.Epoch
	}
	if ended(c.Endpoint) {
		return Result{}, ais.Errorf(ais.Precondition, "incarnation %d of node %s is not in the cluster map", c.Endpoint.Epoch, c.Endpoint.Node)
	}
	next.endpoints = slices.DeleteFunc(slices.Clone(next.endpoints), func(e BlockEndpoint) bool { return e.Node == c.Endpoint.Node || ended(e) })
	i, _ := next.searchEndpoint(c.Endpoint.Node)
	next.endpoints = slices.Insert(next.endpoints, i, c.Endpoint)
	return Result{}, nil
}
