package scsi

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
)

// Unit is a Device as a SCSI logical unit.
type Unit struct {
	device     Device
	operations []operation
	ctx        context.Context
	cancel     context.CancelFunc

	// running is shared by commands while they execute. COMPARE AND WRITE and resets take it exclusively.
	running sync.RWMutex
	resets  atomic.Int64
}

// NewUnit returns the logical unit of a device. At most one Unit of a device may be open at a time, because the
// Unit makes COMPARE AND WRITE atomic. The Unit is closed when ctx ends.
func NewUnit(ctx context.Context, device Device) *Unit {
	u := &Unit{device: device, operations: operations()}
	u.ctx, u.cancel = context.WithCancel(ctx)
	return u
}

// Close cancels the running calls of the Device and ends all sessions of the unit. It does not wait for them.
func (u *Unit) Close() { u.cancel() }

// Nexus is the connection of one session to a Unit. Its methods may be called concurrently.
type Nexus struct {
	unit   *Unit
	ctx    context.Context
	cancel context.CancelFunc
	// What the session has been told so far. A larger value at the unit is a pending unit attention.
	size, resets atomic.Int64
}

// Attach connects a session. Its calls of the Device are canceled when ctx ends. The caller must call Detach.
func (u *Unit) Attach(ctx context.Context) *Nexus {
	n := &Nexus{unit: u}
	var cancel context.CancelFunc
	n.ctx, cancel = context.WithCancel(u.ctx)
	stop := context.AfterFunc(ctx, cancel)
	n.cancel = func() { stop(); cancel() }
	n.size.Store(u.device.Info().Size)
	n.resets.Store(u.resets.Load())
	return n
}

// Context ends when the nexus can no longer execute commands.
func (n *Nexus) Context() context.Context { return n.ctx }

// Detach releases the nexus. No command may be running.
func (n *Nexus) Detach() { n.cancel() }

// CDB is a command descriptor block, padded with zeros.
type CDB [16]byte

// MaxBuffer is the largest Plan.Buffer.
const MaxBuffer = 2 * MaxTransfer

// Plan is what a transport must know of a command before it executes it.
type Plan struct {
	Class  string // "read", "write", "discard" or "other"
	Out    int    // bytes that the command takes from the initiator
	Buffer int    // bytes of memory that it needs; at least Out
}

// Plan sizes a command. A command that is unknown or too large needs nothing, and fails in Execute.
func (n *Nexus) Plan(cdb *CDB) Plan {
	op, _ := n.unit.find(cdb[0], uint16(cdb[1]&0x1f))
	if op == nil || op.plan == nil {
		return Plan{Class: "other"}
	}
	return op.plan(cdb)
}

// Request is a command with its data.
type Request struct {
	LUN uint64
	CDB CDB
	// Buffer has Plan.Buffer bytes. It starts with the data from the initiator.
	Buffer []byte
	// Offered is how many bytes the initiator had for the command. Buffer holds the first min(Offered, Plan.Out).
	Offered int
}

// Result is the outcome of a command.
type Result struct {
	Data  []byte // for the initiator; may be part of Request.Buffer
	Sense Sense  // the zero value means GOOD status, any other CHECK CONDITION
	Err   error  // the error of the Device, if that caused the failure
	Gone  bool   // the outcome is unknown: send no status and close the connection
}

// command is a Request while it executes.
type command struct {
	Request
	nexus  *Nexus
	ctx    context.Context
	device Device
	info   Info
}

// Execute runs a command to its end.
func (n *Nexus) Execute(r Request) Result {
	u := n.unit
	op, known := u.find(r.CDB[0], uint16(r.CDB[1]&0x1f))
	if op != nil && op.exclusive {
		u.running.Lock()
		defer u.running.Unlock()
	} else {
		u.running.RLock()
		defer u.running.RUnlock()
	}
	if n.ctx.Err() != nil {
		return Result{Gone: true, Err: ErrGone}
	}
	c := &command{Request: r, nexus: n, ctx: n.ctx, device: u.device, info: u.device.Info()}
	if op == nil || !op.always {
		if r.LUN != 0 {
			return fail(illegalRequest, lunNotSupported)
		}
		if sense := n.attention(c.info); sense.Key != 0 {
			return Result{Sense: sense}
		}
	}
	switch {
	case op == nil && known:
		return invalidField(1)
	case op == nil:
		return fail(illegalRequest, invalidOpcode)
	case r.CDB[len(op.usage)-1]&0x04 != 0: // NACA
		return invalidField(len(op.usage) - 1)
	case op.writes && c.info.ReadOnly:
		return fail(dataProtect, writeProtected)
	}
	return op.run(c)
}

// Reset is a logical unit reset. It returns when the commands that were running in any session have finished.
// The next command of every session gets a unit attention.
func (n *Nexus) Reset() {
	n.unit.running.Lock()
	defer n.unit.running.Unlock()
	n.unit.resets.Add(1)
}

// attention returns and clears a pending unit attention.
func (n *Nexus) attention(info Info) Sense {
	switch {
	case raise(&n.resets, n.unit.resets.Load()):
		return Sense{Key: unitAttention, Code: resetOccurred}
	case raise(&n.size, info.Size):
		return Sense{Key: unitAttention, Code: capacityChanged}
	}
	return Sense{}
}

// raise increases a value and reports whether it did.
func raise(value *atomic.Int64, to int64) bool {
	for {
		old := value.Load()
		if old >= to {
			return false
		}
		if value.CompareAndSwap(old, to) {
			return true
		}
	}
}

// outcome translates the error of a Device call. Damage is reported with the given code.
func (c *command) outcome(err error, damage uint16) Result {
	if err == nil {
		return Result{}
	}
	r := Result{Err: err}
	switch kind := ais.KindOf(err); {
	case errors.Is(err, ErrGone), c.ctx.Err() != nil:
		r.Gone = true
	case kind == ais.Corrupt, ais.NounOf(err) == ais.NounLost:
		r.Sense = Sense{Key: mediumError, Code: damage}
	case kind == ais.Exhausted:
		r.Sense = Sense{Key: dataProtect, Code: spaceAllocationFailed}
	case kind == ais.Unavailable, kind == ais.StaleMap, kind == ais.Canceled:
		r.Gone = true
	default:
		r.Sense = Sense{Key: hardwareError, Code: internalFailure}
	}
	return r
}

// reply returns data, cut to the allocation length of the command.
func reply(data []byte, allocation uint32) Result {
	return Result{Data: data[:min(uint32(len(data)), allocation)]}
}
