package mountpath

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// finding is what was found at one path.
type finding struct {
	dir      string
	named    bool      // by whoever starts the target; else a member was seen there last
	identity *identity // nil: none there
	err      error     // it could not be read
	damaged  bool      // err is damage to the identity file
	held     error     // another process has its lock
	volumes  bool      // there are volume files
	written  ais.Epoch // the last in which one was made
	weight   uint32    // what a new member here would weigh
	device   uint64    // id of the filesystem, equal for those that share one

	filesystem disk.Filesystem // unlike device, also equal for subvolumes and datasets
}

// of reports whether a member, or a former one, of a target's set was found.
func (f *finding) of(c ais.ClusterID, t ais.TargetID) bool {
	return f.identity != nil && f.identity.Cluster == c && f.identity.Target == t
}

// decision is the set as it is to be opened.
type decision struct {
	id      identity        // as it is to be written, once no member lacks its identity
	members []decidedMember // of id.Mountpaths, in their order
	served  bool            // there was a set before: what is new and of no use is left out, and keeps nobody from starting
	notes   []error         // for the log: what was left out, and what was taken in for want of others
}

type decidedMember struct {
	at      *finding // nil: missing
	faulty  *finding // the place of a missing one, if that cannot be used
	err     error    // why it does not serve
	newborn bool     // its identity is to be made
}

// plan decides what the set is that belongs here. It is pure but for newID, which it asks for the ids of what is made.
// record is target.json, nil if there is none.
func plan(o *Options, record *identity, found []*finding, newID func() (uint64, error)) (*decision, error) {
	for _, f := range found {
		if ais.IsKind(f.err, ais.Invalid) {
			return nil, f.err // a newer ais wrote it
		}
	}
	target, err := whose(o, record, found)
	if err != nil {
		return nil, err
	}
	mine := slices.DeleteFunc(slices.Clone(found), func(f *finding) bool { return !f.of(o.Cluster, target) })
	authority := newest(record, mine)
	if authority == nil && target == 0 {
		id, err := newID()
		if err != nil {
			return nil, err
		}
		target = ais.TargetID(id)
	}
	d := &decision{id: identity{Cluster: o.Cluster, Target: target, Epoch: 1}}
	var before []ais.MountpathID // to whom slots were dealt
	if authority != nil {
		if authority.Epoch == ais.EpochMax {
			return nil, ais.Errorf(ais.Exhausted, "target %s has started %d times: the boot epoch has reached its maximum", target, authority.Epoch)
		}
		d.id = authority.clone()
		d.id.Mountpath, d.id.Epoch, d.id.Revision, d.id.Forming = 0, authority.Epoch+1, 0, false
		for _, f := range mine { // a copy may have read the identity before a restart, and the volumes after it
			d.id.Epoch = max(d.id.Epoch, min(f.written+1, ais.EpochMax))
		}
		if before, err = d.takeMembers(authority, found, mine); err != nil {
			return nil, err
		}
	}
	if err := d.refuse(found); err != nil {
		return nil, err
	}
	if err := d.addMembers(o, found, newID); err != nil {
		return nil, err
	}
	d.id.aimed(before)
	return d, nil
}

// whose is the target whose set this is; 0: nobody's yet.
func whose(o *Options, record *identity, found []*finding) (ais.TargetID, error) {
	switch {
	case record != nil && record.Cluster != o.Cluster:
		return 0, ais.Errorf(ais.Invalid, "%s belongs to cluster %s, but this node belongs to cluster %s", o.Record, record.Cluster, o.Cluster)
	case record != nil && o.Target != 0 && record.Target != o.Target:
		return 0, ais.Errorf(ais.Invalid, "%s belongs to target %s, but this node is %s", o.Record, record.Target, o.Target)
	case record != nil:
		return record.Target, nil
	case o.Target != 0:
		return o.Target, nil
	}
	here := slices.DeleteFunc(slices.Clone(found), func(f *finding) bool { return f.identity == nil || f.identity.Cluster != o.Cluster })
	if id := newest(nil, here); id != nil {
		return id.Target, nil
	}
	return 0, nil
}

// newest is the identity that knows the set: the one that was written last, target.json before others, for only it says
// who is joining.
func newest(record *identity, found []*finding) *identity {
	authority := record
	for _, f := range found {
		if f.identity != nil && (authority == nil || f.identity.newer(authority)) {
			authority = f.identity
		}
	}
	return authority
}

