package chunk

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/block/scsi"
)

// TestPowerLossesMatchModel holds a device, its snapshots and its clones to byte slices, while the power fails in the
// middle of writes, discards, trims and clones.
//
// The chunks of an operation proceed independently, so a loss stops each after its own number of changes. The change that
// it interrupts is dropped, stored, or left unfinished: no listing shows it, but it takes effect later. The owner's node or
// all nodes then restart without their memory, and one may return late with its unfinished changes.
// Whatever was acknowledged must stay. Each chunk of the interrupted operation has its old or its new content for good.
func TestPowerLossesMatchModel(t *testing.T) {
	for seed := range uint64(32) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			withListing(t, func(r *rig) { newPowerModel(r, seed).play(100) })
		})
	}
}

const testSize = testChunks * testChunk

type powerModel struct {
	*rig
	random *rand.Rand
	power  *power
	disk   *Disk
	where  string
	losses int

	// Each chunk has the bytes of content, or those of other if its last change was not acknowledged.
	content, other []byte
	frozen         map[string][]byte // by snapshot; nil until it is checked, if it was taken while content and other differed
	names          int
	snapshotsMax   int
}

func newPowerModel(r *rig, seed uint64) *powerModel {
	m := &powerModel{rig: r, random: rand.New(rand.NewPCG(seed, 2)), power: &power{rig: r}, snapshotsMax: int(seed % 4),
		content: make([]byte, testSize), other: make([]byte, testSize), frozen: map[string][]byte{}}
	m.restart(1, 2, 3)
	m.takeOver(1, 2, 3)
	m.disk = m.open()
	return m
}

// play checks the model after each loss, and after every tenth step.
func (m *powerModel) play(steps int) {
	for step := 1; step <= steps; step++ {
		m.where = fmt.Sprint("step ", step)
		before := m.losses
		m.step()
		if m.losses > before || step%10 == 0 {
			m.check()
		}
	}
	if m.losses == 0 || m.cost.pages == 0 {
		m.t.Errorf("got %d power losses and %d listings, want some of each", m.losses, m.cost.pages)
	}
}

func (m *powerModel) step() {
	ctx, snapshots := m.t.Context(), m.device(m.id).Snapshots
	offset := m.random.IntN(testSize/scsi.BlockSize) * scsi.BlockSize
	length := min(testSize-offset, (1+m.random.IntN(1<<m.random.IntN(9)))*scsi.BlockSize)
	switch choice := m.random.IntN(20); {
	case choice < 8:
		p := bytes.Repeat([]byte{byte(1 + m.random.IntN(255))}, length)
		m.change(offset, p, func() error { return m.disk.Write(ctx, int64(offset), p) })
	case choice < 11 && len(snapshots) < m.snapshotsMax:
		m.frozen[m.snapshot()] = bytes.Clone(m.content)
	case choice < 14 || len(snapshots) == 0:
		m.discard(offset, length)
	case choice < 17:
		for _, i := range m.random.Perm(len(snapshots))[:1+m.random.IntN(len(snapshots))] {
			m.Apply(control.SnapshotDelete{ID: m.id, Name: snapshots[i].Name})
		}
		m.reclaim()
	case choice < 19:
		s := snapshots[m.random.IntN(len(snapshots))]
		m.disk = m.rollBack(s.Layer)
		m.set(0, m.frozen[s.Name])
		m.reclaim()
	default:
		m.clone(snapshots[m.random.IntN(len(snapshots))])
	}
}

func (m *powerModel) discard(offset, length int) {
	m.change(offset, make([]byte, length), func() error { return m.disk.Discard(m.t.Context(), int64(offset), int64(length)) })
}

// reclaim may let a trim or a discard meet the layers that nothing reads any more.
func (m *powerModel) reclaim() {
	switch m.random.IntN(3) {
	case 0:
		if m.mayLosePower(func() error { return m.clients[3].Trim(m.t.Context(), m.device(m.id), allKeys()) }) {
			m.recoverDevice()
		}
	case 1:
		m.discard(0, testSize)
	}
}

// set records an acknowledged change.
func (m *powerModel) set(offset int, p []byte) {
	copy(m.content[offset:], p)
	copy(m.other[offset:], p)
}

