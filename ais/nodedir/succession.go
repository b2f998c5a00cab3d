package nodedir

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/mirror"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
)

// A sole node outlives its directory, because each mountpath in service has a mirror with every acknowledged change. A
// start must then find out which state is the newest. The index of a state does not show that: a drive may have entries
// that were never acknowledged, or the generation of a start that has failed, and later changes have lower indexes.
//
// So the directory and the mirrors carry the epoch of the last start that wrote them: their *stamp*. A start stamps them
// only after the mountpaths have stored its epoch, so every later start has a higher one. The highest stamp wins, and
// among equal ones the highest index. A directory with a lower stamp than a mirror is lost or outdated, and the mirror
// *succeeds* it.
//
// Say the directory is on drive A of A, B, C and D, and all have the stamp 7. A is not mounted at the next start, which
// uses an empty directory on B. The mirror on B succeeds that, and B, C and D get the stamp 8. A key is revoked. If a later
// start uses the directory on A again, its 7 is below 8, and the revocation stays.
//
// That needs one drive of the newest start. A drive that has left service cannot know so, and takes the others for absent.
// So a start waits while many are absent.

const (
	stampBase = "mirrored"
	// chosenStamp is that of a directory whose log was replaced or set aside on purpose. No mirror succeeds it.
	chosenStamp = ais.EpochMax + 1
	// absentMax is the number of drives without which a sole node starts.
	absentMax = 2
	// remindEvery is the pause between two log messages of a start that waits.
	remindEvery = 30 * time.Second
)

// succession is what a start has found on the drives.
type succession struct {
	stamp   ais.Epoch        // of the directory; 0: none
	owner   mountpath.Owner  // of the drives; zero before the first start
	peers   []Peer           // those that the record lacks, and the line has shown
	mirrors []*mirror.Mirror // those with the highest stamp, unless the directory has a higher one
	present int              // the drives in service that answer, and the directory if it is on none of them
	absent  []string         // the other drives in service
	secret  string           // the generated cluster secret, if any mirror has it
	heir    *savedState      // nil unless a mirror succeeds the directory, or its log
}

func (s *succession) outdated() bool { return len(s.mirrors) > 0 && s.mirrors[0].Epoch > s.stamp }

// newest returns the mirror with the longest log, or nil if none has a log.
func (s *succession) newest() (newest *mirror.Mirror) {
	for _, m := range s.mirrors {
		if m.Log != nil && (newest == nil || m.Log.Last() > newest.Log.Last()) {
			newest = m
		}
	}
	return newest
}

// obstacle says why a start may not have the newest state, or is "".
func (s *succession) obstacle() string {
	switch {
	case len(s.mirrors) == 0:
		return ""
	case len(s.absent) > absentMax || len(s.absent) > s.present:
		return fmt.Sprintf("the drives %s are absent, and may have newer users, keys and buckets", strings.Join(s.absent, ", "))
	case s.outdated() && s.newest() == nil:
		return "the node's directory is lost or outdated, and no drive that is present has an intact mirror of it"
	}
	return ""
}