// takeMembers finds the members of the known set among what was found, and gives those to whom slots were dealt. One that
// is missing does not serve; the target deals with that. One that was joining when the last life ended has joined if it has
// its identity, and else was never there.
func (d *decision) takeMembers(authority *identity, found, mine []*finding) (before []ais.MountpathID, err error) {
	d.id.Mountpaths = nil
	var missing []string
	var earlier []memberRecord // the members that had joined
	for _, r := range authority.Mountpaths {
		var m decidedMember
		for _, f := range mine {
			switch {
			case f.identity.Mountpath != r.ID:
			case m.at != nil:
				return nil, ais.Errorf(ais.Invalid, "mountpath %s is given twice: as %s and as %s", r.ID, m.at.dir, f.dir)
			default:
				m.at = f
			}
		}
		switch {
		case r.State == Joining || authority.Forming && m.at == nil:
			if m.at == nil {
				continue
			}
			r.State = Enabled
		case r.State == Enabled:
			earlier = append(earlier, r)
		}
		if m.at != nil {
			r.Path = m.at.dir
			d.id.Detached = slices.DeleteFunc(d.id.Detached, func(dir string) bool { return dir == r.Path })
		}
		switch {
		case r.State == Disabled:
			m.err = ais.Errorf(ais.Unavailable, "it is %s", r.State)
		case m.at == nil:
			m.err = missingError(r, found)
			missing = append(missing, m.err.Error())
		case !r.State.Readable():
			m.err = ais.Errorf(ais.Unavailable, "it was out of service when the node stopped")
		}
		if m.at == nil {
			m.noteAbsence(r, found)
		}
		d.id.Mountpaths, d.members = append(d.id.Mountpaths, r), append(d.members, m)
	}
	before = aimAmong(earlier)
	if d.served = len(before) > 0; d.served && !d.serves() && !d.recall() {
		return nil, ais.Errorf(ais.Unavailable, "no mountpath of target %s is available: %s", authority.Target, strings.Join(missing, "; "))
	}
	return before, nil
}

func (d *decision) serves() bool {
	return slices.ContainsFunc(d.members, func(m decidedMember) bool { return m.err == nil })
}

// recall enables what is there and out of service, for when nobody else is there: a target that does not start cannot be
// told to. False if there is nobody.
func (d *decision) recall() bool {
	for i := range d.members {
		if m, r := &d.members[i], &d.id.Mountpaths[i]; m.at != nil {
			d.notes = append(d.notes, ais.Errorf(ais.Unavailable, "mountpath %s was %s, and has been enabled because no other is available", r.Path, r.State))
			r.State, r.Returning, m.err = Enabled, true, nil
		}
	}
	return d.serves()
}

func missingError(r memberRecord, found []*finding) error {
	why := "its path was not checked"
	var cause error
	if i := slices.IndexFunc(found, func(f *finding) bool { return f.dir == r.Path }); i >= 0 {
		switch there := found[i]; {
		case there.err != nil:
			why, cause = "it cannot be read", there.err
		case there.identity != nil:
			why = fmt.Sprintf("the path holds mountpath %s of target %s", there.identity.Mountpath, there.identity.Target)
		default:
			why = "it has no identity file; is its disk mounted?"
		}
	}
	if cause != nil {
		return ais.Errorf(ais.Unavailable, "mountpath %s, last seen at %s, is missing: %s: %w", r.ID, r.Path, why, cause)
	}
	return ais.Errorf(ais.Unavailable, "mountpath %s, last seen at %s, is missing: %s", r.ID, r.Path, why)
}

// refuse is why nothing can be opened as long as this is there: another process uses a mountpath, or what is named is of another cluster or target. Such a disk in the place of a member that is missing is only not it.
func (d *decision) refuse(found []*finding) error {
	for _, f := range found {
		ours, detached := f.of(d.id.Cluster, d.id.Target), slices.Contains(d.id.Detached, f.dir)
		switch {
		case f.held != nil && (ours || f.identity == nil && !detached):
			return ais.Errorf(ais.Unavailable, "mountpath %s: %w", f.dir, f.held)
		case f.identity != nil && !ours && f.named && !detached && !d.awaits(f.dir):
			return f.identity.belongs(f.dir, &d.id)
		}
	}
	return nil
}

// awaits reports whether a missing member was seen last in a directory.
func (d *decision) awaits(dir string) bool {
	for i, m := range d.members {
		if m.at == nil && d.id.Mountpaths[i].Path == dir {
			return true
		}
	}
	return false
}