// change runs a write or a discard that gives a range some bytes.
func (m *powerModel) change(offset int, p []byte, do func() error) {
	if !m.mayLosePower(do) {
		m.set(offset, p)
		return
	}
	copy(m.other[offset:], p)
	m.recoverDevice()
}

func (m *powerModel) snapshot() (name string) {
	m.names++
	name = fmt.Sprint("s", m.names)
	m.Apply(control.SnapshotCreate{ID: m.id, Name: name})
	return name
}

// clone copies a snapshot, again after each loss, and goes on with the clone.
func (m *powerModel) clone(s control.DeviceSnapshot) {
	m.names++
	m.id = m.create(fmt.Sprint("clone", m.names), &control.CloneSource{Device: m.id, Layer: s.Layer})
	for m.mayLosePower(func() error {
		_, err := m.clients[2].Copy(m.t.Context(), m.device(m.id), 0, testSize)
		return err
	}) {
		m.restart(1, 2, 3)
		m.takeOver(1, 2, 3)
	}
	m.Apply(control.DeviceStep{ID: m.id, Step: control.StepCloned})
	m.claim(1)
	m.disk = m.open()
	m.set(0, m.frozen[s.Name])
	clear(m.frozen)
}

// mayLosePower runs an operation, and reports whether a power loss has interrupted it.
func (m *powerModel) mayLosePower(do func() error) bool {
	if m.random.IntN(2) == 0 {
		m.power.plan(m.random)
	}
	err := do()
	if !m.power.restore() {
		m.must(err)
		return false
	}
	if err == nil {
		m.t.Fatalf("%s: an interrupted operation was acknowledged", m.where)
	}
	m.losses++
	return true
}

// recoverDevice restarts nodes after a loss, and lets the new owner act before anything has been read.
func (m *powerModel) recoverDevice() {
	restarted := []ais.NodeID{1, 2, 3}
	late := ais.NodeID(0)
	switch m.random.IntN(4) {
	case 0:
		late = ais.NodeID(2 + m.random.IntN(2))
		m.power.withhold(late)
		m.markDown(late)
	case 1, 2:
		restarted = restarted[:1]
	}
	m.restart(restarted...)
	if late == 0 && m.random.IntN(2) == 0 {
		m.takeOver(restarted...)
	}
	m.claim(1)
	m.disk = m.open()

	switch choice := m.random.IntN(4); {
	case choice < 2:
		offset := m.random.IntN(testChunks/2) * testChunk
		length := testSize - offset
		m.must(m.disk.Discard(m.t.Context(), int64(offset), int64(length)))
		m.set(offset, make([]byte, length))
	case choice == 2 && len(m.device(m.id).Snapshots) < m.snapshotsMax:
		m.frozen[m.snapshot()] = nil
	}

	if late != 0 {
		m.locked(func() { m.silent, m.unsettled = 0, false })
		m.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: late, State: cmap.Alive}}})
		m.Apply(control.MapSettle{Version: m.Nodes[0].View().Map().Version()})
		m.power.release()
	}
	m.takeOver(restarted...)
	m.survey(m.disk)
}

// restart replaces the homes of some nodes with ones that remember nothing.
func (m *powerModel) restart(nodes ...ais.NodeID) {
	for _, id := range nodes {
		c := m.clients[id]
		c.Home = NewHome(c.State, m.power.hold, func(ais.MapVersion) bool { return true })
	}
}

// takeOver ends the unfinished changes of some restarted homes, which then answer surveys.
func (m *powerModel) takeOver(nodes ...ais.NodeID) {
	for at, k := range m.keys {
		if slices.Contains(nodes, m.homeOf(at)) {
			k.finish()
		}
	}
	for _, id := range nodes {
		m.clients[id].Home.awaitReconciled(m.t.Context())
	}
}

func (r *rig) homeOf(at storedKey) ais.NodeID {
	state := r.clients[1].State
	home, _ := state.Map().Home(state.Slot(at.bucket, at.name))
	return home
}