// AwaitDrives begins the start of a node. A sole node waits for enough of its drives, and takes its files from a mirror if
// that succeeds the directory. LoadToStart then takes the control state. waiting gets the reason of a wait, and "" at its end.
func (d *Dir) AwaitDrives(ctx context.Context, waiting func(why string)) (err error) {
	if d.succession.stamp, err = d.readStamp(); err != nil {
		return err
	}
	record, _ := ReadRecord(disk.RetryShortage(d.Machine.FS, nil, nil), d.Path) // Load deals with an error
	if !d.Roles.Has(ais.RoleTarget) || d.reliesOnOthers() || len(record.Peers) > 0 {
		return nil
	}
	if err := d.loadOrigin(); err != nil {
		return err
	}
	defer waiting("")
	for reminded := (time.Time{}); ; {
		if d.succession, err = d.findMirrors(ctx, record, d.succession.stamp); err != nil {
			return err
		}
		why, err := d.askLine(ctx, record)
		if err != nil {
			return err
		}
		message, hint := "waiting for the other hosts", "start them; if they have never joined, or are gone for good, take them off the line"
		if obstacle := d.succession.obstacle(); obstacle != "" && d.Origin() != Declared {
			why = obstacle
			message = "waiting for drives"
			hint = "mount them; if they are gone for good, stop the node, run 'ais cluster mark-restored " + d.Path +
				"', start it, and check with 'ais key ls' that no revoked key is back"
		}
		if why == "" {
			return errors.Join(d.inheritSecret(), d.succeed())
		}
		waiting(why)
		if time.Since(reminded) >= remindEvery {
			reminded = time.Now()
			d.Log.Warn(message, "reason", why, "hint", hint)
		}
		if err := flow.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
}

func (d *Dir) findMirrors(ctx context.Context, record Record, stamp ais.Epoch) (succession, error) {
	o := d.mountpaths()
	o.Cluster = record.Cluster
	o.Target = record.Node.Target()
	drives, err := mountpath.Attend(ctx, o)
	if err != nil {
		return succession{}, err
	}
	s := succession{stamp: stamp, owner: drives.Owner}
	isNested := func(l mountpath.Listed) bool { return d.isNestedWith(l.Dir) }
	if stamp != 0 && !slices.ContainsFunc(drives.Present, isNested) {
		s.present++
	}
	for _, l := range drives.Absent {
		if l.State.Readable() {
			s.absent = append(s.absent, l.Dir)
		}
	}
	for _, l := range drives.Present {
		if !l.State.Readable() {
			continue // it has missed changes
		}
		m, err := d.readMirror(ctx, l)
		switch {
		case ais.IsKind(err, ais.Invalid) || ctx.Err() != nil:
			return succession{}, errors.Join(err, context.Cause(ctx))
		case err == nil:
			s.add(m)
		case errors.Is(err, fs.ErrNotExist) || damaged(err): // the start writes it again
			s.present++
		default:
			s.absent = append(s.absent, l.Dir)
		}
	}
	return s, nil
}

func (s *succession) add(m *mirror.Mirror) {
	s.present++
	s.secret = cmp.Or(s.secret, m.Files[secretBase])
	switch {
	case m.Epoch < s.stamp:
	case len(s.mirrors) == 0 || m.Epoch > s.mirrors[0].Epoch:
		s.mirrors = []*mirror.Mirror{m}
	case m.Epoch == s.mirrors[0].Epoch:
		s.mirrors = append(s.mirrors, m)
	}
}

// readMirror gives up on a disk that hangs.
func (d *Dir) readMirror(ctx context.Context, l mountpath.Listed) (*mirror.Mirror, error) {
	ctx, cancel := context.WithTimeout(ctx, lookMax)
	defer cancel()
	files := disk.NewAbandonable(d.Machine.FS, func(error) {})
	defer context.AfterFunc(ctx, files.Abandon)()
	return mirror.Read(disk.RetryShortage(files, nil, nil), l.Data())
}

// inheritSecret also serves a state that force-new has restored. Its start would otherwise generate another secret, and
// overwrite the last copies of this one.
func (d *Dir) inheritSecret() error {
	name := filepath.Join(d.Path, secretBase)
	_, err := d.Machine.FS.Stat(name)
	removedOnPurpose := strings.TrimSpace(d.Secret) != "" && !d.succession.outdated()
	if d.succession.secret == "" || removedOnPurpose || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := d.Machine.FS.WriteFileSync(name, []byte(d.succession.secret)); err != nil {
		return ais.Errorf(ais.Unavailable, "take the cluster secret from the mirror: %w", err)
	}
	return nil
}

// succeed replaces the files of a directory that is lost or outdated. After a crash, the next start repeats it.
func (d *Dir) succeed() error {
	s := &d.succession
	newest := s.newest()
	if !s.outdated() || newest == nil {
		return nil
	}
	heir, err := stateOfLog(newest.Spare, newest.Log)
	if err != nil || len(heir.view.Map().Nodes()) != 1 { // with company, the others have the state
		return err
	}
	s.heir = heir
	// The spare is outdated too, and so may be the fingerprint. The sealed log refuses a wrong secret as well.
	for _, name := range []string{d.spareName(), filepath.Join(d.Path, fingerprintBase)} {
		if err := d.Machine.FS.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return ais.Errorf(ais.Unavailable, "%w", err)
		}
	}
	for _, base := range []string{provisionedBase, recordBase} {
		content, ok := newest.Files[base]
		if !ok {
			continue
		}
		if err := d.Machine.FS.WriteFileSync(filepath.Join(d.Path, base), []byte(content)); err != nil {
			return ais.Errorf(ais.Unavailable, "take %s from the mirror: %w", base, err)
		}
	}
	return nil
}

