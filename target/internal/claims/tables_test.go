package claims

import (
	"encoding/json"
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

// tables keeps one instance of each map, claim and write, so that worlds compare by pointer. It also remembers the
// results of the package under test, which depend on their arguments only.
type tables struct {
	slot     ais.Slot // its ranks are nodes 1, 2, 3
	empty    *cluster
	clusters map[string]*cluster
	rankings map[uint8]*cmap.Map // by the set of members
	claims   map[string]*Claim
	writes   map[write]*write
	views    map[viewKey]*view
	recent   [sizeMax]*view // of each node; most lookups repeat the last
}

// viewsMax bounds the memory of a deep run.
const viewsMax = 30_000

func newTables() *tables {
	t := &tables{clusters: map[string]*cluster{}, rankings: map[uint8]*cmap.Map{}, claims: map[string]*Claim{},
		writes: map[write]*write{}, views: map[viewKey]*view{}}
	m := cmap.New(1)
	for n := range sizeMax {
		m = must(m.Join(targetNode(n)))
	}
	for !slices.Equal(m.Ranks(t.slot), []ais.NodeID{1, 2, 3}) {
		t.slot++
	}
	t.rankings[1<<sizeMax-1] = m
	t.empty = t.intern(cmap.New(1))
	return t
}

func must[T any](x T, err error) T {
	if err != nil {
		panic(err)
	}
	return x
}

func targetNode(n int) cmap.Node {
	return cmap.Node{ID: nodeID(n), Seat: ais.SeatID(n + 1), Roles: ais.RoleTarget, Weight: 1000, Epoch: 1}
}

// cluster is a map, with what it says about the slot.
type cluster struct {
	Map              *cmap.Map
	version, settled uint8
	positions        [sizeMax]*cmap.Position
	standings        [sizeMax + 1]*replica.Standing
	next             map[change]*cluster
}

func (t *tables) intern(m *cmap.Map) *cluster {
	text := string(must(json.Marshal(m)))
	if c := t.clusters[text]; c != nil {
		return c
	}
	members := uint8(0)
	for _, n := range m.Members() {
		members |= 1 << (n.ID - 1)
	}
	if t.rankings[members] == nil {
		t.rankings[members] = m
	}
	m = m.Reuse(t.rankings[members])
	c := &cluster{Map: m, version: uint8(m.Version()), settled: uint8(m.Settled()), next: map[change]*cluster{}}
	for n := range sizeMax {
		c.positions[n], c.standings[n+1] = cmap.NewMemo(m, nodeID(n)).Position(t.slot), replica.Stand(m, t.slot, n+1)
	}
	t.clusters[text] = c
	return c
}

// change is a command to the primary.
type change struct {
	verb  string
	node  int
	state cmap.State
}

// changed returns the map after a change, or nil if the change is refused.
func (t *tables) changed(c *cluster, x change) *cluster {
	next, known := c.next[x]
	if known {
		return next
	}
	m, err := c.Map, error(nil)
	switch x.verb {
	case "join":
		m, err = m.Join(targetNode(x.node))
	case "set":
		m, err = m.SetStates([]cmap.StateChange{{ID: nodeID(x.node), State: x.state}})
	case "forget":
		m, err = m.Forget(nodeID(x.node))
	case "touch":
		m, err = m.Touch()
	case "settle":
		if m, err = m.Settle(m.Version()); err != nil && c.Map.CutHelps() {
			m, err = c.Map.CutAt(c.Map.Version())
		}
	}
	if err == nil {
		next = t.intern(m)
	}
	c.next[x] = next
	return next
}

func (t *tables) after(c *cluster, changes ...change) *cluster {
	for _, x := range changes {
		c = t.changed(c, x)
	}
	return c
}

// claim returns a claim as a store gives it back.
func (t *tables) claim(c Claim) *Claim {
	text := c.Encode()
	if t.claims[text] == nil {
		decoded := Decode(text)
		t.claims[text] = &decoded
	}
	return t.claims[text]
}

func (t *tables) write(w write) *write {
	if t.writes[w] == nil {
		stored := w
		t.writes[w] = &stored
	}
	return t.writes[w]
}

// viewKey determines the Facts of a node.
type viewKey struct {
	cluster *cluster
	claims  [sizeMax]*Claim // nil for a disk that is not in service
	disks   [sizeMax]struct{ held, rewritten, position, unsettled uint8 }
	node    uint8
	inUse   uint8
	awaited uint16
}

// view is a verdict, and what was computed from it.
type view struct {
	*Verdict
	key        viewKey
	disks      []int // the index in the node of each disk of the Facts
	words      [sizeMax + 1]*words
	steps      []storedStep
	backfilled [sizeMax]*Claim
}

type words struct {
	firm, all  []bool
	redundancy []byte
}

type storedStep struct {
	occasion Occasion
	effects  []storedEffect
}

type storedEffect struct {
	before, after *Claim
	drop          Counts
}

func (t *tables) view(k viewKey) *view {
	v := t.recent[k.node]
	if v == nil || v.key != k {
		v = t.findView(k)
		t.recent[k.node] = v
	}
	return v
}

func (t *tables) findView(k viewKey) *view {
	if v := t.views[k]; v != nil {
		return v
	}
	v := &view{key: k}
	f := Facts{Map: k.cluster.Map, Position: k.cluster.positions[k.node], Most: bits.Len8(k.inUse) - 1, Awaited: k.awaited != 0}
	f.Outside = f.Map.SettledWithout(nodeID(int(k.node)))
	for i, d := range k.disks {
		if k.claims[i] != nil {
			f.Disks = append(f.Disks, Disk{Claim: *k.claims[i], Held: Counts(d.held), Readable: true, Position: int(d.position),
				Aim: len(f.Disks), Unsettled: d.unsettled != 0, Rewritten: Counts(d.rewritten)})
			v.disks = append(v.disks, i)
		}
	}
	if len(t.views) == viewsMax {
		clear(t.views)
	}
	v.Verdict, t.views[k] = Judge(f), v
	return v
}

func (v *view) standing(copies int) *replica.Standing { return v.key.cluster.standings[copies] }

func (v *view) say(copies int) *words {
	if v.words[copies] == nil {
		st, self := v.standing(copies), nodeID(int(v.key.node))
		w := &words{redundancy: v.Redundancy(st, self)}
		w.firm, w.all = v.Witness(st, self)
		v.words[copies] = w
	}
	return v.words[copies]
}

func (v *view) waives(copies int) bool { return len(v.say(copies).all) > len(v.standing(copies).Chain) }

func (t *tables) effects(v *view, o Occasion) []storedEffect {
	for _, step := range v.steps {
		if step.occasion == o {
			return step.effects
		}
	}
	effects := make([]storedEffect, len(v.Disks))
	for i, e := range Step(v.Facts, o) {
		effects[i] = t.stored(e)
	}
	v.steps = append(v.steps, storedStep{o, effects})
	return effects
}

func (t *tables) stored(e Effect) storedEffect {
	if e.Drop == None {
		return storedEffect{after: t.claim(e.After)}
	}
	return storedEffect{t.claim(e.Before), t.claim(e.After), e.Drop}
}