// check reads everything. From then on, the outcome of an interrupted change is what it has read.
func (m *powerModel) check() {
	d := m.device(m.id)
	var snapshots [][]byte
	for i := range d.Snapshots {
		snapshots = append(snapshots, m.observe(m.disk.OpenSnapshot(d, &d.Snapshots[i])))
	}
	got := m.observe(m.disk)
	for at := 0; at < testSize; at += testChunk {
		chunk := got[at:][:testChunk]
		if !bytes.Equal(chunk, m.content[at:][:testChunk]) && !bytes.Equal(chunk, m.other[at:][:testChunk]) {
			m.t.Fatalf("%s: chunk %d has neither its old nor its new content", m.where, at/testChunk)
		}
	}
	m.set(0, got)
	for i, s := range d.Snapshots {
		if m.frozen[s.Name] == nil {
			m.frozen[s.Name] = got
		}
		if !bytes.Equal(snapshots[i], m.frozen[s.Name]) {
			m.t.Fatalf("%s: snapshot %s differs from the model", m.where, s.Name)
		}
	}
}

// observe returns the content of a disk. It asks for the holes first, because a read ends unfinished changes.
func (m *powerModel) observe(k *Disk) []byte {
	holes := m.holes(k)
	got := make([]byte, testSize)
	m.must(k.Read(m.t.Context(), 0, got))
	for at := 0; at < testSize; at += scsi.BlockSize { // all bytes of a block are equal
		if holes[at] == 1 && got[at] != 0 {
			m.t.Fatalf("%s: the block at %d has data, but was reported as a hole", m.where, at)
		}
	}
	return got
}

// outcome is what becomes of the change that a power loss interrupts.
type outcome int

const (
	dropped outcome = iota
	stored
	unfinished
	outcomes
)

// cut is where a power loss stops the work on a chunk.
type cut struct {
	after   int // changes that are complete by then
	outcome outcome
}

// power is a store that can lose power.
type power struct {
	rig *rig

	mu       sync.Mutex
	cuts     map[string]*cut // by key; nil unless a loss is planned
	lost     bool
	layers   map[*memoryKey]uint64 // of each key's last unfinished change
	withheld map[*memoryKey]func() // the unfinished changes on a node that is late
}

func (p *power) plan(random *rand.Rand) {
	p.cuts = map[string]*cut{}
	p.layers = map[*memoryKey]uint64{}
	for _, key := range allKeys() {
		p.cuts[key] = &cut{after: random.IntN(3), outcome: outcome(random.IntN(int(outcomes)))}
	}
}

// restore ends the plan, and reports whether the operation has reached a cut.
func (p *power) restore() bool {
	lost := p.lost
	p.cuts, p.lost = nil, false
	return lost
}

// withhold hides the unfinished changes of a home, as if only that node had them.
func (p *power) withhold(home ais.NodeID) {
	p.withheld = map[*memoryKey]func(){}
	for at, k := range p.rig.keys {
		if k.unfinished != nil && p.rig.homeOf(at) == home {
			p.withheld[k] = k.unfinished
			k.unfinished = nil
		}
	}
	p.rig.locked(func() { p.rig.unsettled = true })
}

// release brings back the withheld changes that no newer record overrides.
func (p *power) release() {
	for _, change := range p.withheld {
		change()
	}
	p.withheld = nil
}

func (p *power) hold(ctx context.Context, b *ais.Bucket, name string, use func(Key) error) error {
	return p.rig.hold(ctx, b, name, func(k Key) error { return use(poweredKey{k.(*memoryKey), p, name}) })
}

// poweredKey is a key whose changes a power loss can interrupt.
type poweredKey struct {
	*memoryKey
	power *power
	name  string
}

func (k poweredKey) Put(_ context.Context, number uint64, content []byte) error {
	content = bytes.Clone(content)
	return k.commit(number, func() { k.layers[number] = content })
}

func (k poweredKey) Delete(_ context.Context, number uint64) error {
	return k.commit(number, func() { delete(k.layers, number) })
}

func (k poweredKey) commit(layer uint64, apply func()) error {
	k.change()
	p := k.power
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.layers[k.memoryKey] == layer {
		delete(p.withheld, k.memoryKey)
	}
	c := p.cuts[k.name]
	if c == nil {
		apply()
		return nil
	}
	if c.after > 0 {
		c.after--
		apply()
		return nil
	}
	switch c.outcome {
	case stored:
		apply()
	case unfinished:
		k.unfinished = apply
		p.layers[k.memoryKey] = layer
	}
	p.lost = true
	return ais.Errorf(ais.Corrupt, "the power has failed") // a kind that no client repeats
}