// heirOfLog returns the state of a mirror that is as new as the directory, for a log that is damaged or gone. It may be nil.
func (d *Dir) heirOfLog() *savedState {
	newest := d.succession.newest()
	if newest == nil {
		return nil
	}
	heir, err := stateOfLog(newest.Spare, newest.Log)
	if err != nil || !d.isAloneIn(heir.view) {
		return nil
	}
	return heir
}

// inherit replaces the log by the state of the mirror that has succeeded it. Unless there is a sign of a restore, the node
// goes on as after a restart. It needs no new generation: an entry that the mirror lacks was never applied. And in a new
// generation no slot would be served without the lost drive.
func (d *Dir) inherit(ctx context.Context) error {
	s := &d.succession
	newest := d.newestState(s.heir)
	if newest == nil {
		return ais.Errorf(ais.Corrupt, "node %s has had peers since %s was written: pass --join to get the control state from them", d.Record.Node, s.heir.source)
	}
	d.Alone = true
	copied := s.newest().Copied || s.newest().Restored || d.Origin() != Original
	lagged := newest.file != nil // the mirror was cut short
	restored := copied || lagged || s.obstacle() != "" || d.MustPass(newest.view.Map().Generation())
	d.Log.Warn("the node's directory is lost, damaged or outdated: starting from its mirror", "from", newest.source, "index", newest.view.Index(), "restored", restored)
	if restored {
		return d.restartFrom(ctx, newest, true)
	}
	self := newest.view.Map().Nodes()[0]
	d.Record.Node = self.ID
	d.Record.Cluster = newest.view.Cluster().ID
	d.Record.Epoch = max(d.Record.Epoch, self.Epoch)
	data, err := control.EncodeSnapshot(newest.view)
	if err != nil {
		return err
	}
	return d.replaceLog(func() error {
		return d.resetTo(raftlog.Snapshot{Index: uint64(newest.view.Index()), Term: newest.term, Data: data}, ais.SeatID(newest.seats[0]))
	})
}

// readStamp takes a damaged file for none. A mirror then succeeds the directory, which loses nothing.
func (d *Dir) readStamp() (stamp ais.Epoch, _ error) {
	text, err := d.Machine.FS.ReadFile(filepath.Join(d.Path, stampBase))
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !damaged(err) {
		return 0, ais.Errorf(ais.Unavailable, "%w", err)
	}
	if _, err := fmt.Sscanf(string(text), "%d", &stamp); err != nil || string(text) != stampText(stamp) {
		return 0, nil
	}
	return stamp, nil
}

// stampText has the number twice, which shows a flipped bit.
func stampText(stamp ais.Epoch) string { return fmt.Sprintf("%d %[1]d\n", uint32(stamp)) }

func (d *Dir) writeStamp(stamp ais.Epoch) error {
	if err := d.FS.WriteFileSync(filepath.Join(d.Path, stampBase), []byte(stampText(stamp))); err != nil {
		return ais.Errorf(ais.Unavailable, "write %s: %w", stampBase, err)
	}
	return nil
}
