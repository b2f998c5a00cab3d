package control

import (
	"math"
	"slices"

	"github.com/ais/ais"
)

// KindDeviceRollback is the kind of DeviceRollback.
const KindDeviceRollback Kind = "device.rollback"

const branchesMax = 1024 // part of apply

// DeviceBranch records a rollback: Layer continues the snapshot of Base, not the layers in between.
type DeviceBranch struct {
	Layer uint64 `json:"layer"`
	Base  uint64 `json:"base"`
}

// Includes reports whether the device or snapshot whose newest layer is top reads the chunks of a layer.
func (d *Device) Includes(top, layer uint64) bool {
	for _, b := range slices.Backward(d.Branches) {
		if b.Layer <= layer {
			break
		}
		if b.Layer <= top {
			top = b.Base
		}
	}
	return layer <= top
}

// Tops returns the top of each snapshot, and one above all layers for the device itself.
func (d *Device) Tops() []uint64 {
	tops := append(make([]uint64, 0, 1+len(d.Snapshots)), math.MaxUint64)
	for i := range d.Snapshots {
		tops = append(tops, d.Snapshots[i].Layer)
	}
	return tops
}

// DeviceRollback gives a device the content and size of the snapshot of Base, and keeps all snapshots. It replaces the
// token that it names. It also ends the ownership, so that no earlier write is repeated with the new token.
type DeviceRollback struct {
	ID    ais.BucketID     `json:"id"`
	Token ais.ControlIndex `json:"token"`
	Base  uint64           `json:"base"`
}

// Kind implements Command.
func (DeviceRollback) Kind() Kind { return KindDeviceRollback }

func (DeviceRollback) check() error { return nil }

func (c DeviceRollback) apply(next *View, at ais.ControlIndex) (Result, error) {
	d, err := next.readyDevice(c.ID)
	i := slices.IndexFunc(d.Snapshots, func(s DeviceSnapshot) bool { return s.Layer == c.Base })
	switch {
	case err != nil:
		return Result{}, err
	case i < 0:
		return Result{}, refuseDevice(ais.NotFound, "device %q has no such snapshot", d.Name)
	case d.Offline != "":
		return Result{}, refuseDevice(ais.Precondition, "device %q is offline: %s", d.Name, d.Offline)
	case d.Token != c.Token:
		return Result{}, refuseDevice(ais.Precondition, "device %q has a new owner or snapshot since the request began; try again", d.Name)
	}
	d.Layer++
	d.Branches = append(slices.Clone(d.Branches), DeviceBranch{Layer: d.Layer, Base: c.Base})
	tops := d.Tops()
	d.Branches = slices.DeleteFunc(slices.Clone(d.Branches), func(b DeviceBranch) bool {
		return !slices.ContainsFunc(tops, func(top uint64) bool { return d.Includes(top, b.Layer) })
	})
	if len(d.Branches) > branchesMax {
		return Result{}, refuseDevice(ais.Invalid, "device %q has reached its limit of %d rollbacks that build on each other: clone the snapshot instead", d.Name, branchesMax)
	}
	d.Size, d.Owner = d.Snapshots[i].Size, DeviceOwner{}
	d.Token, d.Revision, d.Untrimmed = at, at, at
	return next.putDevice(&d)
}
