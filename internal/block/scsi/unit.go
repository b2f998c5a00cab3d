package scsi

import "context"

// Unit is a Device as a SCSI logical unit.
type Unit struct {
	device Device
	ctx    context.Context
	cancel context.CancelFunc
}

// NewUnit returns the logical unit of a device. At most one Unit of a device may be open at a time, because the
// Unit makes COMPARE AND WRITE atomic. The Unit is closed when ctx ends.
func NewUnit(ctx context.Context, device Device) *Unit {
	u := &Unit{device: device}
	u.ctx, u.cancel = context.WithCancel(ctx)
	return u
}

// Close cancels the running calls of the Device and ends all sessions of the unit. It does not wait for them.
func (u *Unit) Close() { u.cancel() }