// belongs is nil if what was found in a directory is a member of a set.
func (id *identity) belongs(dir string, set *identity) error {
	switch {
	case id.Cluster != set.Cluster:
		return ais.Errorf(ais.Invalid, "mountpath %s belongs to cluster %s, but this node belongs to cluster %s", dir, id.Cluster, set.Cluster)
	case id.Target != set.Target:
		return ais.Errorf(ais.Invalid, "mountpath %s belongs to target %s, but this node is target %s", dir, id.Target, set.Target)
	case set.member(id.Mountpath) == nil:
		return ais.Errorf(ais.Invalid, "mountpath %s (%s) no longer belongs to target %s: remove %s to reuse the disk", id.Mountpath, dir, set.Target, dataDir(dir))
	}
	return nil
}

// addMembers makes members of what is new, and looks after them all that none shares a filesystem.
func (d *decision) addMembers(o *Options, found []*finding, newID func() (uint64, error)) error {
	missing := slices.ContainsFunc(d.members, func(m decidedMember) bool { return m.at == nil })
	for i, m := range d.members {
		if m.at != nil && m.err == nil {
			if err := d.checkAlone(o, m.at, i); err != nil {
				return err
			}
		}
	}
	for _, f := range found {
		if !f.named || d.awaits(f.dir) || slices.Contains(d.id.Detached, f.dir) ||
			slices.ContainsFunc(d.members, func(m decidedMember) bool { return m.at == f }) {
			continue
		}
		err := f.fresh(&d.id)
		if err == nil && missing {
			// It may be the place of that one, by a new name, and not mounted.
			err = ais.Errorf(ais.Unavailable, "mountpath %s is new while another is missing: add it with 'ais storage mountpath attach'", f.dir)
		}
		if err == nil {
			err = d.checkAlone(o, f, len(d.members))
		}
		if err == nil {
			err = d.id.add(f, o.poolFor(f.dir), newID)
		}
		switch {
		case err == nil:
			d.members = append(d.members, decidedMember{at: f, newborn: true})
		case !d.served:
			return err
		default:
			d.notes = append(d.notes, err)
		}
	}
	if len(d.members) == 0 {
		return ais.Errorf(ais.Invalid, "no mountpath is left")
	}
	return nil
}

// fresh is nil if a new member can be made at a place. What a former member has left is no obstacle if it holds nothing.
func (f *finding) fresh(set *identity) error {
	switch {
	case f.err != nil:
		return f.err
	case f.identity != nil && (f.volumes || set.member(f.identity.Mountpath) != nil || !f.of(set.Cluster, set.Target)):
		return f.identity.belongs(f.dir, set)
	case f.volumes:
		return ais.Errorf(ais.Corrupt, "mountpath %s has volumes but no identity file, so their owner is unknown", f.dir)
	}
	return nil
}

// add makes a member of what is new at a place, enabled.
func (id *identity) add(f *finding, pool Pool, newID func() (uint64, error)) error {
	if len(id.Mountpaths) == membersMax {
		return ais.Errorf(ais.Exhausted, "a target has at most %d mountpaths", membersMax)
	}
	if !utf8.ValidString(f.dir) {
		return ais.Errorf(ais.Invalid, "mountpath %q: want a name in UTF-8", f.dir)
	}
	for _, r := range id.Mountpaths {
		if err := checkDataFolders(f.dir, r.Path); err != nil {
			return err
		}
	}
	n, err := newID()
	if err != nil {
		return err
	}
	id.Mountpaths = append(id.Mountpaths, memberRecord{ID: ais.MountpathID(n), Weight: f.weight, Path: f.dir, Pool: pool})
	return nil
}

// checkAlone refuses a mountpath on the filesystem of one of the first n members that serve, unless that is allowed.
func (d *decision) checkAlone(o *Options, f *finding, n int) error {
	for _, m := range d.members[:n] {
		if !o.AllowSharedFilesystem && m.at != nil && m.err == nil && f.collides(&d.id, m.at.device, m.at.filesystem) {
			return sharedError(m.at.dir, f.dir)
		}
	}
	return nil
}

func sharedError(a, b string) error {
	return ais.Errorf(ais.Invalid, "mountpaths %s and %s are on the same filesystem: one disk failure would lose both; "+
		"check that their disks are mounted; for a trial, start the node with --allow-shared-filesystem or AIS_ALLOW_SHARED_FILESYSTEM=true", a, b)
}
